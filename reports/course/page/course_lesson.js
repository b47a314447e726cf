// The page of a lesson: shows one part at a time, like slides.

const partNames = ["predict", "watch", "break", "prove"];

/**
 * @typedef {object} Part It keeps the reader's choices while other parts are shown.
 * @property {(host: HTMLElement) => void} show Fills the slide.
 * @property {(key: string) => boolean} [handleKey] Returns true if the part used the key.
 */

class LessonPage extends TrialPage {
    /** @param {CourseData} data */
    constructor(data) {
        super(data);
        const link = data.course.lessons.find(({name}) => name === data.lesson.name);
        const lessons = isOnRoute() ? routeOf(data.course) : data.course.lessons;
        const position = lessons.indexOf(link);
        this.previousLesson = lessons[position - 1];
        this.nextLesson = lessons[position + 1];
        this.partName = "";
        /** True while the reader is back at Predict to see the answer, so that the next part is Break it. */
        this.isCheckingAnswer = false;
        this.predict = new PredictPart(this);
        /** @type {Record<string, Part>} */
        this.parts = {
            predict: this.predict,
            watch: new WatchPart(this),
            break: new BreakPart(this),
            prove: new ProvePart(this),
        };
        this.links = partNames.map((name) => tag("a", {href: `#${name}`}, say(name)));
        document.body.append(this.header(data.course.lessons.indexOf(link) + 1), this.slide);
        addEventListener("hashchange", () => this.followAddress());
        addEventListener("keydown", (event) => this.handleKey(event) && event.preventDefault());
        this.followAddress();
    }

    /** @param {number} number */
    header(number) {
        /** @type {(name: string, symbol: string, click: () => void) => HTMLElement} */
        const arrow = (name, symbol, click) =>
            tag("button", {type: "button", class: `arrow ${name}`, "aria-label": say(name), click}, sign(symbol));
        return tag(
            "header",
            {},
            tag("a", {class: "home", href: "index.html"}, say("lessons")),
            tag("h1", {}, tag("span", {class: "number"}, String(number)), " ", this.data.lesson.title),
            this.data.course.has_playground &&
                tag("a", {class: "playground", href: `playground.html#lesson=${this.data.lesson.name}`}, say("playground")),
            tag(
                "nav",
                {"aria-label": say("parts")},
                arrow("previous", "←", () => this.previous()),
                this.links,
                arrow("next", "→", () => this.next()),
            ),
        );
    }

    followAddress() {
        const named = location.hash.slice(1);
        const name = partNames.includes(named) ? named : partNames[0];
        if (name !== this.partName) this.show(name);
    }

    /** @param {string} name */
    show(name) {
        // A reader who pages back from the next lesson arrives at the proof, and has finished nothing.
        if (name === "prove" && this.partName) progress.add(this.data.lesson.name);
        this.partName = name;
        this.isCheckingAnswer = false;
        if (name !== "predict") this.predict.isOpening = false;
        this.links.forEach((link, index) => {
            link.ariaCurrent = partNames[index] === name ? "step" : null;
        });
        this.slide.dataset.part = name;
        this.slide.ariaLabel = say(name);
        this.redraw();
    }

    /** Draws the current part again, and keeps the keyboard focus on the slide. */
    redraw() {
        this.picture?.destroy();
        this.picture = undefined;
        this.parts[this.partName].show(this.slide);
        this.slide.focus({preventScroll: true});
        this.slide.scrollTop = 0;
        scrollTo(0, 0);
    }

    /** @param {string} name */
    go(name) {
        this.show(name);
        location.hash = name;
    }

    next() {
        const following = partNames[partNames.indexOf(this.partName) + 1];
        if (this.predict.isOpening) this.endOpening();
        else if (this.partName === "watch" && this.predict.isOpen()) this.checkAnswer();
        else if (this.isCheckingAnswer) this.go("break");
        else if (following) this.go(following);
        else location.href = wayOn(this.nextLesson).href;
    }

    previous() {
        const preceding = partNames[partNames.indexOf(this.partName) - 1];
        if (this.isCheckingAnswer) this.go("watch");
        else if (preceding) this.go(preceding);
        else location.href = this.previousLesson ? `${lessonAddress(this.previousLesson)}#prove` : "index.html";
    }

    endOpening() {
        this.predict.isOpening = false;
        this.go("predict");
    }

    checkAnswer() {
        this.predict.isRevealed = true;
        this.go("predict");
        this.isCheckingAnswer = true;
        this.redraw();
    }

    /**
     * A presenter needs only two keys: they step through the picture, and past its ends they change the part.
     * @param {KeyboardEvent} event
     * @returns {boolean} True if the key was used.
     */
    handleKey(event) {
        const {key, target} = event;
        if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return false;
        const isField = target instanceof HTMLInputElement && target.matches(".dial input");
        if (isField && /^(Arrow|Home|End)/.test(key)) return false;
        if (key === " " && target instanceof HTMLButtonElement) return false;

        const {picture} = this;
        const isAtEnd = !picture || picture.index === picture.length - 1;
        const isAtStart = !picture || picture.index === 0;
        const isNext = key === "n" || (isAtEnd && ["ArrowRight", "PageDown"].includes(key));
        const isPrevious = key === "p" || (isAtStart && ["ArrowLeft", "PageUp"].includes(key));
        if (isNext || isPrevious) {
            // A key that is held down stops at the end of the picture.
            if (event.repeat) return true;
            if (isNext) this.next();
            else this.previous();
            return true;
        }
        if (picture && isField && key.startsWith("Page")) {
            // After a drag the slider has the focus, and would take a presenter's keys for itself.
            picture.step(key === "PageDown" ? 1 : -1);
            return true;
        }
        return Boolean(this.parts[this.partName].handleKey?.(key) || picture?.handleKey(event));
    }
}
