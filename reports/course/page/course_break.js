// Break it: each switch, crash point and slider value stands for a recorded trial, which the picture replays.

class BreakPart {
    /** @param {LessonPage} page */
    constructor(page) {
        this.page = page;
        this.data = page.data;
        this.content = page.data.lesson.break;
        this.form = page.data.forms[0];
        /** @type {Crash | "none" | undefined} Undefined stands for the faults that the lesson itself injects. */
        this.crash = undefined;
        /** @type {number | undefined} The slider's position, while the picture shows one of its trials. */
        this.position = undefined;
        /** @type {Set<number>} The trials of the crashes that the reader has tried. Forms of one design share them. */
        this.tried = new Set();
    }

    /** @param {HTMLElement} host */
    show(host) {
        const {slider, trials} = this.data;
        this.switches = (this.content.switches ?? []).map((each, index) => this.switchControl(each, index));
        this.strip = tag("div", {class: "strip", role: "group", "aria-labelledby": "strip-title"});
        this.chart = slider?.length
            ? new TradeoffChart(this.content.slider.label, slider, trials, (position) => this.slide(position))
            : undefined;
        this.result = tag("div", {class: "result", role: "status"});
        this.screen = tag("div", {class: "screen"});
        this.noFault = button("option baseline", () => this.kill("none"), say("break.baseline"));
        const tools = tag(
            "div",
            {class: "tools"},
            tag("p", {class: "soft"}, prose(this.content.text)),
            this.switches.length > 0 && tag("div", {class: "switches"}, this.switches),
            this.chart?.element,
            this.strip,
        );
        fill(host, tools, this.result, this.screen);
        this.drawStrip();
        this.update();
        // The line that later shows each outcome begins with a hint.
        const hint = tag("p", {class: "soft"}, say(this.steps.length > 0 ? "break.hint" : "break.hint_plain"));
        fill(this.result, this.data.lesson.lists_promises ? verdict(this.trial()) : hint);
    }

    /**
     * @param {Switch} content
     * @param {number} index
     */
    switchControl({label, options}, index) {
        const id = `switch-${index}`;
        const buttons = options.map((option, choice) =>
            button("option", () => this.flip(index, choice), prose(option.label)),
        );
        return tag(
            "div",
            {class: "switch", role: "group", "aria-labelledby": id},
            tag("h2", {id}, prose(label)),
            tag("div", {}, buttons),
        );
    }

    /** Lists the steps of the current design. A step shows its outcome after the reader has tried it. */
    drawStrip() {
        const crashes = this.form.crashes ?? [];
        this.steps = crashes.map((crash) => {
            const step = button(
                "step",
                () => this.kill(crash),
                tag("span", {}, say(`break.${crash.point}`, {operation: this.wordsOf(crash)})),
                tag("span", {class: "unknown"}, sign("?")),
            );
            step.title = say("break.kill", {actor: crash.actor});
            return step;
        });
        this.strip.hidden = crashes.length === 0;
        fill(this.strip, tag("h2", {id: "strip-title"}, say("break.strip")), tag("div", {}, this.steps), this.noFault);
    }

    /**
     * A pipeline has its own words for an operation: `ack` for `DeleteMessage`.
     * @param {Crash} crash
     */
    wordsOf({trial, operation}) {
        const {faults = [], handler_lines: lines = []} = this.data.trials[trial].trace.about;
        const line = lines.find((/** @type {PictureLine} */ {path}) => path === faults[0]?.place?.line);
        return line ? (line.kind ? say("break.receive") : line.words) : operation;
    }

    /**
     * @param {number} index The switch.
     * @param {number} choice Its new option.
     */
    flip(index, choice) {
        const wanted = this.form.options.with(index, choice).join();
        this.form = this.data.forms.find(({options}) => options.join() === wanted);
        this.crash = this.position = undefined;
        this.drawStrip();
        this.replay();
    }

    /** @param {Crash | "none"} crash */
    kill(crash) {
        this.crash = crash;
        this.position = undefined;
        if (crash !== "none") this.tried.add(crash.trial);
        this.replay();
    }

    /** @param {number} position */
    slide(position) {
        // The slider varies the watched trial, so the switches return to their first options.
        this.form = this.data.forms[0];
        this.crash = undefined;
        this.position = position;
        this.drawStrip();
        this.replay();
    }

    trial() {
        const {trials, slider} = this.data;
        if (this.position !== undefined) return trials[slider[this.position].trial];
        if (this.crash === "none") return trials[this.form.calm];
        return trials[(this.crash ?? this.form).trial];
    }

    update() {
        this.switches.forEach((element, index) =>
            element.querySelectorAll("button").forEach((option, choice) => {
                option.ariaPressed = String(choice === this.form.options[index]);
            }),
        );
        this.steps.forEach((step, index) => {
            const crash = this.form.crashes[index];
            step.ariaPressed = String(crash === this.crash);
            if (this.tried.has(crash.trial)) step.lastChild.replaceWith(trialBadge(this.data.trials[crash.trial]));
        });
        this.noFault.ariaPressed = String(this.crash === "none");
        this.chart?.select(this.position);
        this.page.draw(this.screen, this.trial());
    }

    replay() {
        const lead = this.data.lesson.lists_promises ? [] : [tag("span", {class: "soft"}, say("break.outcome")), " "];
        fill(this.result, lead, verdict(this.trial()));
        this.update();
        if (this.crash && this.crash !== "none") this.skipToCrash();
        // On a phone, the picture begins below the screen.
        this.screen.scrollIntoView({block: "nearest", behavior: prefersStillness() ? "instant" : "smooth"});
        this.page.play();
    }

    /** Moves the picture to the crash, so that the click has an effect at once. */
    skipToCrash() {
        /** @type {{kind: string, number: number}[]} */
        const steps = this.trial().trace.steps;
        const crashed = steps.find(({kind}) => kind === "Crashed");
        const {picture} = this.page;
        // Playing begins with the next frame.
        if (crashed) picture.go(picture.indexOfStep(crashed.number) - (prefersStillness() ? 0 : 1));
    }
}
