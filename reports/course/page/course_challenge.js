// A challenge: Break it with a goal. The student wins with a kill that breaks a promise, or with a design whose proof holds.

class ChallengePage extends TrialPage {
    /** @param {CourseData} data */
    constructor(data) {
        super(data);
        this.header = tag("header");
        this.part = new ChallengePart(this);
        this.slide.dataset.part = "break";
        document.body.append(this.header, this.slide);
        this.drawHeader();
        progress.onChange = () => this.drawHeader();
        this.part.show(this.slide);
        addEventListener("keydown", (event) => this.handleKey(event) && event.preventDefault());
    }

    drawHeader() {
        const {course, lesson} = this.data;
        const links = course.challenges.map(({name, title, file}, index) => {
            const state = say(progress.has(name) ? "challenge.won" : "challenge.open");
            const label = `${say("challenge.number", {number: index + 1})}: ${title} (${state})`;
            const link = tag("a", {href: encodeURIComponent(file), title: label, "aria-label": label}, String(index + 1));
            if (progress.has(name)) link.append(tag("span", {class: "won"}, "✓"));
            link.ariaCurrent = name === lesson.name ? "page" : null;
            return link;
        });
        fill(
            this.header,
            tag("a", {class: "home", href: "index.html"}, say("lessons")),
            tag("h1", {}, lesson.title),
            tag("nav", {"aria-label": say("challenges")}, tag("span", {class: "progress soft"}, challengesLeft()), links),
        );
    }

    /** Records the win, and returns a link to the next challenge that is left. */
    win() {
        const {course, lesson} = this.data;
        progress.add(lesson.name);
        this.drawHeader();
        const position = course.challenges.findIndex(({name}) => name === lesson.name);
        const next = [...course.challenges.slice(position), ...course.challenges].find(({name}) => !progress.has(name));
        const href = encodeURIComponent(next?.file ?? "index.html");
        return tag("a", {class: "option onward", href}, say(next ? "challenge.next" : "prove.end"), " ", sign("→"));
    }

    /** @param {KeyboardEvent} event */
    handleKey(event) {
        if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return false;
        return this.part.handleKey(event.key) || this.picture.handleKey(event);
    }
}

class ChallengePart extends BreakPart {
    /** @param {ChallengePage} page */
    constructor(page) {
        super(page);
        this.challengePage = page;
        this.goal = page.data.lesson.goal;
    }

    /** A challenge has buttons of its own in place of the strip, whose steps would give the answer away. */
    drawStrip() {
        this.steps = [];
        const hint = () => fill(this.result, tag("p", {}, prose(this.goal.hint), " ", tag("strong", {class: "way"}, prose(this.hint()))));
        this.strip.removeAttribute("role");
        this.strip.removeAttribute("aria-labelledby");
        fill(
            this.strip,
            this.goal.survives && button("option onward prove", () => this.prove(), say("challenge.prove")),
            button("option again", () => this.choose(undefined), say("challenge.again")),
            button("option hint", hint, say("challenge.hint")),
        );
    }

    /** Returns the change that leads from the student's choice toward a win. */
    hint() {
        if (this.goal.survives) return hintForDesign(this.form, this.data);
        if (!this.killed || this.isWonBy(this.killed.choice)) return "";
        const {frames, frame, paused, choice} = this.killed;
        const nodes = [...this.killButtons.buttons.keys()];
        const winning = frames.slice(0, -1).flatMap((each, index) =>
            nodes
                .filter((node) => this.isWonBy(killChoiceAt(this.killChoices(), this.data.trials[paused], each, node)))
                .map((node) => ({node, frame: index})),
        );
        return winning.length > 0 ? hintAfterKill({node: choice.node, frame}, winning) : "";
    }

    /** @param {KillChoice | undefined} choice */
    isWonBy(choice) {
        const {shared, trials} = this.data.kills;
        /** @type {CoursePromise[]} */
        const broken = choice ? shared[trials[choice.trial].outcome].broken : [];
        return broken.some(({name}) => name === this.goal.breaks);
    }

    /** A design that loses is shown with the crash that it does not survive. */
    firstCrash() {
        return this.form.proof?.failed > 0 ? this.form.proof : undefined;
    }

    /**
     * One trial that ends well says nothing for a design that other crashes break.
     * @returns {PictureEnding}
     */
    ending() {
        const ending = super.ending();
        return this.form.proof?.failed > 0 && ending.tone === "good" ? {...ending, tone: ""} : ending;
    }

    showOutcome() {
        const trial = this.trial();
        const {proof} = this.form;
        if (proof && this.crash === proof) fill(this.result, say("challenge.refuted", proof), " ", verdict(trial));
        else if (proof && trial.broken.length > 0) super.showOutcome();
        else if (proof) fill(this.result, tag("p", {}, say(this.killed ? "challenge.survived" : "challenge.untried")));
        else if (!this.killed) this.showHint();
        else if (this.isWonBy(this.killed.choice)) this.showWin([badge("broken"), " ", ...prose(harmOf(trial))]);
        else fill(this.result, tag("p", {}, say("challenge.miss"), " ", tag("strong", {class: "way"}, this.hint())));
    }

    /** Shows the recorded proof of the current design, or else the first trial that refutes it. */
    prove() {
        const {proof} = this.form;
        this.choose(proof.failed > 0 ? proof : undefined);
        if (proof.failed === 0) this.showWin([say("challenge.proven", proof)]);
    }

    /** @param {Child[]} evidence */
    showWin(evidence) {
        const words = tag("div", {}, tag("strong", {}, say("challenge.win")), " ", evidence, " ", prose(this.data.lesson.takeaway));
        fill(this.result, tag("div", {class: "win"}, words, this.challengePage.win()));
    }
}
