// The first part of a lesson: the code, and one question about it. The first lesson has an opening before it.

/** Asks one question. The answer stays out of the page until the reader has chosen and asks for it. */
class PredictPart {
    /** @param {LessonPage} page */
    constructor(page) {
        this.page = page;
        this.content = page.data.lesson.predict;
        /** @type {number | undefined} */
        this.chosen = undefined;
        this.isRevealed = false;
        /** Whether the lesson's opening still stands in place of the question. */
        this.isOpening = Boolean(page.data.lesson.opening) && !location.hash;
    }

    /** Returns true if the reader has chosen and has not seen the answer. */
    isOpen() {
        return this.chosen !== undefined && !this.isRevealed;
    }

    /** @param {HTMLElement} host */
    show(host) {
        if (this.isOpening) return this.showOpening(host);
        const {setup, question, answers} = this.content;
        this.answers = answers.map((text, index) => this.answer(text, index));
        this.actions = tag("div", {class: "actions", "aria-live": "polite"});
        const asked = tag(
            "div",
            {},
            !this.isRevealed && tag("p", {class: "setup"}, prose(setup)),
            tag("h2", {id: "question"}, prose(question)),
            this.isRevealed && this.explanation(),
        );
        const choices = tag("div", {class: "answers", role: "group", "aria-labelledby": "question"}, this.answers);
        fill(host, tag("div", {class: "sheet"}, asked, this.listing(), tag("div", {}, choices, this.actions)));
        this.update();
    }

    /**
     * Shows one message on its way, before any question.
     * @param {HTMLElement} host
     */
    showOpening(host) {
        const {text, stops} = this.page.data.lesson.opening;
        const letter = tag("span", {class: "letter"});
        const path = tag("div", {class: "path"}, letter, tag("ol", {}, stops.map((stop) => tag("li", {}, stop))));
        path.style.setProperty("--stops", String(stops.length));
        const start = button("action primary", () => this.page.next(), say("opening.start"), sign("→"));
        fill(host, tag("div", {class: "overture"}, path, tag("p", {}, prose(text)), start));
    }

    /** Returns the code that the question is about, with its crash and with the changes since the lesson before. */
    listing() {
        const {code, trials, forms} = this.page.data;
        const {lines, since} = isOnRoute() ? code.route : code.course;
        if (lines.length === 0) return undefined;
        const trial = trials[forms[0].trial];
        const {about} = trial.trace;
        const options = this.page.pictureOptions();
        const words = {...pictureWords, ...options.words};
        const faults = chatCode(trial)?.faults ?? about.faults?.map((/** @type {{place: any}} */ {place}) => place) ?? [];
        const cast = new PictureCast(pictureWithLines(trial.trace), options, words);
        const {element} = new PictureListing(about, cast, words, {lines, faults, lineOfStep: new Map()});
        return tag("div", {class: "predicted-code"}, element, since && tag("p", {class: "soft"}, say("code.since", {number: since})));
    }

    /**
     * @param {string} text
     * @param {number} index
     */
    answer(text, index) {
        const isCorrect = this.isRevealed && index + 1 === this.content.correct;
        const isWrong = this.isRevealed && !isCorrect && index === this.chosen;
        const note = isCorrect ? say("predict.correct") : isWrong && say("predict.yours");
        const element = button(
            isCorrect ? "answer correct" : isWrong ? "answer wrong" : "answer",
            () => this.choose(index),
            sign(isCorrect ? "✓" : isWrong ? "✕" : String(index + 1)),
            tag("span", {}, prose(text), note && tag("em", {}, note)),
        );
        element.disabled = this.isRevealed;
        return element;
    }

    explanation() {
        const isRight = this.chosen + 1 === this.content.correct;
        return tag(
            "p",
            {class: "explanation"},
            tag("strong", {}, say(isRight ? "predict.right" : "predict.wrong")),
            " ",
            prose(this.content.explanation),
        );
    }

    /** @param {number} index */
    choose(index) {
        this.chosen = index;
        this.update();
    }

    update() {
        const {page} = this;
        this.answers.forEach((answer, index) => (answer.ariaPressed = String(index === this.chosen)));
        const watch = () => {
            page.go("watch");
            page.play();
        };
        if (this.chosen === undefined) fill(this.actions, tag("p", {class: "soft"}, say("predict.choose")));
        else if (page.isCheckingAnswer)
            fill(this.actions, button("action primary", () => page.next(), say("break"), sign("→")));
        else
            fill(
                this.actions,
                button("action primary", watch, say("predict.watch"), sign("→")),
                !this.isRevealed && button("action reveal", () => this.reveal(), say("predict.reveal")),
            );
    }

    reveal() {
        this.isRevealed = true;
        this.page.redraw();
    }

    /** @param {string} key */
    handleKey(key) {
        if (this.isOpening || this.isRevealed || !/^[1-9]$/.test(key) || Number(key) > this.answers.length) return false;
        this.choose(Number(key) - 1);
        return true;
    }
}
