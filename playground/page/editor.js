// The story that the user edits, as lists of steps or as text. The text is what counts, and the lists follow it.
// A script has no lists, but a form for its settings.

/** @typedef {"steps" | "typing" | "settings" | "undo" | "opened" | "other"} EditOrigin */

class Editor {
    /**
     * @param {Engine} engine It does nothing else, so that a check never waits for a proof.
     * @param {(origin: EditOrigin) => void} onChange
     */
    constructor(engine, onChange) {
        this.engine = engine;
        this.onChange = onChange;
        /** @type {Source} */
        this.source = {text: ""};
        /** The last valid name of a story. */
        this.name = "story";
        /** @type {Source[]} Earlier texts, also those of other stories. */
        this.history = [];
        /** @type {Checked | undefined} Nothing if a story's text is no JSON. */
        this.checked = undefined;
        /** @type {Mistake | undefined} */
        this.mistake = undefined;
        /** Resolves when the current text is checked. */
        this.ready = Promise.resolve();
        this.version = 0;
        this.wantsText = false;
        this.isTyping = false;
        this.canShowSteps = false;
        this.area = new TextEditor(byId("text"), {
            onType: (text) => this.change({...this.source, text}, "typing"),
            onBlur: () => (this.isTyping = false),
        });
        this.steps = new StepEditor(byId("steps"), (story) => this.change({text: JSON.stringify(story)}, "steps"));
        this.settings = new ScriptSettings(byId("settings"), (settings) => this.change({...this.source, settings}, "settings"));

        byId("show-steps").addEventListener("click", () => this.choose(false));
        byId("show-text").addEventListener("click", () => this.choose(true));
        byId("undo").addEventListener("click", () => this.change(this.history.pop(), "undo"));
    }

    get text() {
        return this.source.text;
    }

    get isScript() {
        return this.source.file !== undefined;
    }

    /** The name for the saved file, as the page's commands have it. */
    get fileName() {
        return this.isScript ? (this.checked?.file ?? "mine.js") : `${this.name}.json`;
    }

    /**
     * @param {Source} source
     * @param {EditOrigin} origin
     */
    change(source, origin = "other") {
        const continuesTyping = origin === "typing" && this.isTyping;
        if (origin !== "undo" && !continuesTyping && this.text) this.history.push(this.source);
        this.isTyping = origin === "typing";
        this.source = source;
        // A script's check can take a second, and a key that is pressed meanwhile must edit the new text.
        if (origin !== "typing" && origin !== "steps") this.area.show(this.text, this.isScript);
        byId("undo").disabled = this.history.length === 0;
        this.ready = this.check(++this.version, origin);
        this.onChange(origin);
        return this.ready;
    }

    /**
     * @param {number} version
     * @param {EditOrigin} origin
     */
    async check(version, origin) {
        if (origin === "typing") await new Promise((resolve) => setTimeout(resolve, 250));
        if (version !== this.version) return;
        /** @type {Checked | undefined} */
        let checked;
        let mistake;
        try {
            checked = await this.engine.ask({do: "check", ...this.source});
            // The lists give one long line, so only the laid-out text has the right line for a mistake.
            if (origin === "steps" && checked.mistake) checked = await this.engine.ask({do: "check", text: checked.json});
            mistake = checked.mistake;
        } catch (error) {
            mistake = error.mistake;
        }
        if (version !== this.version) return;
        Object.assign(this, {checked, mistake});
        this.name = checked?.name ?? this.name;
        if (origin === "steps" && checked) this.source = {text: checked.json};
        if (origin === "steps") this.area.show(this.text, false);
        const story = checked?.json && JSON.parse(checked.json);
        this.canShowSteps = StepEditor.canShow(story);
        if (this.canShowSteps) this.steps.show(story);
        if (this.isScript) this.settings.show(this.source.settings, checked, origin === "typing" || origin === "settings");
        if (origin === "typing") this.wantsText = true;
        // While a script is half typed, the text above it stays, so that the editor does not jump.
        if (!this.isScript) fill(byId("about"), typeof story?.story === "string" && story.story);
        else if (checked?.about || origin !== "typing") fill(byId("about"), checked?.about);
        this.draw();
    }

    /** @param {boolean} wantsText */
    choose(wantsText) {
        this.wantsText = wantsText;
        this.draw();
    }

    draw() {
        const {mistake, checked, isScript} = this;
        const showsText = this.wantsText || !this.canShowSteps;
        byId("views").hidden = isScript;
        byId("settings").hidden = byId("script-help").hidden = !isScript;
        byId("show-steps").disabled = !this.canShowSteps;
        byId("show-steps").ariaPressed = String(!showsText);
        byId("show-text").ariaPressed = String(showsText);
        byId("steps").hidden = byId("keys").hidden = showsText;
        byId("text").hidden = !showsText;
        byId("crash-help").hidden = !this.canShowSteps;
        const isMarked = this.steps.mark(showsText ? undefined : mistake);
        this.showMistake(mistake);
        byId("mistake").hidden ||= isMarked;
        const {ignored = [], warnings = []} = checked ?? {};
        fill(
            byId("ignored"),
            ignored.length > 0 && `These values have no effect here: ${ignored.join(", ")}.`,
            warnings.map((warning) => ` Warning: ${warning}.`),
        );
        if (checked?.promises) fill(byId("promised"), checked.promises.map((sentence) => tag("li", {}, sentence)));
    }

    /** @param {Mistake | undefined} mistake From a check, or from a trial that reached a wrong line of a script. */
    showMistake(mistake) {
        byId("mistake").hidden = !mistake;
        fill(
            byId("mistake"),
            mistake?.line > 0 && button(`Line ${mistake.line}`, () => this.goTo(mistake)),
            mistake && ` ${mistake.pointer ? `${mistake.pointer}: ` : ""}${mistake.message}`,
        );
        this.area.mark(mistake);
    }

    /** @param {Pick<Mistake, "line" | "column">} place */
    goTo(place) {
        if (byId("text").hidden) this.choose(true);
        this.area.goTo(place);
    }
}
