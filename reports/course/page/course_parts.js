// Three parts of a lesson: Predict, Watch and Prove it. The fourth is in course_break.js.

/** Asks one question. The answer stays out of the page until the reader has chosen and asks for it. */
class PredictPart {
    /** @param {LessonPage} page */
    constructor(page) {
        this.page = page;
        this.content = page.data.lesson.predict;
        /** @type {number | undefined} */
        this.chosen = undefined;
        this.isRevealed = false;
    }

    /** Returns true if the reader has chosen and has not seen the answer. */
    isOpen() {
        return this.chosen !== undefined && !this.isRevealed;
    }

    /** @param {HTMLElement} host */
    show(host) {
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
        fill(host, tag("div", {class: "sheet"}, asked, tag("div", {}, choices, this.actions)));
        this.update();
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
        if (this.isRevealed || !/^[1-9]$/.test(key) || Number(key) > this.answers.length) return false;
        this.choose(Number(key) - 1);
        return true;
    }
}

/** Shows the lesson's trial. Its outcome appears only at the last step. */
class WatchPart {
    /** @param {LessonPage} page */
    constructor(page) {
        this.page = page;
    }

    /** @param {HTMLElement} host */
    show(host) {
        const {page} = this;
        const {lesson, trials, forms} = page.data;
        const trial = trials[forms[0].trial];
        const label = say(page.predict.isOpen() ? "watch.check" : "break");
        const ending = tag(
            "div",
            {class: "ending"},
            verdict(trial),
            button("action primary", () => page.next(), label, sign("→")),
        );
        // Both texts occupy the same cell, so the picture keeps its size when one replaces the other.
        const band = tag("div", {class: "band"}, tag("p", {class: "opening"}, prose(lesson.watch.text)), ending);
        const screen = tag("div", {class: "screen"});
        fill(host, band, screen);
        page.draw(screen, trial, (index) => band.classList.toggle("ended", index + 1 === page.picture?.length));
    }
}

/** Shows the result of trying every single fault on the repaired design, or that design's trial. */
class ProvePart {
    /** More dots than this would be too small to see. */
    static maxDots = 2000;

    /** @param {LessonPage} page */
    constructor(page) {
        this.page = page;
    }

    /** @param {HTMLElement} host */
    show(host) {
        const {page} = this;
        const {lesson, proof} = page.data;
        const design = tag(
            "div",
            {class: "design"},
            tag("h2", {}, say("prove.design")),
            tag("p", {}, prose(lesson.prove.text)),
            button("action replay", () => this.showTrial(host), sign("▶"), say("prove.watch")),
        );
        const onward = page.nextLesson ? say("prove.next") : say("prove.end");
        const closing = tag(
            "div",
            {class: "closing"},
            tag("p", {class: "takeaway"}, prose(lesson.takeaway)),
            tag("a", {class: "action primary", href: page.nextAddress()}, onward, sign("→")),
        );
        fill(host, tag("div", {class: "sheet"}, design, this.evidence(), this.command(proof.command), closing));
    }

    evidence() {
        const {faults, holds} = this.page.data.proof;
        const {only} = this.page.data.lesson.prove;
        const count = Math.min(faults, ProvePart.maxDots);
        const dots = tag("div", {class: "dots", "aria-hidden": true});
        for (let dot = 0; dot < count; ++dot) dots.append(tag("i"));
        // The dots fill a field that is about eight times as wide as it is high.
        dots.style.setProperty("--columns", String(Math.max(24, Math.ceil(Math.sqrt(8 * count)))));
        return tag(
            "div",
            {class: "evidence"},
            tag("p", {}, tag("strong", {class: "count"}, formatNumber(faults)), " ", say("prove.faults")),
            dots,
            only?.length > 0 && tag("p", {class: "soft"}, say("prove.only", {faults: only.join(", ")})),
            tag("p", {class: "soft"}, say("prove.holds")),
            tag("ul", {}, holds.map((each) => tag("li", {}, sign("✓"), tag("span", {}, promiseLabel(each))))),
        );
    }

    /** @param {string} text */
    command(text) {
        // A line must not break inside an option such as --set.
        const pieces = text.split(/ (?=--)/).flatMap((piece, index) => [index > 0 && " ", tag("span", {}, piece)]);
        // A long command scrolls, also by keyboard.
        const code = tag("code", {tabindex: 0}, pieces);
        const copy = async () => {
            // Where a page may not use the clipboard, the reader can still copy the selection.
            getSelection().selectAllChildren(code);
            try {
                await navigator.clipboard.writeText(text);
                fill(control, say("prove.copied"));
            } catch {
                fill(control, say("prove.selected"));
            }
        };
        const control = button("action", copy, say("prove.copy"));
        control.ariaLive = "polite";
        return tag("div", {class: "command"}, code, control);
    }

    /** @param {HTMLElement} host */
    showTrial(host) {
        const {page} = this;
        const {trials, proof} = page.data;
        const back = button("action back", () => page.redraw(), sign("←"), say("prove.back"));
        const screen = tag("div", {class: "screen"});
        fill(host, tag("div", {class: "toolbar"}, tag("h2", {}, say("prove.design")), back), screen);
        host.focus({preventScroll: true});
        page.draw(screen, trials[proof.trial]);
        page.play();
    }
}
