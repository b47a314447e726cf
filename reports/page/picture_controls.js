// What stands below the stage: the caption, the three counters, and the controls.

const pictureIcons = {
    play: "M7 4l13 8-13 8z",
    pause: "M6 4h4v16H6zM14 4h4v16h-4z",
    previous: "M15.5 4l2 2-6 6 6 6-2 2-8-8z",
    next: "M8.5 4l-2 2 6 6-6 6 2 2 8-8z",
};
const pictureCounters = /** @type {const} */ (["deliveries", "executions", "effects"]);

class PictureControls {
    /**
     * @param {Picture} picture
     * @param {boolean} seesWork Whether the trace can tell when work starts. That of a real worker cannot.
     */
    constructor(picture, seesWork) {
        this.picture = picture;
        this.seesWork = seesWork;
        const {words} = picture;
        this.caption = pictureElement("caption");
        this.counters = pictureCounters.map((name) => {
            const counter = pictureElement(
                "counter",
                pictureElement("count"),
                pictureElement("label", words[`picture.${name}`]),
            );
            counter.dataset.counter = name;
            return counter;
        });
        this.previous = this.button("previous", () => picture.step(-1));
        this.play = this.button("play", () => picture.toggle());
        this.next = this.button("next", () => picture.step(1));
        this.speed = this.button("speed", () => picture.changeSpeed());
        this.slider = Object.assign(document.createElement("input"), {
            type: "range",
            className: "picture-slider",
            min: "0",
            max: String(picture.length - 1),
        });
        this.slider.setAttribute("aria-label", words["picture.time"]);
        this.slider.addEventListener("input", () => {
            const index = Number(this.slider.value);
            picture.pause();
            picture.go(index);
        });
        this.clock = pictureElement("clock");
        this.elements = [
            pictureElement("story", this.caption, pictureElement("counters", ...this.counters)),
            pictureElement("controls", this.previous, this.play, this.next, this.slider, this.clock, this.speed),
        ];
        this.showPlaying();
    }

    /**
     * @param {string} name
     * @param {() => void} action
     */
    button(name, action) {
        const button = Object.assign(document.createElement("button"), {type: "button", className: `picture-${name}`});
        button.addEventListener("click", action);
        this.label(button, name);
        return button;
    }

    /**
     * @param {HTMLElement} button
     * @param {string} name
     */
    label(button, name) {
        button.title = this.picture.words[`picture.${name}`];
        button.setAttribute("aria-label", button.title);
        if (!(name in pictureIcons)) return;
        const icon = pictureShape("svg", {viewBox: "0 0 24 24", "aria-hidden": "true"});
        icon.append(pictureShape("path", {d: pictureIcons[name]}));
        button.replaceChildren(icon);
    }

    showPlaying() {
        const {isPlaying, speed, words} = this.picture;
        this.label(this.play, isPlaying ? "pause" : "play");
        this.speed.textContent = `${speed}×`;
        this.speed.setAttribute("aria-label", `${words["picture.speed"]} ${speed}×`);
        // A screen reader cannot keep up with the film.
        this.caption.setAttribute("aria-live", isPlaying ? "off" : "polite");
    }

    /** @param {PictureFrame} frame */
    show(frame) {
        const {words, cast, index, length, frames} = this.picture;
        const pieces = picturePieces(frame.pattern ?? words[`picture.${frame.key}`], frame.values).map(({text, name}) => {
            if (name === "message" && text) return pictureToken(cast, text, pictureShort(text, 30));
            return name === "actor" ? pictureElement("actor", pictureShort(text, 30)) : text;
        });
        const sentence = pictureElement("sentence", ...pieces);
        this.caption.replaceChildren(sentence);
        this.caption.dataset.tone = frame.tone;
        for (let size = 95; size >= 60 && sentence.offsetHeight > this.caption.clientHeight + 1; size -= 5)
            sentence.style.fontSize = `${size}%`;

        pictureCounters.forEach((name, place) => {
            const counter = this.counters[place];
            const value = frame.counters[name];
            counter.dataset.value = String(value);
            counter.firstChild.textContent = name === "executions" && !this.seesWork ? "–" : String(value);
            counter.classList.toggle("picture-counted", index > 0 && frames[index - 1].counters[name] !== value);
        });
        this.previous.setAttribute("aria-disabled", String(index === 0));
        this.next.setAttribute("aria-disabled", String(index === length - 1));
        this.slider.value = String(index);
        this.slider.style.setProperty("--picture-progress", `${(100 * index) / Math.max(1, length - 1)}%`);
        this.setTime(frame.at_us);
        const position = {index: index + 1, length, time: this.clock.textContent};
        this.slider.setAttribute("aria-valuetext", pictureText(words["picture.position"], position));
    }

    /** @param {number} at_us */
    setTime(at_us) {
        const seconds = Math.floor(at_us / 1000) / 1000;
        const count = seconds.toFixed(seconds < 100 ? 3 : seconds < 10_000 ? 1 : 0);
        this.clock.textContent = pictureText(this.picture.words["picture.seconds"], {count});
    }
}
