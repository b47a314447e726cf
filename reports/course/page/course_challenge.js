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
        this.part.show(this.slide);
        addEventListener("keydown", (event) => this.handleKey(event) && event.preventDefault());
    }

    drawHeader() {
        const {course, lesson} = this.data;
        const won = wonChallenges();
        const links = course.challenges.map(({name, title, file}, index) => {
            const state = say(won.includes(name) ? "challenge.won" : "challenge.open");
            const label = `${say("challenge.number", {number: index + 1})}: ${title} (${state})`;
            const link = tag("a", {href: addressWithWins(file), title: label, "aria-label": label}, String(index + 1));
            if (won.includes(name)) link.append(tag("span", {class: "won"}, "✓"));
            link.ariaCurrent = name === lesson.name ? "page" : null;
            return link;
        });
        fill(
            this.header,
            tag("a", {class: "home", href: addressWithWins("index.html")}, say("lessons")),
            tag("h1", {}, lesson.title),
            tag("nav", {"aria-label": say("challenges")}, tag("span", {class: "progress soft"}, progressText()), links),
        );
    }

    /** Records the win, and returns a link to the next challenge that is left. */
    win() {
        const {course, lesson} = this.data;
        recordWin(lesson.name);
        this.drawHeader();
        const position = course.challenges.findIndex(({name}) => name === lesson.name);
        const won = wonChallenges();
        const next = [...course.challenges.slice(position), ...course.challenges].find(({name}) => !won.includes(name));
        const href = addressWithWins(next?.file ?? "index.html");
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
        const hint = () => fill(this.result, tag("p", {}, prose(this.goal.hint)));
        this.strip.removeAttribute("role");
        this.strip.removeAttribute("aria-labelledby");
        fill(
            this.strip,
            this.goal.survives && button("option onward prove", () => this.prove(), say("challenge.prove")),
            button("option again", () => this.choose(undefined), say("challenge.again")),
            button("option hint", hint, say("challenge.hint")),
        );
    }

    showOutcome() {
        if (!this.goal.breaks) return super.showOutcome();
        if (!this.killed) return this.showHint();
        const isWon = this.trial().broken.some(({name}) => name === this.goal.breaks);
        if (isWon) this.showWin(verdict(this.trial()));
        else fill(this.result, tag("p", {}, say("challenge.miss"), " ", say("kill.used")));
    }

    /** Shows the recorded proof of the current design, or else the first trial that refutes it. */
    prove() {
        const {proof} = this.form;
        this.choose(proof.failed > 0 ? proof : undefined);
        if (proof.failed > 0) fill(this.result, say("challenge.refuted", proof), " ", verdict(this.trial()));
        else this.showWin(say("challenge.proven", proof));
    }

    /** @param {Child} evidence */
    showWin(evidence) {
        const words = tag("div", {}, tag("strong", {}, say("challenge.win")), " ", evidence, " ", prose(this.data.lesson.takeaway));
        fill(this.result, tag("div", {class: "win"}, words, this.challengePage.win()));
    }
}
