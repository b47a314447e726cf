// Break it: each switch, crash point, kill and slider value stands for a recorded trial, which the picture replays.

class BreakPart {
    /** @param {TrialPage} page */
    constructor(page) {
        this.page = page;
        this.data = page.data;
        this.content = page.data.lesson.break;
        this.form = page.data.forms[0];
        /** @type {{trial: number} | "none" | undefined} Undefined stands for the faults that the lesson itself injects. */
        this.crash = undefined;
        /** @type {number | undefined} The slider's position, while the picture shows one of its trials. */
        this.position = undefined;
        /** @type {{trial: Trial, choice: KillChoice, paused: number, frame: number, frames: PictureFrame[]} | undefined} */
        this.killed = undefined;
        /** @type {HTMLButtonElement[]} */
        this.steps = [];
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
        this.noFault = button("option baseline", () => this.choose("none"), say("break.baseline"));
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
        this.showHint();
        if (this.data.lesson.lists_promises) this.result.prepend(verdict(this.trial()));
    }

    /** The line that later shows each outcome begins with a hint. */
    showHint() {
        const hasStrip = this.steps.length > 0;
        const [withKills, without] = hasStrip ? ["kill.hint_strip", "break.hint"] : ["kill.hint", "break.hint_plain"];
        fill(this.result, tag("p", {class: "soft"}, say(this.killChoices() ? withKills : without)));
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
                () => this.choose(crash),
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
        return line ? (line.kind ? say("break.receive") : line.words) : (this.data.course.words[`operation.${operation}`] ?? operation);
    }

    /**
     * @param {number} index The switch.
     * @param {number} choice Its new option.
     */
    flip(index, choice) {
        const wanted = this.form.options.with(index, choice).join();
        this.form = this.data.forms.find(({options}) => options.join() === wanted);
        this.crash = this.firstCrash();
        this.position = this.killed = undefined;
        this.drawStrip();
        this.replay();
    }

    /** @returns {{trial: number} | undefined} What a design is shown with when the reader chooses it. */
    firstCrash() {
        return undefined;
    }

    /** @param {{trial: number} | "none" | undefined} crash */
    choose(crash) {
        this.crash = crash;
        this.position = this.killed = undefined;
        if (crash && crash !== "none") this.tried.add(crash.trial);
        this.replay();
    }

    /** The index of the trial in which the reader kills. Up to a crash of the strip, that is the one without faults. */
    pausedTrial() {
        if (this.killed) return this.killed.paused;
        if (this.position !== undefined) return this.data.slider[this.position].trial;
        return this.crash ? (this.form.calm ?? this.form.trial) : this.form.trial;
    }

    /** @returns {KillChoice[] | undefined} Nothing if the page has no kills for these settings. */
    killChoices() {
        return this.data.kills.choices[this.pausedTrial()];
    }

    /**
     * Returns the kill of this process at the current frame, or else the key of the reason why there is none.
     * @param {string} node
     * @returns {KillChoice | string}
     */
    findKill(node) {
        const {picture} = this.page;
        const frame = picture.frames[picture.index];
        if (!this.killChoices()) return "kill.first_only";
        if (this.hasOwnCrash() && frame.clockStep >= this.ownCrashStep()) return "kill.used";
        if (frame.nodes.get(node)?.status === "dead") return "kill.dead";
        if (frame.key === "end") return "kill.over";
        return killChoiceAt(this.killChoices(), this.trial(), frame, node) ?? "kill.missing";
    }

    hasOwnCrash() {
        return Boolean(this.killed) || (Boolean(this.crash) && this.crash !== "none");
    }

    /**
     * Continues from the current frame with the trial in which this process dies at its next step.
     * @param {string} node
     */
    kill(node) {
        const choice = this.findKill(node);
        if (typeof choice === "string") return this.refuse(say(choice, {actor: node}));
        const {index, speed} = this.page.picture;
        const frames = this.killed?.frames ?? this.page.picture.frames;
        this.killed = {trial: unpackTrial(this.data.kills, choice.trial), choice, paused: this.pausedTrial(), frame: index, frames};
        this.crash = undefined;
        this.showOutcome();
        this.update();
        const {picture} = this.page;
        picture.speed = speed;
        picture.go(index);
        this.killButtons.buttons.get(node).focus({preventScroll: true});
        const crashed = this.crashFrame();
        if (prefersStillness()) picture.go(crashed);
        else if (crashed > index + 1) this.result.prepend(say("kill.next", {actor: node}), " ");
        this.page.play();
    }

    /**
     * Says why there is no kill. The outcome of the student's earlier crash stays.
     * @param {string} reason
     */
    refuse(reason) {
        if (this.hasOwnCrash()) this.showOutcome();
        else fill(this.result);
        this.result.append(" ", tag("span", {class: "refusal"}, reason));
    }

    /** @param {string} key */
    handleKey(key) {
        if (key.toLowerCase() !== "k") return false;
        const {picture} = this.page;
        picture.pause();
        const workers = picture.cast.boxes.filter(({zone}) => zone === "worker").map(({name}) => name);
        this.killButtons.selectNext([String(picture.frames[picture.index].values.actor), ...workers]);
        return true;
    }

    /** @param {number} position */
    slide(position) {
        // The slider varies the watched trial, so the switches return to their first options.
        this.form = this.data.forms[0];
        this.crash = this.killed = undefined;
        this.position = position;
        this.drawStrip();
        this.replay();
    }

    trial() {
        const {trials, slider} = this.data;
        if (this.killed) return this.killed.trial;
        if (this.position !== undefined) return trials[slider[this.position].trial];
        if (this.crash === "none") return trials[this.form.calm];
        return trials[(this.crash ?? this.form).trial];
    }

    update() {
        this.switches.forEach((element, index) => {
            // A switch that only chooses the lesson's fault says nothing about a trial without that fault.
            const settings = this.content.switches[index].options.flatMap(({set = []}) => set);
            const isReplaced = Boolean(this.crash) && settings.every((each) => each.startsWith("faults."));
            element.querySelectorAll("button").forEach((option, choice) => {
                option.ariaPressed = String(!isReplaced && choice === this.form.options[index]);
            });
        });
        this.steps.forEach((step, index) => {
            const crash = this.form.crashes[index];
            step.ariaPressed = String(crash === this.crash);
            if (this.tried.has(crash.trial)) step.lastChild.replaceWith(trialBadge(this.data.trials[crash.trial]));
        });
        this.noFault.ariaPressed = String(this.crash === "none");
        this.chart?.select(this.position);
        const choices = this.killChoices() ?? this.data.kills.choices[this.data.forms[0].trial] ?? [];
        this.killButtons = new KillButtons([...new Set(choices.map(({node}) => node))], (node) => this.kill(node));
        this.page.draw(this.screen, this.trial(), {overlay: this.killButtons, wiredFrames: this.killed?.frames, ending: this.ending()});
        if (this.killed) this.screen.dataset.kill = String(this.killed.choice.trial);
        else delete this.screen.dataset.kill;
    }

    /** @returns {PictureEnding} */
    ending() {
        return resultOf(this.trial()).ending;
    }

    showOutcome() {
        const lead = this.data.lesson.lists_promises ? [] : [tag("span", {class: "soft"}, say("break.outcome")), " "];
        fill(this.result, lead, verdict(this.trial()));
    }

    replay() {
        this.showOutcome();
        this.update();
        // The click has an effect at once. Playing begins with the next frame.
        if (this.hasOwnCrash()) this.page.picture.go(this.crashFrame() - (prefersStillness() ? 0 : 1));
        // On a small phone, the picture ends below the screen.
        this.screen.scrollIntoView({block: "nearest", behavior: prefersStillness() ? "instant" : "smooth"});
        this.page.play();
    }

    /** The reader's crash replaces all later faults, so it is the last one of its trial. */
    ownCrashStep() {
        // A message that kills its worker causes crashes too, but they name no fault.
        const isInjected = (/** @type {PictureStep} */ {kind, how = ""}) => kind === "Crashed" && /fault \d+$/.test(how);
        return this.trial().trace.steps.findLast(isInjected)?.number;
    }

    crashFrame() {
        return this.page.picture.indexOfStep(this.ownCrashStep());
    }
}
