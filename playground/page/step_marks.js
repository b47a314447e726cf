// Marks on the editor's steps what trials have shown: the places of faults, tried crashes, and what never ran.

/** @type {(line: string) => string} `/system/handlers/pay/steps/0` for `handlers.pay.steps.0` */
const pointerOfLine = (line) => pointerOf(line.split("."));

/** What a crash between two steps has led to. */
const crashOutcomes = {
    broken: "✕ crash: breaks a promise",
    anyway: "✕ breaks without a crash too",
    held: "✓ crash: no promise breaks",
    open: "? crash: no verdict",
};

class StepMarks {
    /** @param {HTMLElement} host */
    constructor(host) {
        this.host = host;
        /** @type {FaultPlace[]} Of the trial that is shown. */
        this.places = [];
        /** @type {string[]} What no trial of the last search ran. */
        this.unreached = [];
        /** @type {Map<string, keyof typeof crashOutcomes>} By the `data-gap` of the place. */
        this.crashes = new Map();
    }

    /** @param {Partial<Pick<StepMarks, "places" | "unreached" | "crashes">>} changes */
    update(changes = {}) {
        Object.assign(this, changes);
        for (const mark of this.host.querySelectorAll(".mark")) mark.remove();
        for (const each of this.host.querySelectorAll(".unreached, .fired")) each.classList.remove("unreached", "fired");
        for (const [name, outcome] of this.crashes)
            this.find("gap", name)?.append(tag("span", {class: `mark ${outcome}`}, crashOutcomes[outcome]));
        for (const place of this.places) this.markFault(place);
        for (const line of this.unreached) {
            const element = this.find("pointer", pointerOfLine(line));
            element?.classList.add("unreached");
            this.titleOf(element)?.append(tag("span", {class: "mark open"}, "never ran"));
        }
    }

    /** @param {FaultPlace} place */
    markFault({line, side, label}) {
        const element = this.find("pointer", pointerOfLine(line));
        // The place after a step is the one before the next.
        const next = line.replace(/\d+$/, (index) => String(Number(index) + 1));
        const gap = this.find("gap", `${side} ${line}`) ?? (side === "after" ? this.find("gap", `before ${next}`) : null);
        const target = gap ?? this.titleOf(element);
        target?.classList.add("fired");
        if (label !== "crash" || !gap?.querySelector(".mark")) target?.append(tag("span", {class: "mark broken"}, `✕ ${label}`));
    }

    /** @type {(key: string, value: string) => Element | null} */
    find(key, value) {
        return this.host.querySelector(`[data-${key}="${CSS.escape(value)}"]`);
    }

    /** @param {Element | null} element A handler, a branch's list or a step. */
    titleOf(element) {
        if (element?.matches(".list")) return element.previousElementSibling.firstElementChild;
        return element?.querySelector(":scope > header > div, :scope > .row > .words");
    }
}
