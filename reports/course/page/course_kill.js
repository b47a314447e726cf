// The student pauses the picture and kills a process. Each such crash was run when the page was written.

/**
 * @typedef {object} PackedTrial Its members are indexes of `shared`, except for `numbers`.
 * @property {number} outcome
 * @property {number} code
 * @property {number} faults The member `faults` of a story that runs this trial.
 * @property {number} fired A trace's header that has only its faults.
 * @property {number[]} lines The trace's header, and then its steps.
 * @property {number[]} numbers The number, the time and the cause of each step.
 * @typedef {object} KillChoice
 * @property {string} node
 * @property {number} last The position of the last step before the crash. See positionOf.
 * @property {number} fault The position of the step at which the last fault before the crash fires.
 * @property {number} trial An index of `Kills.trials`.
 * @typedef {object} Kills
 * @property {any[]} shared
 * @property {PackedTrial[]} trials
 * @property {Record<number, KillChoice[]>} choices By the index of the trial that is paused, in ascending order.
 */

/**
 * @param {Kills} kills
 * @param {number} index
 * @returns {Trial}
 */
function unpackTrial({shared, trials}, index) {
    const {outcome, code, fired, lines, numbers} = trials[index];
    const [about, ...bodies] = lines.map((line) => shared[line]);
    const steps = bodies.map((body, place) => {
        const [number, at_us, cause] = numbers.slice(3 * place, 3 * place + 3);
        return {...body, number, at_us, cause};
    });
    return {...shared[outcome], code: shared[code], trace: {about: {...about, faults: shared[fired].faults}, steps}};
}

/**
 * Returns the step's number, without counting the step at which all faults end. A late crash postpones that step, so
 * only these positions are the same in a trial and in its kills.
 * @param {Trial} trial
 * @param {number} step
 */
function positionOf({trace}, step) {
    const healed = trace.steps.find((/** @type {PictureStep} */ {kind}) => kind === "Healed");
    return healed?.number <= step ? step - 1 : step;
}

/**
 * Returns the kill of a process at a frame of a trial. Its trial has only the faults that the student has seen by then.
 * @param {KillChoice[]} choices
 * @param {Trial} trial
 * @param {PictureFrame} frame
 * @param {string} node
 */
function killChoiceAt(choices, trial, {step, clockStep}, node) {
    const shown = positionOf(trial, step);
    const possible = choices.filter((each) => each.node === node && each.fault <= shown && each.last >= shown);
    // The frame of a wait reaches up to the next step, unless that step is the work of a fault.
    return possible.find(({last}) => last >= positionOf(trial, clockStep)) ?? possible.at(-1);
}

/** An invisible button over each process that can be killed. It outlives the frames, and so keeps the focus. */
class KillButtons {
    /**
     * @param {string[]} nodes
     * @param {(node: string) => void} kill
     */
    constructor(nodes, kill) {
        // The second click of a double click would hit the trial of the first.
        const buttonOf = (/** @type {string} */ node) => button("kill", ({detail}) => detail > 1 || kill(node), sign("✕"));
        this.buttons = new Map(nodes.map((node) => [node, buttonOf(node)]));
        for (const [node, element] of this.buttons) {
            element.dataset.kills = node;
            element.title = element.ariaLabel = say("break.kill", {actor: node});
        }
        this.element = tag("div", {class: "kills"}, [...this.buttons.values()]);
    }

    /** @param {PicturePlan} plan */
    place({boxes, scale}) {
        for (const [node, element] of this.buttons) {
            const plan = boxes.find(({box}) => box.name === node);
            element.hidden = !plan;
            if (!plan) continue;
            const {x, y, width, height} = plan;
            pictureAt(element, {left: x * scale, top: y * scale, width: width * scale, height: height * scale});
        }
    }

    /**
     * Moves the keyboard focus to the next process.
     * @param {string[]} favourites If no process has the focus, the first of these that can be killed gets it.
     */
    selectNext(favourites) {
        const shown = [...this.buttons.values()].filter(({hidden}) => !hidden);
        const current = shown.findIndex((element) => element === document.activeElement);
        const favourite = favourites.map((node) => this.buttons.get(node)).find((element) => shown.includes(element));
        (current < 0 && favourite ? favourite : shown[(current + 1) % shown.length])?.focus();
    }
}
