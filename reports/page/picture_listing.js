// The steps of a pipeline's handlers beside the stage, with the current step and the place of each fault.

/**
 * @typedef {object} PictureLine As in trace.schema.json.
 * @property {"handler" | "branch"} [kind] A step has none.
 * @property {string} handler
 * @property {string} path
 * @property {string} words
 * @property {string} [options]
 * @property {number} [depth]
 * @property {"added" | "removed"} [change] How it differs from the code that the reader has seen before.
 * @typedef {object} PictureCode The host's own listing, for a system that has no handlers.
 * @property {PictureLine[]} lines
 * @property {{line: string, side: string, step: number, label: string}[]} faults
 * @property {Map<number, string>} lineOfStep The path of a line, by the number of a step.
 */

/** `hotel` for the node `hotel-2`. */
const pictureHandlerOf = (node = "") => node.replace(/-\d+$/, "");

/**
 * Adds to each step that happens at a line: that line as `source`, the node that runs it as `runner`, its handler's
 * `queue`, and `isOnlySign` if nothing else shows that the line has run, as with an insert inside a transaction.
 * @param {PictureTrace} trace
 * @returns {PictureTrace}
 */
function pictureWithLines({about, steps}) {
    /** @type {Map<string, PictureLine>} */
    const lines = new Map((about.handler_lines ?? []).map((/** @type {PictureLine} */ line) => [line.path, line]));
    /** @type {Map<number, string>} By step. */
    const runners = new Map();
    /** @type {Map<string, PictureStep>} By node and message, the first step of the line that it is at. */
    const firsts = new Map();
    // Children have the name of their message, so a second step about that name may repeat nothing.
    const hasChildren = [...lines.values()].some(({options}) => options?.includes("children: "));
    const annotate = (/** @type {PictureStep} */ step) => {
        const source = lines.get(step.line);
        if (!source) return step;
        const runner = pictureHandlerOf(step.actor) === source.handler ? step.actor : runners.get(step.cause);
        runners.set(step.number, runner);
        const queue = lines.get(`handlers.${source.handler}`)?.options?.replace("on ", "");
        /** @type {PictureStep} */
        const annotated = {...step, source, runner, queue, hasChildren};
        if (step.kind === "FaultFired") return annotated;
        const key = `${runner} ${step.about}`;
        if (firsts.get(key)?.source !== source) {
            annotated.isOnlySign = !source.kind && step.actor === runner && ["Sent", "Replied"].includes(step.kind);
            firsts.set(key, annotated);
        }
        // What the user does with a reply is no sign of it, because a lesson may hide the user.
        if ((step.is_shown || step.meaning) && source.words !== "reply") firsts.get(key).isOnlySign = false;
        return annotated;
    };
    return {about, steps: lines.size ? steps.map(annotate) : steps};
}

class PictureListing {
    /**
     * @param {Record<string, any>} about The header of the trace.
     * @param {PictureCast} cast
     * @param {Record<string, string>} words
     * @param {PictureCode} [code]
     */
    constructor(about, cast, words, code) {
        this.element = pictureElement("listing");
        this.element.tabIndex = 0;
        this.element.setAttribute("role", "group");
        this.element.setAttribute("aria-label", words["picture.listing"]);
        /** @type {Map<string, HTMLElement>} By path. */
        this.rows = new Map();
        const running = new Set([...cast.zones.keys()].filter((name) => !cast.isHidden(name)).map(pictureHandlerOf));
        for (const line of code?.lines ?? about.handler_lines ?? []) if (running.has(line.handler)) this.addLine(line);
        this.element.hidden = this.rows.size === 0;
        this.element.classList.toggle("picture-code", Boolean(code));
        /** @type {{step: number, element: HTMLElement}[]} */
        this.faults = [];
        const places = code?.faults ?? about.faults?.map((/** @type {{place: any}} */ {place}) => place) ?? [];
        for (const place of places) if (this.rows.has(place?.line)) this.addFault(place);
    }

    /** @param {PictureLine} line */
    addLine({kind, path, words, options = "", depth = 0, change}) {
        if (kind === "handler" || this.rows.size === 0) this.element.append(pictureElement("handler"));
        const row = pictureElement("line", pictureElement("words", words), " ", pictureElement("options", options));
        Object.assign(row.dataset, {path, kind: kind ?? "step"});
        row.style.setProperty("--picture-depth", String(depth));
        row.classList.toggle("picture-nested", depth > 0);
        row.classList.toggle("picture-edited", change === "added");
        row.classList.toggle("picture-removed", change === "removed");
        this.element.lastElementChild.append(row);
        this.rows.set(path, row);
    }

    /** @param {{line: string, side: string, step: number, label: string}} place */
    addFault({line, side, step, label}) {
        const element = pictureElement("fault", `✕ ${label}`);
        element.dataset.side = side;
        const row = this.rows.get(line);
        if (side === "before") row.before(element);
        else if (side === "after") row.after(element);
        else row.append(" ", element);
        this.faults.push({step, element});
    }

    /** @param {PictureFrame} frame */
    show(frame) {
        const {element} = this;
        for (const fault of this.faults) fault.element.hidden = frame.step < fault.step;
        const current = this.rows.get(frame.line);
        for (const row of this.rows.values()) row.ariaCurrent = row === current ? "step" : null;
        // A narrow picture has room for one handler. Between steps, that is the one with the last fault.
        const focus = current ?? this.faults.findLast((fault) => !fault.element.hidden)?.element;
        const shown = focus?.closest(".picture-handler") ?? element.firstElementChild;
        for (const handler of element.children) handler.classList.toggle("picture-shown", handler === shown);
        if (!focus) return;
        // Scrolls as little as it takes to show the whole handler, or else the part of it around the focus.
        for (const part of [shown, focus]) {
            const [outer, inner] = [element, part].map((each) => each.getBoundingClientRect());
            const below = inner.bottom + (part === focus ? focus.offsetHeight : 0) - outer.bottom;
            element.scrollTop += Math.min(Math.max(0, below), inner.top - outer.top);
        }
    }
}
