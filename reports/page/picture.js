// An animated picture of one trial, drawn from the nodes, meanings and tables of its trace.
//
// This file plays the frames. picture_cast.js chooses what to draw, picture_frames.js makes the frames,
// picture_layout.js places the boxes, and picture_stage.js draws them. These files use no other script, so both
// the page of a trial and the course can include them.

const pictureSpeeds = [1, 2, 4, 0.5];
/** Milliseconds at normal speed. */
const picturePace = {flight: 800, wait: 1800, frame: 2300};
/** On a small stage, text shrinks to this many pixels before tables lose rows or columns. */
const pictureSmallText = 12;

class Picture {
    /**
     * @param {HTMLElement} element The picture fills it. The host sets its size.
     * @param {Record<string, any>} trace `{about, steps}`, or a header that has `steps` in it.
     * @param {PictureOptions} options `tables` has the beginnings of the titles to draw, and `hide` the nodes to omit.
     */
    constructor(element, trace, options = {}) {
        const whole = pictureWithLines({about: trace.about ?? trace, steps: trace.steps ?? []});
        /** @type {Record<string, string>} */
        this.words = {...pictureWords, ...options.words};
        this.cast = new PictureCast(whole, options, this.words);
        const {frames} = new PictureFilm(whole, this.cast, this.words);
        const {code, ending, chart} = options;
        if (code) for (const frame of frames) frame.line = code.lineOfStep.get(frame.told);
        this.frames = chart?.select(frames) ?? frames;
        if (ending && this.frames.at(-1).key === "end")
            this.frames.push(pictureWithEnding(this.frames.pop(), ending, this.cast));
        this.chart = chart;
        this.length = this.frames.length;
        this.index = 0;
        this.speed = 1;
        this.isPlaying = false;
        this.timer = 0;
        this.ticker = 0;
        this.onStep = options.onStep;

        this.stage = new PictureStage(whole.about, this.cast, [...frames, ...(options.wiredFrames ?? [])], this.words);
        this.overlay = options.overlay;
        if (this.overlay) this.stage.element.append(this.overlay.element);
        this.controls = new PictureControls(this, !whole.about.is_real);
        this.listing = new PictureListing(whole.about, this.cast, this.words, code);
        const side = chart ? pictureElement("side", chart.element, this.listing.element) : this.listing.element;
        const floor = pictureElement("floor", this.stage.element, side);
        this.root = pictureElement("root", floor, ...this.controls.elements);
        this.root.setAttribute("role", "group");
        this.root.setAttribute("aria-label", this.words["picture.label"]);
        element.replaceChildren(this.root);
        /** @type {PictureLayout | null} */
        this.layout = null;
        this.size = "";
        this.resize();
        this.observer = new ResizeObserver(() => this.resize());
        this.observer.observe(this.root);
    }

    /**
     * Shows a frame. Only a step to the next frame is animated.
     * @param {number} index
     */
    go(index) {
        const target = Math.min(Math.max(Math.trunc(index) || 0, 0), this.length - 1);
        const isNext = target === this.index + 1;
        this.index = target;
        this.draw(isNext && !matchMedia("(prefers-reduced-motion: reduce)").matches);
        if (this.isPlaying) this.schedule();
        this.onStep?.(target);
    }

    /**
     * The last frame that shows nothing after this step of the trace.
     * @param {number} number
     */
    indexOfStep(number) {
        return Math.max(
            0,
            this.frames.findLastIndex(({step, since_us}) => step <= number && since_us === undefined),
        );
    }

    play() {
        this.isPlaying = true;
        this.controls.showPlaying();
        this.go(this.index === this.length - 1 ? 0 : this.index + 1);
    }

    pause() {
        clearTimeout(this.timer);
        this.isPlaying = false;
        this.controls.showPlaying();
    }

    toggle() {
        if (this.isPlaying) this.pause();
        else this.play();
    }

    /** @param {number} count Frames forwards, or backwards if it is negative. */
    step(count) {
        this.pause();
        this.go(this.index + count);
    }

    changeSpeed() {
        this.speed = pictureSpeeds[(pictureSpeeds.indexOf(this.speed) + 1) % pictureSpeeds.length];
        this.controls.showPlaying();
        if (this.isPlaying) this.schedule();
    }

    /**
     * A step beyond the first or last frame is not used, so that the host can turn its own page.
     * @param {KeyboardEvent} event
     * @returns {boolean} whether the key was used
     */
    handleKey(event) {
        const {key, target} = event;
        if (event.ctrlKey || event.metaKey || event.altKey) return false;
        if (target instanceof Element && target !== this.controls.slider) {
            if (target.closest("input:not([type=radio], [type=checkbox]), textarea, select")) return false;
            if (key === " " && target.closest("button, summary, input")) return false;
        }
        const steps = {ArrowRight: 1, PageDown: 1, ArrowLeft: -1, PageUp: -1, Home: -this.length, End: this.length};
        if (key === " ") this.toggle();
        else if (key === "s") this.changeSpeed();
        else if (!Object.hasOwn(steps, key)) return false;
        else if (Math.abs(steps[key]) === 1 && !this.frames[this.index + steps[key]]) return false;
        else this.step(steps[key]);
        event.preventDefault();
        return true;
    }

    destroy() {
        this.pause();
        cancelAnimationFrame(this.ticker);
        this.observer.disconnect();
        this.root.remove();
    }

    schedule() {
        clearTimeout(this.timer);
        if (this.index === this.length - 1) return this.pause();
        const {since_us, tone} = this.frames[this.index];
        const lingers = since_us !== undefined || tone === "bad";
        this.timer = setTimeout(() => this.go(this.index + 1), (picturePace.frame * (lingers ? 1.5 : 1)) / this.speed);
    }

    resize() {
        const {root} = this;
        const size = `${root.clientWidth} ${root.clientHeight}`;
        if (size === this.size) return;
        this.size = size;
        root.style.removeProperty("font-size");
        const wanted = parseFloat(getComputedStyle(root).fontSize);
        const isNarrow = root.clientWidth < 600;
        const isSmall = root.clientWidth < 1000 || root.clientHeight < 400;
        const text = Math.min(wanted, isNarrow ? 15 : isSmall ? 16 : wanted);
        root.style.fontSize = `${text}px`;
        root.classList.toggle("picture-narrow", isNarrow);
        // The stage gets the height that the filled caption and counters leave.
        this.controls.show(this.frames[this.index]);
        const {clientWidth, clientHeight} = this.stage.element;
        if (clientWidth > 0 && clientHeight > 0) {
            this.layout ??= new PictureLayout(this.cast, this.frames, this.words, getComputedStyle(root).fontFamily);
            const leastScale = isSmall ? Math.min(1, pictureSmallText / text) : 1;
            this.stage.plan = this.layout.fit(clientWidth / text, clientHeight / text, leastScale, isNarrow);
            this.overlay?.place(this.stage.plan);
        }
        this.draw(false);
    }

    /** @param {boolean} isAnimated */
    draw(isAnimated) {
        cancelAnimationFrame(this.ticker);
        const frame = this.frames[this.index];
        this.root.dataset.step = String(frame.step);
        this.controls.show(frame);
        this.listing.show(frame);
        this.chart?.show(frame);
        if (!this.stage.plan) return;
        this.stage.draw(frame, isAnimated ? picturePace.flight / this.speed : 0);
        if (isAnimated && frame.since_us !== undefined) this.passTime(frame.since_us, frame.at_us);
    }

    /**
     * Runs the clock and the gauges through a wait.
     * @param {number} from_us
     * @param {number} to_us
     */
    passTime(from_us, to_us) {
        const began = performance.now();
        const tick = () => {
            const share = Math.min(1, ((performance.now() - began) * this.speed) / picturePace.wait);
            for (const part of [this.stage, this.controls]) part.setTime(from_us + (to_us - from_us) * share);
            if (share < 1) this.ticker = requestAnimationFrame(tick);
        };
        tick();
    }
}
