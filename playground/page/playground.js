// Puts the page together: opens stories, and runs what the user asks for.

/**
 * `redeliver course` writes these into the page.
 * @typedef {{name: string, title: string, text: string, only: string[], task?: string[]}} CourseStory
 * @typedef {{lessons: CourseStory[], exercises: CourseStory[]}} CourseStories
 */

/** The short list, by story. */
const designs = new Map([
    ["starter", "A shop with an outbox"],
    ["signups", "Sign-ups and welcome mails"],
    ["lost-update", "A lost update"],
    ["last-item-is-sold-twice", "Overselling"],
    ["old-webhook-overwrites", "A stale overwrite"],
    ["cancel-overtakes-booking", "A saga"],
    ["refusals-use-up-attempts", "An overloaded service"],
]);

class Playground {
    /** @param {WebAssembly.Module} module */
    constructor(module) {
        this.engine = new Engine(module);
        this.editor = new Editor(new Engine(module), (origin) => this.onEdit(origin));
        this.marks = this.editor.steps.marks;
        /** @type {CourseStories | null} */
        this.course = JSON.parse(byId("course").textContent);
        /** @type {{name: string, text: string}[]} From examples/scripts. */
        this.scripts = JSON.parse(byId("examples").textContent);
        /** @type {TrialChoice | undefined} The trial that is shown. */
        this.trial = undefined;
        /** The lesson or exercise that the story comes from, such as "lesson=saga". */
        this.from = "";
        /** Counts tasks. An older one must not draw its results. */
        this.task = 0;

        byId("run").addEventListener("click", () => this.search("run"));
        byId("prove").addEventListener("click", () => this.search("prove"));
        byId("steps").addEventListener("click", (/** @type {any} */ {target}) => {
            const gap = target.closest(".gap")?.dataset.gap;
            if (gap) this.attempt(() => this.crashAt(gap));
        });
        byId("stop").addEventListener("click", () => this.stop());
        byId("replay").addEventListener("submit", (/** @type {Event} */ event) => {
            event.preventDefault();
            this.forgetResults();
            this.showTrial({seed: byId("seed").value.trim(), set: []});
        });
        byId("save").addEventListener("click", () => this.save());
        byId("share").addEventListener("click", () => this.attempt(() => this.share()));
        byId("load").addEventListener("click", () => byId("file").click());
        byId("file").addEventListener("change", () => this.attempt(() => this.openFile()));
        byId("stories").addEventListener("change", () => this.attempt(() => this.open(`#${byId("stories").value}`)));
        byId("find").addEventListener("change", () => {
            const name = byId("find").value.trim();
            byId("find").value = "";
            if (name) this.attempt(() => this.open(name.endsWith(".js") ? `#script=${name.slice(0, -3)}` : `#name=${name}`));
        });
        addEventListener("hashchange", () => this.attempt(() => this.open(location.hash)));
    }

    async start() {
        const {systems, build} = await this.editor.engine.ask({do: "list"});
        /** @type {(label: string, kind: string, stories: {name: string, title: string}[]) => Child} */
        const group = (label, kind, stories = []) =>
            stories.length > 0 && tag("optgroup", {label}, stories.map(({name, title}) => option(`${kind}=${name}`, title)));
        fill(
            byId("stories"),
            tag("option", {value: "", hidden: true}, "Open a story…"),
            group("Start here", "name", [...designs].map(([name, title]) => ({name, title}))),
            group("Scripts in JavaScript", "script", this.scripts.map(({name}) => ({name, title: `${name}.js`}))),
            group("Exercises", "exercise", this.course?.exercises),
            group("Lessons", "lesson", this.course?.lessons),
        );
        fill(
            byId("story-names"),
            systems.flatMap((/** @type {{name: string, stories: string[]}} */ {name, stories}) => stories.map((story) => option(story, name))),
            this.scripts.map(({name}) => option(`${name}.js`, "script")),
        );
        byId("home").hidden = !this.course;
        fill(byId("build"), `redeliver ${build}. The simulator runs in this page, and nothing is sent anywhere.`);
        byId("loading").hidden = true;
        byId("bench").hidden = byId("tools").hidden = false;
        const {hash} = location;
        await this.open("#name=starter", !hash);
        if (hash) await this.attempt(() => this.open(hash));
        this.editor.history.length = 0;
        byId("undo").disabled = true;
        document.body.dataset.state = "ready";
    }

    /**
     * Shows why an action was refused.
     * @param {() => Promise<unknown>} action
     */
    async attempt(action) {
        try {
            await action();
        } catch (error) {
            if (error instanceof Stopped) return;
            if (!(error instanceof Refusal)) throw error;
            this.notify(error.message.replace(/^(this|the) /, (word) => `T${word.slice(1)}`), "bad");
        }
    }

    /** @type {(text: string, tone?: string) => void} */
    notify(text, tone = "soft") {
        byId("notice").className = tone;
        fill(byId("notice"), text);
        if (tone === "bad") byId("notice").scrollIntoView({block: "nearest"});
    }

    /**
     * @param {string} hash #name=, #script=, #lesson=, #exercise= or #story=, and what follows.
     * @param {boolean} setsAddress
     */
    async open(hash, setsAddress = true) {
        const [kind, name = ""] = (hash || "#name=starter").slice(1).split("=");
        /** @type {any} */
        const asked = kind === "story" ? await readLink(hash) : {from: `${kind}=${name}`};
        const entry = this.courseStory(asked.from);
        /** @type {Shared} */
        const story = kind === "story" ? asked : kind === "name" ? await this.editor.engine.ask({do: "open", name}) : (entry ?? this.example(asked.from));
        if (!story) throw new Refusal({message: "this link names no story, script, lesson or exercise of this page"});
        this.from = entry ? asked.from : "";
        this.editor.wantsText = false;
        fill(byId("task"), (entry?.task ?? []).map((paragraph) => tag("p", {}, paragraph)));
        if (entry) this.offerFaults(entry.only);
        else if (byId("faults").value !== "crash,lose_reply") this.offerFaults([]);
        const {text, file, settings} = story;
        await this.editor.change({text, file, settings}, "opened");
        byId("stories").value = `${kind}=${name}`;
        byId("stories").value ||= "";
        if (setsAddress) history.replaceState(null, "", hash);
        // On a phone, the results otherwise begin below the whole editor.
        byId("bench").classList.toggle("results-first", Boolean(story.trial));
        if (story.trial) this.showTrial(story.trial);
    }

    /**
     * @param {string} from
     * @returns {Source | undefined}
     */
    example(from) {
        const script = this.scripts.find(({name}) => from === `script=${name}`);
        return script && {text: script.text, file: `${script.name}.js`, settings: []};
    }

    /** @param {string} from */
    courseStory(from) {
        const {lessons = [], exercises = []} = this.course ?? {};
        return lessons.find(({name}) => from === `lesson=${name}`) ?? exercises.find(({name}) => from === `exercise=${name}`);
    }

    /** @param {string[]} only */
    offerFaults(only) {
        const choices = new Map([
            ["", "all kinds of fault"],
            ["crash,lose_reply", "crashes and lost replies"],
        ]);
        if (!choices.has(only.join())) choices.set(only.join(), only.map(spaced).join(", "));
        fill(byId("faults"), [...choices].map(([value, label]) => option(value, label)));
        byId("faults").value = only.join();
    }

    async openFile() {
        const [file] = byId("file").files;
        if (!file) return;
        const mostBytes = 2_000_000;
        const bytes = file.size > mostBytes ? undefined : new Uint8Array(await file.arrayBuffer());
        byId("file").value = "";
        if (!bytes) throw new Refusal({message: `this file has ${grouped(file.size)} bytes, and the page takes ${grouped(mostBytes)}`});
        // Windows programs may save UTF-16.
        const encoding = bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8";
        const text = new TextDecoder(encoding).decode(bytes);
        await this.editor.change(/\.m?js$/i.test(file.name) ? {text, file: file.name, settings: []} : {text});
        // A saved answer stays an exercise, and any other file does not.
        if (this.from !== `exercise=${this.editor.name}`) {
            this.from = "";
            fill(byId("task"));
        }
    }

    async save() {
        await this.editor.ready;
        saveFile(this.editor.fileName, this.editor.text);
    }

    /** Also puts the link into the address bar, so that a reload loses no edit. */
    async link() {
        await this.editor.ready;
        const {version, source} = this.editor;
        const hash = await writeLink({...source, trial: this.trial, from: this.from});
        if (version === this.editor.version) history.replaceState(null, "", hash);
        return location.href.split("#")[0] + hash;
    }

    /** @param {string} origin */
    async onEdit(origin) {
        this.forgetResults();
        if (origin === "opened") return;
        const {version} = this.editor;
        await this.editor.ready;
        // An address with an older story would be worse than none.
        if (version === this.editor.version) await this.link().catch(() => history.replaceState(null, "", "#"));
    }

    async share() {
        const line = copyLine("Link", await this.link());
        fill(byId("shared"), line);
        line.querySelector("button").click();
    }

    /** A result is about the text that it was computed for. */
    forgetResults() {
        this.stop(byId("busy").hidden ? "" : "Stopped, because the story has changed.");
        this.marks.crashes.clear();
        this.forgetSearch();
        byId("stories").value = "";
    }

    forgetSearch() {
        this.forgetTrial();
        this.marks.update({unreached: []});
        for (const id of ["search", "search-command"]) fill(byId(id));
    }

    forgetTrial() {
        this.trial = undefined;
        this.marks.update({places: []});
        for (const id of ["trial", "reason", "fixes", "page", "shared"]) fill(byId(id));
    }

    stop(notice = "Stopped. What was not finished proves nothing.") {
        ++this.task;
        this.engine.stop();
        byId("busy").hidden = true;
        this.notify(notice);
    }

    /**
     * Asks the simulator about the current story, with a progress bar. Rejects with Stopped if anything overtakes it.
     * @param {string} doing
     * @param {object} request
     */
    async ask(doing, request) {
        this.stop("");
        const {task} = this;
        await this.editor.ready;
        if (task !== this.task) throw new Stopped();
        if (this.editor.mistake) throw new Refusal({message: `the ${this.editor.isScript ? "script" : "story"} has a mistake, which is marked in red`});
        /** @type {(done: number, total: number) => void} */
        const showProgress = (done, total) => {
            if (total > 0) byId("progress").value = done / total;
            else byId("progress").removeAttribute("value");
            const count = total > 0 ? `${grouped(done)} of ${counted(total, "trial")}` : counted(done, "trial");
            fill(byId("doing"), doing, done > 0 && `: ${count}`);
        };
        showProgress(0, 0);
        byId("busy").hidden = false;
        try {
            return await this.engine.ask({...request, ...this.editor.source}, showProgress);
        } catch (error) {
            // A check runs no fault, so only a trial finds a mistake in the code that handles one.
            if (!(error instanceof Refusal && error.mistake.line > 0)) throw error;
            this.editor.showMistake(error.mistake);
            throw new Refusal({message: `Line ${error.mistake.line}: ${error.message}`});
        } finally {
            if (task === this.task) byId("busy").hidden = true;
        }
    }

    /** @param {"run" | "prove"} kind */
    search(kind) {
        return this.attempt(async () => {
            this.forgetSearch();
            const only = byId("faults").value.split(",").filter(Boolean);
            /** @type {Search} */
            const search = await this.ask(kind === "run" ? "Running" : "Proving", {do: kind, only});
            fill(byId("search"), searchResult(kind, search, (trial) => this.showTrial(trial)));
            fill(byId("search-command"), copyLine("Command", search.command));
            // A search that stops at its first trial says nothing about branches.
            if (kind === "run" || search.trials > 1) this.marks.update({unreached: search.unreached});
            const broken = search.promises.find((each) => each.is_required && each.first);
            if (broken) await this.showTrial({...broken.first, promise: broken.name});
        });
    }

    /** @param {string} gap Such as "before handlers.pay.steps.2". */
    async crashAt(gap) {
        this.forgetSearch();
        const [side, line] = gap.split(" ");
        await this.showTrial(await this.ask("Crashing", {do: "crash", line, side}), gap);
    }

    /**
     * @param {TrialChoice} choice
     * @param {string} [gap] Where the user has asked for its crash.
     */
    showTrial(choice, gap) {
        return this.attempt(async () => {
            this.forgetTrial();
            /** @param {number} line */
            const goTo = (line) => this.editor.goTo({line});
            /** @type {Replayed} */
            const {fingerprint, command, broken, places, is_conclusive} = await this.ask("Replaying", {do: "replay", ...choice});
            const violation = broken.find(({name}) => name === choice.promise) ?? broken.find((each) => each.is_required);
            const promise = violation?.name;
            if (gap) this.marks.crashes.set(gap, violation ? "broken" : is_conclusive && places.length > 0 ? "held" : "open");
            this.marks.update({places});
            fill(byId("reason"), violation && reasonOf(violation, goTo));
            this.trial = {...choice, promise};
            const verdict = promise ? `breaks ${spaced(promise)}` : "breaks no required promise";
            const title = `Seed ${choice.seed}${choice.set.length > 0 ? " with chosen faults" : ""} ${verdict}`;
            const saveStory = button(`Save ${this.editor.fileName}`, () => this.save());
            const files = tag("div", {class: "actions"}, saveStory);
            const facts = tag("p", {class: "soft"}, "Save the story, and the command prints the same fingerprint: ", tag("code", {id: "fingerprint"}, fingerprint));
            const linkLine = tag("div");
            fill(byId("trial"), tag("h2", {}, title), linkLine, copyLine("Replay", command), facts, files);
            this.link().then(
                (link) => fill(linkLine, copyLine("Link", link)),
                (error) => fill(linkLine, tag("p", {class: "soft"}, `There is no link: ${error.message}.`)),
            );

            const hints = !this.from.startsWith("exercise=");
            const doing = !promise ? "Drawing the trial" : hints ? "Shrinking the trial and proving fixes" : "Shrinking the trial";
            /** @type {Explained} */
            const explained = await this.ask(doing, {do: "explain", ...this.trial, hints});
            if (explained.shrunk) files.append(button("Save shrunk.json", () => saveFile("shrunk.json", explained.shrunk)));
            if (explained.violation) {
                fill(byId("reason"), reasonOf(explained.violation, goTo, explained.needs_fault));
                if (gap && !explained.needs_fault) this.marks.crashes.set(gap, "anyway");
                this.marks.update({places: explained.places});
            }
            const toPage = button("Watch it, step by step ↓", () => byId("page").scrollIntoView({behavior: "smooth"}));
            fill(
                byId("fixes"),
                explained.shrunk && hints && fixList(explained, (fix) => this.apply(fix)),
                tag("div", {class: "actions"}, toPage),
            );
            this.showPage(explained);
        });
    }

    /** @param {Explained} explained */
    showPage({page, shrunk}) {
        URL.revokeObjectURL(this.pageAddress);
        this.pageAddress = URL.createObjectURL(new Blob([page], {type: "text/html"}));
        const title = shrunk ? "The smallest trial that breaks it" : "The trial";
        fill(byId("page"), tag("h2", {}, title), tag("iframe", {title, src: `${this.pageAddress}#view=picture`}));
    }

    /** @param {Fix} fix */
    apply(fix) {
        return this.attempt(async () => {
            const {source, isScript} = this.editor;
            if (isScript) await this.editor.change({...source, settings: withSettings(source.settings, fix.set)}, "settings");
            else await this.editor.change(await this.ask("Applying the fix", {do: "set", set: fix.set}));
            this.notify(`Applied: ${fix.summary}. Now prove the whole story.`, "good");
            byId("prove").focus();
        });
    }
}

/** @type {Playground} */
let playground;
compileModule()
    .then((module) => (playground = new Playground(module)).start())
    .catch((error) => {
        byId("loading").hidden = false;
        fill(byId("loading"), `This browser cannot run the simulator (${error.message}). Use a current Chrome, Edge or Firefox.`);
    });
