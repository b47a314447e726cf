// The loop of a Redis worker as a few lines of code. A trial's settings decide the lines, and its steps run them.

/** What a worker does with poison, in order, for each value of `worker.poison_actions`. */
const poisonLines = {
    add_ack_mark: ["copy", "drop", "fail"],
    mark_add_ack: ["fail", "copy", "drop"],
    ack_add_mark: ["drop", "copy", "fail"],
    atomic: ["fail", "move"],
    add_without_ack: ["copy", "fail"],
    ack_without_add: ["drop", "fail"],
};

/** The lines that run before the work, for each value of `worker.deduplicate` that the listing can show. */
const guardLines = {
    unique_reply: [],
    none: [],
    setnx_before_work: ["setnx"],
    processed_messages: [],
    lease: ["lease"],
    lease_without_fencing: ["lease"],
    lease_renewed_blindly: ["lease"],
};

/** The line that opens the reply's transaction. */
const gateLines = {processed_messages: "mark", lease: "fence", lease_renewed_blindly: "renew"};

/**
 * The lines at which a kind of step or a request happens. The first one that the listing has applies.
 * @type {Record<string, string[]>}
 */
const linesOfSteps = {
    Reread: ["own"],
    Claimed: ["claim"],
    Delivered: ["read"],
    "SELECT run": ["load", "skip"],
    RunUnknown: ["load", "skip"],
    ShortCircuited: ["load", "skip"],
    "SET NX": ["setnx"],
    LeaseTaken: ["lease"],
    work: ["work"],
    WorkStarted: ["work"],
    WorkFinished: ["work"],
    Judged: ["poison"],
    "UPDATE failed": ["fail"],
    "XADD dead": ["copy", "move"],
    WATCH: ["move"],
    EXEC: ["move"],
    BEGIN: ["mark", "fence", "renew", "store"],
    "INSERT mark": ["mark"],
    "UPDATE done": ["store"],
    "INSERT reply": ["store"],
    COMMIT: ["store"],
};

/** A crash after one of these requests is still inside its line, because nothing is committed yet. */
const uncommittedRequests = ["work", "BEGIN", "INSERT mark", "UPDATE done", "INSERT reply", "WATCH"];

/** A story leaves the name out if it is the default. */
const workerName = ({name = "worker"}) => name;

/**
 * Returns no lines for another system, or for a worker whose design they would misstate.
 * @param {Trial} trial
 * @returns {PictureLine[]}
 */
function workerLines({system: {worker, database}, trace}) {
    const isPlain =
        Object.hasOwn(guardLines, worker?.deduplicate) &&
        ["before_work", "after_work", "never"].includes(worker.acknowledge) &&
        ["abandoned_first", "never"].includes(worker.claim) &&
        ["nothing", "own_history"].includes(worker.on_start) &&
        worker.mark_done === "with_reply" &&
        worker.commit === "each" &&
        worker.on_failure === "leave_pending";
    if (!isPlain) return [];
    const line = (/** @type {string} */ path, options = "", depth = 0) => ({
        handler: workerName(worker),
        path,
        words: say(`code.${path}`, {count: worker.poison_threshold}),
        options,
        depth,
    });
    // The branch for poison would only distract from a trial in which nothing fails.
    const isJudged = trace.steps.some((/** @type {PictureStep} */ {kind}) => kind === "Judged");
    const poison = poisonLines[worker.poison_actions].map((/** @type {string} */ path) => line(path, "", 1));
    const gate = gateLines[worker.deduplicate];
    return [
        {...line("loop"), kind: /** @type {const} */ ("handler")},
        worker.on_start === "own_history" && line("own", say("code.own_note")),
        worker.claim !== "never" && line("claim", worker.idle_threshold),
        worker.claim === "never" ? line("read") : {...line("read"), words: say("code.or_read")},
        worker.acknowledge === "before_work" && line("early_ack"),
        line(worker.short_circuit === "skip_done" ? "skip" : "load"),
        ...guardLines[worker.deduplicate].map((/** @type {string} */ path) => line(path)),
        line("work"),
        ...(isJudged ? [line("poison"), ...poison] : []),
        gate && line(gate),
        line("store", database.unique_reply === "present" ? say("code.unique") : ""),
        worker.acknowledge === "after_work" && line("ack"),
    ].filter(Boolean);
}

/**
 * Returns the code that stands beside the picture of a trial, if there is any.
 * @param {Trial} trial
 * @param {Trial} watched Lines that this trial does not have are marked as changed.
 * @returns {PictureCode | undefined}
 */
function workerCode(trial, watched) {
    const lines = workerLines(trial);
    if (lines.length === 0) return undefined;
    const known = workerLines(watched);
    const isNew = (/** @type {PictureLine} */ line) =>
        !known.some((each) => each.path === line.path && each.words === line.words && each.options === line.options);
    const pick = (/** @type {string[]} */ paths = []) => paths.find((path) => lines.some((each) => each.path === path));

    /** @type {PictureCode} */
    const code = {lines: lines.map((line) => ({...line, isChanged: isNew(line)})), faults: [], lineOfStep: new Map()};
    /** @type {Map<string, string>} The line at which each worker is. */
    const places = new Map();
    /** @type {(worker: string, name: string) => string | undefined} */
    const lineOf = (worker, name) => {
        // The same requests take a lease before the work, and check it afterwards.
        if (name === "KeptOut" || name?.endsWith(" lease"))
            return pick(places.get(worker) === "work" ? Object.values(gateLines) : ["lease"]);
        if (name !== "XACK") return pick(linesOfSteps[name]);
        const isGivingUp = ["poison", "fail", "copy", "drop", "move"].includes(places.get(worker));
        return pick(isGivingUp ? ["drop", "move", "early_ack", "ack"] : ["early_ack", "ack"]);
    };
    for (const {number, kind, actor, what, how = "", is_shown} of trial.trace.steps) {
        if (!is_shown || pictureHandlerOf(actor) !== workerName(trial.system.worker)) continue;
        if (kind === "Crashed") {
            const [, request, moment] = how.match(/^(?:before|in the middle of) its (.+?)(?: was (\w+))?(?:,|$)/) ?? [];
            const line = lineOf(actor, request) ?? places.get(actor);
            const isInside = uncommittedRequests.includes(request) || (request === "COMMIT" && moment === "sent");
            const side = isInside ? "during" : moment === "sent" ? "before" : "after";
            if (line) code.faults.push({line, side, step: number, label: say("code.crash")});
            places.delete(actor);
            continue;
        }
        const change = kind === "StatusChanged" && (how.includes("-> failed") ? "UPDATE failed" : "UPDATE done");
        const line = lineOf(actor, change || kind) ?? lineOf(actor, what);
        if (!line) continue;
        places.set(actor, line);
        code.lineOfStep.set(number, line);
    }
    return code;
}
