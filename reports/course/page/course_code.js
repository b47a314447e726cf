// Runs a trial of the chat system through the few lines of code that stand beside its picture.

/** The lines that open the reply's transaction. */
const gateLines = ["mark", "fence", "renew"];

/**
 * The lines at which a kind of step or a request happens. The first one that the process has applies.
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
    BEGIN: [...gateLines, "store", "save_both"],
    "INSERT mark": ["mark"],
    "UPDATE done": ["store"],
    "INSERT reply": ["store"],
    COMMIT: ["store", "save_both", "delete"],
    "INSERT run": ["save", "save_both"],
    "INSERT outbox": ["outbox", "save_both"],
    "SELECT outbox": ["poll"],
    "DELETE outbox": ["delete"],
    XADD: ["publish", "forward"],
};

/** A crash after one of these requests is still inside its line, because nothing is committed yet. */
const uncommittedRequests = ["BEGIN", "INSERT mark", "UPDATE done", "INSERT reply", "WATCH", "DELETE outbox"];

/**
 * Reads the request, and the side of its line, from words such as "before its XACK was sent".
 * @param {string} how
 */
function placeOfCrash(how) {
    const [, when, request] = how.match(/^(.+?) its "?(.+?)(?:" request)?(?: was \w+)?(?:,|$)/) ?? [];
    if (when === "in the middle of") return {request, side: "during"};
    if (when !== "before") return {request, side: uncommittedRequests.includes(request) ? "during" : "after"};
    return {request, side: ["INSERT reply", "COMMIT", "EXEC"].includes(request) ? "during" : "before"};
}

/**
 * Returns nothing for a system that has no such lines. A pipeline has its own, in its trace.
 * @param {Trial} trial
 * @returns {PictureCode | undefined}
 */
function chatCode({code: lines, trace}) {
    if (lines.length === 0) return undefined;
    /** @type {PictureCode} */
    const code = {lines, faults: [], lineOfStep: new Map()};
    /** @type {Map<string, string>} The line at which each node is. */
    const places = new Map();
    /** @type {(node: string, name: string) => string | undefined} */
    const lineOf = (node, name) => {
        const pick = (/** @type {string[]} */ paths = []) =>
            paths.find((path) => lines.some((each) => each.path === path && each.handler === pictureHandlerOf(node)));
        // The same requests take a lease before the work, and check it afterwards.
        if (name === "KeptOut" || name?.endsWith(" lease")) return pick(places.get(node) === "work" ? gateLines : ["lease"]);
        if (name !== "XACK") return pick(linesOfSteps[name]);
        const isGivingUp = ["poison", "fail", "copy", "drop", "move"].includes(places.get(node));
        return pick(isGivingUp ? ["drop", "move", "early_ack", "ack"] : ["early_ack", "ack"]);
    };
    for (const {number, kind, actor, what, how = "", is_shown} of trace.steps) {
        if (!is_shown) continue;
        if (kind === "Crashed") {
            const {request, side} = placeOfCrash(how);
            const known = lineOf(actor, request);
            const line = known ?? places.get(actor);
            if (line) code.faults.push({line, side: known ? side : "after", step: number, label: say("code.crash")});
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
