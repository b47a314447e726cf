// The story that the user edits, as lists of steps or as text. The text is what counts, and the lists follow it.

class Editor {
    /**
     * @param {Engine} engine It does nothing else, so that a check never waits for a proof.
     * @param {(origin: string) => void} onChange
     */
    constructor(engine, onChange) {
        this.engine = engine;
        this.onChange = onChange;
        this.text = "";
        /** The last valid name, for the saved file. */
        this.name = "story";
        /** @type {string[]} Earlier texts, also those of other stories. */
        this.history = [];
        /** @type {Checked | undefined} Nothing if the text is no JSON. */
        this.checked = undefined;
        /** @type {Mistake | undefined} */
        this.mistake = undefined;
        /** Resolves when the current text is checked. */
        this.ready = Promise.resolve();
        this.version = 0;
        this.wantsText = false;
        this.isTyping = false;
        this.canShowSteps = false;
        /** @type {HTMLTextAreaElement} */
        this.area = byId("text");
        this.steps = new StepEditor(byId("steps"), (story) => this.change(JSON.stringify(story), "steps"));

        this.area.addEventListener("input", () => this.change(this.area.value, "typing"));
        this.area.addEventListener("blur", () => (this.isTyping = false));
        this.area.addEventListener("scroll", () => this.markLine());
        byId("show-steps").addEventListener("click", () => this.choose(false));
        byId("show-text").addEventListener("click", () => this.choose(true));
        byId("undo").addEventListener("click", () => this.change(this.history.pop(), "undo"));
    }

    /**
     * @param {string} text
     * @param {"steps" | "typing" | "undo" | "opened" | "other"} origin
     */
    change(text, origin = "other") {
        const continuesTyping = origin === "typing" && this.isTyping;
        if (origin !== "undo" && !continuesTyping && this.text) this.history.push(this.text);
        this.isTyping = origin === "typing";
        this.text = text;
        byId("undo").disabled = this.history.length === 0;
        this.ready = this.check(++this.version, origin);
        this.onChange(origin);
        return this.ready;
    }

    /**
     * @param {number} version
     * @param {string} origin
     */
    async check(version, origin) {
        if (origin === "typing") await new Promise((resolve) => setTimeout(resolve, 250));
        if (version !== this.version) return;
        /** @type {Checked | undefined} */
        let checked;
        let mistake;
        try {
            checked = await this.engine.ask({do: "check", text: this.text});
            // The lists give one long line, so only the laid-out text has the right line for a mistake.
            if (origin === "steps" && checked.mistake) checked = await this.engine.ask({do: "check", text: checked.json});
            mistake = checked.mistake;
        } catch (error) {
            mistake = error.mistake;
        }
        if (version !== this.version) return;
        Object.assign(this, {checked, mistake});
        this.name = checked?.name ?? this.name;
        if (origin === "steps" && checked) this.text = checked.json;
        if (origin !== "typing") this.area.value = this.text;
        const story = checked && JSON.parse(checked.json);
        this.canShowSteps = StepEditor.canShow(story);
        if (this.canShowSteps) this.steps.show(story);
        if (origin === "typing") this.wantsText = true;
        fill(byId("about"), typeof story?.story === "string" && story.story);
        this.draw();
    }

    /** @param {boolean} wantsText */
    choose(wantsText) {
        this.wantsText = wantsText;
        this.draw();
    }

    draw() {
        const {mistake, checked} = this;
        const showsText = this.wantsText || !this.canShowSteps;
        byId("show-steps").disabled = !this.canShowSteps;
        byId("show-steps").ariaPressed = String(!showsText);
        byId("show-text").ariaPressed = String(showsText);
        byId("steps").hidden = byId("keys").hidden = showsText;
        byId("text-view").hidden = !showsText;
        const isMarked = this.steps.mark(showsText ? undefined : mistake);
        byId("mistake").hidden = !mistake || isMarked;
        fill(
            byId("mistake"),
            mistake?.line > 0 && button(`Line ${mistake.line}`, () => this.goToLine(mistake.line)),
            mistake && ` ${mistake.pointer ? `${mistake.pointer}: ` : ""}${mistake.message}`,
        );
        const ignored = checked?.ignored ?? [];
        fill(byId("ignored"), ignored.length > 0 && `These values have no effect here: ${ignored.join(", ")}.`);
        if (checked?.promises) fill(byId("promised"), checked.promises.map((sentence) => tag("li", {}, sentence)));
        this.markLine();
    }

    markLine() {
        const line = this.mistake?.line ?? 0;
        byId("wrong-line").hidden = line === 0;
        byId("wrong-line").style.top = `calc(${line - 1} * var(--line) + var(--inset) - ${this.area.scrollTop}px)`;
    }

    /** @param {number} line From 1. */
    goToLine(line) {
        this.choose(true);
        const start = this.area.value.split("\n", line - 1).reduce((sum, each) => sum + each.length + 1, 0);
        this.area.focus();
        this.area.setSelectionRange(start, start);
        this.area.scrollTop = (line - 4) * parseFloat(getComputedStyle(this.area).lineHeight);
    }
}
