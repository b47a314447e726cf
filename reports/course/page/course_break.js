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
        /** @type {Set<Crash>} The crash points whose outcome the reader has uncovered. */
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
        const tools = tag(
            "div",
            {class: "tools", tabindex: 0, role: "group", "aria-label": say("break.tools")},
            tag("p", {}, prose(this.content.text)),
            this.switches,
            this.strip,
            this.chart?.element,
        );
        fill(host, tag("div", {class: "panel"}, tools, this.result), this.screen);
        this.drawStrip();
        this.update();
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
        const hasOneActor = crashes.every(({actor}) => actor === crashes[0].actor);
        this.steps = crashes.map((crash) => {
            const label = say(`break.${crash.point}`, {operation: crash.operation});
            return button(
                "step",
                () => this.kill(crash),
                tag("span", {}, hasOneActor ? label : say("break.actor", {actor: crash.actor, step: label})),
                tag("span", {class: "unknown"}, sign("?")),
            );
        });
        this.noCrash = button("option calm", () => this.kill("none"), say("break.calm"));
        const title = hasOneActor ? say("break.kill", {actor: crashes[0]?.actor}) : say("break.kill_any");
        this.strip.hidden = crashes.length === 0;
        fill(
            this.strip,
            tag("div", {}, tag("h2", {id: "strip-title"}, title), this.form.calm != null && this.noCrash),
            this.steps,
        );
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
        if (crash !== "none") this.tried.add(crash);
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
            if (this.tried.has(crash)) step.lastChild.replaceWith(trialBadge(this.data.trials[crash.trial]));
        });
        this.noCrash.ariaPressed = String(this.crash === "none");
        this.chart?.select(this.position);
        this.page.draw(this.screen, this.trial());
    }

    replay() {
        fill(this.result, verdict(this.trial()));
        this.update();
        if (this.crash && this.crash !== "none") this.skipToCrash();
        this.screen.scrollIntoView({block: "nearest", behavior: prefersStillness() ? "instant" : "smooth"});
        this.page.play();
    }

    /** Moves the picture to the crash, so that the click has an effect at once. */
    skipToCrash() {
        /** @type {{kind: string, number: number}[]} */
        const steps = this.trial().trace.steps;
        const crashed = steps.find(({kind}) => kind === "Crashed");
        if (crashed) this.page.picture.goToStep(crashed.number);
    }
}
