// Two parts of a lesson: Watch and Prove it.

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
        page.draw(screen, trial, {onStep: (index) => band.classList.toggle("ended", index + 1 === page.picture?.length)});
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
        const {href, label} = wayOn(page.nextLesson);
        const closing = tag(
            "div",
            {class: "closing"},
            tag("p", {class: "takeaway"}, prose(lesson.takeaway)),
            tag("a", {class: "action primary", href}, label, sign("→")),
        );
        fill(host, tag("div", {class: "sheet"}, design, this.evidence(), commandLine(proof.command), closing));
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
            only?.length > 0 && tag("p", {class: "soft"}, say("prove.only", {faults: only.join(", ").replaceAll("_", " ")})),
            tag("p", {class: "soft"}, say("prove.holds")),
            tag("ul", {}, holds.map((each) => tag("li", {}, sign("✓"), tag("span", {}, promiseLabel(each))))),
        );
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
