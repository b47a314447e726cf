// Which lessons, scripts and challenges the student has finished. The browser keeps their names.

/**
 * Firefox gives each local file a storage of its own. So only index.html stores anything, and the other pages reach it
 * in a hidden frame.
 * @typedef {{add?: string[], remove?: string[]}} ProgressChange
 */
const progressFrame = "#progress";

/**
 * Applies a change to this page's storage, and returns all names. Other courses on the same server have theirs there too.
 * @param {ProgressChange} change
 */
function storeProgress({add = [], remove = []}) {
    const key = "redeliver-progress";
    try {
        const names = new Set([...(localStorage.getItem(key)?.split(",") ?? []), ...add]).difference(new Set(["", ...remove]));
        localStorage.setItem(key, [...names].join());
        return [...names];
    } catch {
        // The browser forbids storage, so progress lasts only for this page.
        return add;
    }
}

/** Runs in the hidden frame. */
function serveProgress() {
    addEventListener("message", ({source, data, ports}) => source === parent && ports[0].postMessage(storeProgress(data)));
}

/** Release 0.8 kept wins in the address, and under another key. An address that is shared must not carry them. */
function takeOldWins() {
    const carried = new URLSearchParams(location.search).get("won");
    if (carried !== null) history.replaceState(null, "", location.pathname + location.hash);
    const wins = carried?.split(",") ?? [];
    try {
        wins.push(...(localStorage.getItem("redeliver-challenges-won")?.split(",") ?? []));
        localStorage.removeItem("redeliver-challenges-won");
    } catch {
        // The browser forbids storage, so there is none.
    }
    return wins;
}

class Progress {
    /** @type {string[]} */
    names = [];
    /** @type {Promise<Window> | undefined} The hidden frame, on every page but the index. */
    frame = undefined;
    onChange = () => {};

    /** @param {boolean} isIndex */
    open(isIndex) {
        if (!isIndex) {
            const frame = tag("iframe", {hidden: true, src: `index.html${progressFrame}`});
            this.frame = new Promise((resolve) => frame.addEventListener("load", () => resolve(frame.contentWindow)));
            document.body.append(frame);
        }
        this.change({add: takeOldWins()});
        // The browser's Back button shows a page as it was left.
        addEventListener("pageshow", ({persisted}) => persisted && this.change({}));
    }

    /** @param {string} name */
    has(name) {
        return this.names.includes(name);
    }

    /**
     * Resolves once the name is stored.
     * @param {string} name
     */
    add(name) {
        this.names.push(name);
        return this.change({add: [name]});
    }

    /** @param {ProgressChange} change */
    async change(change) {
        this.names = this.frame ? await this.askFrame(change) : storeProgress(change);
        this.onChange();
    }

    /**
     * @param {ProgressChange} change
     * @returns {Promise<string[]>}
     */
    async askFrame(change) {
        const {port1, port2} = new MessageChannel();
        (await this.frame).postMessage(change, "*", [port2]);
        return new Promise((resolve) => (port1.onmessage = ({data}) => resolve(data)));
    }
}

const progress = new Progress();

/** @param {LessonLink} link */
function finishedBadge({name}) {
    return progress.has(name) && tag("span", {class: "badge finished", "data-outcome": "once"}, sign("✓"), say("progress.finished"));
}

function challengesLeft() {
    const {challenges} = courseData.course;
    const count = challenges.filter(({name}) => !progress.has(name)).length;
    return say(count === 0 ? "challenges.none_left" : "challenges.left", {count, total: challenges.length});
}

/**
 * Says how much of the course is finished, and offers to start again.
 * @param {Course} course
 */
function progressLine(course) {
    const all = [...course.lessons, ...course.exercises, ...course.challenges];
    const count = all.filter(({name}) => progress.has(name)).length;
    const reset = () => {
        progress.change({remove: all.map(({name}) => name)});
        document.querySelector("a")?.focus();
    };
    return count > 0 && tag("p", {class: "standing"}, say("progress.count", {count, total: all.length}), button("action reset", reset, say("progress.reset")));
}
