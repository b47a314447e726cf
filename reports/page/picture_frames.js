// Turns a trace into frames. A frame has all that is drawn at one moment, so any frame can be shown at once.

/**
 * @typedef {object} PictureNodeState
 * @property {"" | "working" | "paused" | "dead" | "restarted" | "overloaded"} status
 * @property {boolean} [isFaulty] Whether a fault lasts at this node, such as a partition.
 * @property {string[]} held The messages that a client holds, or that took effect at a service.
 * @typedef {object} PictureMoment
 * @property {number} step The number of the last step that the frame includes.
 * @property {number} clockStep The step whose clock readings apply.
 * @property {number} at_us
 * @property {number} [since_us] When a wait began.
 * @property {Map<PictureTable, PictureRows>} tables
 * @property {Map<string, PictureNodeState>} nodes
 * @property {{deliveries: number, executions: number, effects: number}} counters
 * @typedef {PictureTelling & PictureMoment} PictureFrame
 */

const pictureLongWait_us = 1_500_000;
const pictureMostHeld = 50;

class PictureFilm {
    /**
     * @param {PictureTrace} trace
     * @param {PictureCast} cast
     * @param {Record<string, string>} words
     */
    constructor({about, steps}, cast, words) {
        this.about = about;
        this.cast = cast;
        this.words = words;
        /** @type {PictureFrame[]} */
        this.frames = [];
        this.tables = new PictureTables(cast);
        /** @type {Map<string, PictureNodeState>} Replaced, and never changed, so that frames can share it. */
        this.nodes = new Map();
        /** @type {Map<string, PictureContext>} */
        this.contexts = new Map();
        /** @type {Map<string, Set<string>>} The messages on which each node is working. */
        this.working = new Map();
        this.counters = {deliveries: 0, executions: 0, effects: 0};
        /** @type {Set<string>} Each handler of a pipeline with each message that it has received. */
        this.received = new Set();
        this.number = 0;

        this.tables.apply(about.tables);
        const releases = pictureReleases(steps, cast);
        for (const group of pictureInstants(steps, cast)) this.add(group, releases);
        if (this.frames.length === 0) this.push(pictureTelling("start"), 0);
    }

    /**
     * @param {PictureStep[]} group Steps that may share a frame.
     * @param {Map<number, string[]>} releases
     */
    add(group, releases) {
        const [first] = group;
        const mayBeTold = group.some((step) => step.is_shown || step.meaning || step.isOnlySign);
        if (mayBeTold && this.frames.length === 0) {
            this.tables.snapshot();
            this.push(pictureTelling("start"), 0);
        }
        if (mayBeTold && !this.isSilent(first)) this.addWait(first);

        const events = group.flatMap((step) => this.tables.apply(step.tables));
        /** @type {PictureTelling | null} */
        let best = null;
        for (const step of group) {
            const isSilent = this.isSilent(step);
            let telling = pictureTell(step, events, this.follow(step), this.cast);
            if (step.source && !this.cast.isHidden(step.runner))
                telling = pictureTellLine(step, telling, this.isRedelivery(step));
            if (telling && !isSilent && (!best || telling.rank > best.rank)) best = {...telling, told: step.number};
            this.number = step.number;
        }
        if (best && this.frames.length > 0 && !this.join(best, first.at_us)) this.push(best, first.at_us ?? 0);
        for (const step of group)
            for (const message of releases.get(step.number) ?? [])
                this.change(step.actor, {held: this.stateOf(step.actor).held.filter((each) => each !== message)});
    }

    /** @param {PictureStep} step It has a `source`. */
    isRedelivery({meaning, source, about, hasChildren}) {
        if (meaning !== "delivered") return false;
        const key = `${source.handler} ${about}`;
        const isKnown = this.received.has(key);
        this.received.add(key);
        return isKnown && !hasChildren;
    }

    /**
     * The end of all faults is worth a frame only if one of them still lasts. A rollback is not, if the frame before
     * says that the work came to nothing.
     * @param {PictureStep} step
     */
    isSilent(step) {
        if (step.kind === "Healed") return ![...this.nodes.values()].some(({isFaulty}) => isFaulty);
        const {key, values} = this.frames.at(-1) ?? {};
        return step.kind === "RolledBack" && values?.actor === step.actor && ["work_failed", "absorbed", "absorbed_retry"].includes(key);
    }

    /**
     * Adds a step to the last frame if it is the same copy, or the same fault, at another node.
     * @param {PictureTelling} telling
     * @param {number} at_us
     */
    join(telling, at_us = 0) {
        const last = this.frames.at(-1);
        const isSame =
            last.key === telling.key && ["message", "how"].every((name) => last.values[name] === telling.values[name]);
        const isNear = at_us - last.at_us < pictureLongWait_us && String(last.values.node).length < 40;
        if (!isSame || !isNear || !["copied", "fault", "fault_over"].includes(last.key)) return false;
        for (const [table, rows] of this.tables.snapshot())
            if (rows.rows.some(({change}) => change)) last.tables.set(table, rows);
        last.values.node += `, ${telling.values.node}`;
        last.moves.push(...telling.moves);
        Object.assign(last, {step: this.number, nodes: this.nodes});
        return true;
    }

    /**
     * Gives a long wait before this step a frame of its own.
     * @param {PictureStep} step
     */
    addWait({at_us = 0, number, kind}) {
        const last = this.frames.at(-1);
        const moment = {at_us, clockStep: number};
        const waited = at_us - last.at_us;
        const threshold = this.about.idle_us ?? 0;
        if (last.key === "start" || waited < Math.min(pictureLongWait_us, Math.max(threshold / 2, 250_000))) return;
        let oldest = {age: -1, message: ""};
        for (const [table, {rows}] of last.tables) {
            const column = table.columns.find(({type}) => type === "age");
            for (const row of column ? rows.filter(({change}) => change !== "removed") : []) {
                const age = pictureAge(this.about, table, row.cells[column.index], moment);
                if (age > oldest.age) oldest = {age, message: pictureMessageOf(this.cast, table, row)};
            }
        }
        if (!oldest.message && (kind === "Concluded" || waited < pictureLongWait_us)) return;
        const isDue = threshold > 0 && oldest.age >= threshold;
        const telling = pictureTelling(!oldest.message ? "wait" : isDue ? "wait_due" : "wait_idle", {
            time: pictureDuration(this.words, waited),
            threshold: pictureDuration(this.words, threshold),
            message: oldest.message,
        });
        Object.assign(this.push(telling, at_us), {since_us: last.at_us, clockStep: number});
    }

    /**
     * Updates the counters and the states of the nodes.
     * @param {PictureStep} step
     */
    follow(step) {
        const {actor = "", about: message = "", kind, meaning, mark} = step;
        const node = step.node || actor;
        if (!this.contexts.has(message))
            this.contexts.set(message, {
                deliveries: 0,
                executions: 0,
                effects: 0,
                isPublished: false,
                broker: "",
                worker: "",
            });
        const context = this.contexts.get(message);
        const count = (/** @type {"deliveries" | "executions" | "effects"} */ name) => {
            context[name] += 1;
            this.counters = {...this.counters, [name]: this.counters[name] + 1};
        };
        if (meaning === "delivered") count("deliveries");
        if (kind === "WorkStarted") count("executions");
        if (pictureIsEffect(step)) count("effects");
        if (meaning === "published" || meaning === "dead_lettered")
            Object.assign(context, {isPublished: true, broker: node});
        if (kind === "Appended") Object.assign(context, {isPublished: false, broker: node});
        if (message && this.cast.zones.get(actor) === "worker") context.worker = actor;
        if (["Disturbed", "Partitioned", "PartitionHealed"].includes(kind))
            this.change(actor, {isFaulty: mark === "partition"});
        if (kind === "Healed") for (const name of this.nodes.keys()) this.change(name, {isFaulty: false});

        if (!this.working.has(actor) || kind === "Crashed") this.working.set(actor, new Set());
        const working = this.working.get(actor);
        if (kind === "WorkStarted") working.add(message);
        if (kind === "WorkFinished") working.delete(message);
        const {status, held} = this.stateOf(actor);
        const usual = working.size ? "working" : "";
        if (kind === "Crashed") this.change(actor, {status: "dead"});
        else if (kind === "Restarted") this.change(actor, {status: "restarted"});
        else if (kind === "Paused") this.change(actor, {status: "paused"});
        else if (step.what === "refuses" && this.cast.zones.get(actor) === "store")
            this.change(actor, {status: "overloaded"});
        else if (kind === "Resumed") this.change(actor, {status: usual});
        else if (message && step.is_shown && status !== "paused" && status !== "dead" && !pictureIsOnBehalf(step))
            this.change(actor, {status: usual});

        if (pictureTakes(step, this.cast) && !held.includes(message))
            this.change(actor, {held: [...held, message].slice(-pictureMostHeld)});
        if (pictureIsEffect(step) && this.cast.zones.get(node) === "store")
            this.change(node, {held: [...this.stateOf(node).held, message].slice(-pictureMostHeld)});
        return context;
    }

    /**
     * @param {string} name
     * @returns {PictureNodeState}
     */
    stateOf(name) {
        return this.nodes.get(name) ?? {status: "", held: []};
    }

    /**
     * @param {string} name
     * @param {Partial<PictureNodeState>} changes
     */
    change(name, changes) {
        if (this.cast.boxOf.get(name)?.name !== name) return;
        this.nodes = new Map(this.nodes).set(name, {...this.stateOf(name), ...changes});
    }

    /**
     * @param {PictureTelling} telling
     * @param {number} at_us
     */
    push(telling, at_us) {
        const {number: step, nodes, counters} = this;
        /** @type {PictureFrame} */
        const frame = {...telling, step, clockStep: step, at_us, nodes, counters, tables: this.tables.snapshot()};
        this.frames.push(frame);
        return frame;
    }
}

/**
 * @param {string} key
 * @returns {PictureTelling}
 */
const pictureTelling = (key, values = {}) => ({key, values, rank: 2, tone: "", moves: []});

/**
 * Whether a server does this for a client that may be gone.
 * @param {PictureStep} step
 */
const pictureIsOnBehalf = (step) => step.kind === "RolledBack";

/**
 * Whether the actor of this step has the message in its hands.
 * @param {PictureStep} step
 * @param {PictureCast} cast
 */
function pictureTakes(step, cast) {
    const zone = cast.zones.get(step.actor);
    const isSeen = step.is_shown || (step.source && step.kind !== "Cut");
    if (!step.about || !isSeen || pictureIsOnBehalf(step) || step.kind === "SendSucceeded") return false;
    return zone === "worker" || zone === "producer";
}

/**
 * For each step number, the messages that its actor no longer holds after it. A trace does not say when a client
 * forgets a message, so a client holds it until its last step about it.
 * @param {PictureStep[]} steps
 * @param {PictureCast} cast
 */
function pictureReleases(steps, cast) {
    /** @type {Map<number, string[]>} */
    const releases = new Map();
    /** @type {Map<string, Map<string, {last: PictureStep, isOpen: boolean}>>} */
    const holds = new Map();
    const release = (/** @type {PictureStep} */ step, /** @type {string} */ message) => {
        if (!releases.has(step.number)) releases.set(step.number, []);
        releases.get(step.number).push(message);
    };
    for (const step of steps) {
        if (!holds.has(step.actor)) holds.set(step.actor, new Map());
        const held = holds.get(step.actor);
        if (pictureTakes(step, cast)) {
            const before = held.get(step.about);
            const isDelivery = step.meaning === "delivered";
            if (before && isDelivery) release(before.last, step.about);
            held.set(step.about, {last: step, isOpen: isDelivery || (step.meaning !== "settled" && before?.isOpen)});
            if (step.meaning === "published" && cast.zones.get(step.actor) === "producer") {
                release(step, step.about);
                held.delete(step.about);
            }
        }
        if (step.kind !== "Crashed") continue;
        for (const [message, {last, isOpen}] of held) release(isOpen ? step : last, message);
        held.clear();
    }
    for (const held of holds.values()) for (const [message, {last}] of held) release(last, message);
    return releases;
}

/**
 * Groups the steps that one request causes at one instant, such as the rows of a commit. A group has at most one
 * step that needs a frame of its own.
 * @param {PictureStep[]} steps
 * @param {PictureCast} cast
 */
function pictureInstants(steps, cast) {
    const standsAlone = (/** @type {PictureStep} */ step) =>
        Boolean(step.meaning) || pictureIsEffect(step) || step.kind === "WorkStarted" || step.mark === "absorbed" ||
        Boolean(step.finding || (step.source && step.mark === "stored"));
    const isOfDelivery = (/** @type {{title: string}} */ change) =>
        pictureStreamOf(change.title) ||
        cast.tables.some(({title, columns}) => title === change.title && columns.some(({type}) => type === "age"));
    /** @type {PictureStep[][]} */
    const groups = [];
    for (let step of steps) {
        const group = groups.at(-1) ?? [];
        const last = group.at(-1);
        const isSameInstant = last && last.at_us === step.at_us && step.about && last.about === step.about;
        // A broker that serves a waiting reader records the delivery's rows with the publication.
        if (isSameInstant && last.meaning === "published" && step.meaning === "delivered" && last.tables) {
            group[group.length - 1] = {...last, tables: last.tables.filter((change) => !isOfDelivery(change))};
            step = {...step, tables: [...last.tables.filter(isOfDelivery), ...(step.tables ?? [])]};
        }
        const isFault = [step, last].some((each) => ["crash", "pause"].includes(each?.mark));
        const joins = isSameInstant && !isFault && last.actor === step.actor && last.is_shown && step.is_shown;
        if (joins && !(standsAlone(step) && group.some(standsAlone))) group.push(step);
        else groups.push([step]);
    }
    return groups;
}
