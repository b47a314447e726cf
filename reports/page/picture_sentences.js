// Says what a step is to the picture: which sentence tells it, and which token moves where.

/**
 * @typedef {object} PictureTelling
 * @property {string} key The sentence, without "picture.".
 * @property {Record<string, string | number>} values
 * @property {number} rank Of several steps at one instant, the highest is told. Rank 2 always gets a frame.
 * @property {"good" | "bad" | ""} tone
 * @property {{from: string, to: string, sign?: string}[]} moves
 * @property {string} [line] The path of the handler's step that runs.
 * @property {number} [told] The number of the step that is told.
 * @property {string} [pattern] A sentence of the host, in place of that of `key`.
 * @property {PictureTable[]} [wrong] The tables in which the rows of the message are marked as wrong.
 * @property {string} [place] The queue or table that this step uses.
 * @typedef {object} PictureContext What earlier steps say about the message of a step.
 * @property {number} deliveries
 * @property {number} executions
 * @property {number} effects
 * @property {boolean} isPublished
 * @property {string} broker The node that last made it readable.
 * @property {string} worker The node that last received it or worked on it.
 */

/** Kinds that have a sentence of their own. Any other kind is told by its meaning, its mark, or its own words. */
const pictureSentenceOfKind = new Map([
    ["Submitted", "submitted"],
    ["MessageArrived", "arrived"],
    ["Answered", "answered"],
    ["Accepted", "accepted"],
    ["Appended", "sent"],
    ["SendSucceeded", "confirmed"],
    ["MessageAccepted", "confirmed"],
    ["Arrived", "reply"],
    ["Lost", "request_failed"],
    ["Refused", "request_failed"],
    ["Dropped", "network_loss"],
    ["RolledBack", "rolled_back"],
    ["Restarted", "restarted"],
    ["Paused", "paused"],
    ["Resumed", "resumed"],
    ["Healed", "healed"],
    ["Due", "due"],
    ["Concluded", "end"],
]);

/** Kinds whose own words make no sentence. They are told only if nothing else happens at their instant. */
const pictureSentenceOfMinorKind = new Map([
    ["AnsweredNobody", "answered_nobody"],
    ["CommitRefused", "commit_refused"],
    ["ConsumerSubscribed", "subscribed"],
    ["DelayEnded", "due"],
    ["HalfMessageChecked", "half_checked"],
    ["HalfMessageParked", "half_parked"],
    ["HalfMessageStored", "half_stored"],
    ["IsrChanged", "isr_changed"],
    ["LateAcknowledgement", "sends"],
    ["LeaderChanged", "leader_changed"],
    ["LocalTransactionCommitted", "local_commit"],
    ["PartitionsAdded", "partitions_added"],
    ["QueuesAssigned", "queues_assigned"],
    ["RecordReplicated", "result_readable"],
    ["RunUnknown", "run_unknown"],
    ["SendReturned", "send_returned"],
    ["TransactionEnded", "transaction_ended"],
]);

/** What the handlers and services of a pipeline report, by the words of the timeline. */
const pictureSentenceOfWords = new Map([
    ["reads the row", "row_read"],
    ["changes nothing", "row_kept"],
    ["refuses", "refused"],
]);

/**
 * @param {PictureStep} step
 * @param {PictureRowEvent[]} events What the step did to the tables that are drawn.
 * @param {PictureContext} context The counts include this step.
 * @param {PictureCast} cast
 * @returns {PictureTelling | null} null if the step is plumbing
 */
function pictureTell(step, events, context, cast) {
    const {actor = "", about: message = "", what = "", meaning, mark, kind} = step;
    const node = step.node || actor;
    const how = pictureDetail(step);
    const isAtServer = ["broker", "store"].includes(cast.zones.get(actor));
    // Skipping a message is good only if it has taken effect before.
    const skipTone = context.effects > 0 ? "good" : "";
    const client = step.runner ?? (cast.zones.get(actor) === "store" ? context.worker : actor);
    const request = message && client && client !== node ? [{from: client, to: node}] : [];
    /** @type {(key: string, rank: number, more?: Partial<PictureTelling>) => PictureTelling} */
    const told = (key, rank, more = {}) => ({
        key,
        rank,
        tone: "",
        moves: request,
        ...more,
        values: {actor, node, message, what: pictureShort(what, 40), how, ...more.values},
    });

    if (pictureIsEffect(step)) {
        const effect = kind === "ReplyStored" ? "reply_stored" : cast.zones.get(node) === "store" ? "effect" : "effect_here";
        const key = effect + (context.effects > 1 ? "_again" : "");
        return told(key, 2, {tone: context.effects > 1 ? "bad" : "good"});
    }
    if (meaning === "published") return told(node === actor ? "readable" : cast.isHidden(actor) ? "enqueued" : "published", 2);
    if (meaning === "delivered") {
        const from = step.delivery?.from;
        // The first delivery from another queue repeats nothing.
        const isAgain = context.deliveries > 1 && !(kind === "MessageDelivered" && how.endsWith("delivery 1"));
        const key = from && from !== actor ? "claimed" : isAgain ? "delivered_again" : "delivered";
        // Without the details of a delivery, `how` says where in the broker the message was.
        const values = {from, how: step.delivery || how.length > 40 ? "" : how};
        return told(key, 2, {values, moves: [{from: step.node || context.broker, to: actor}]});
    }
    if (kind === "MessageMoved") return null;
    if (meaning === "settled") return told("settled", 2, {moves: [{from: actor, to: node, sign: "✓"}]});
    if (meaning === "dead_lettered") return told("dead_lettered", 2);
    if (meaning === "dropped") return told("dropped", 2, {tone: "bad"});
    if (!step.is_shown) return pictureTellRows(step, events, cast);
    if (cast.isHidden(actor) && !events.length) return null;

    if (kind === "WorkStarted")
        return told(context.executions > 1 ? "work_started_again" : "work_started", 2, {
            values: {count: context.executions},
        });
    if (kind === "WorkFinished") return mark ? told("work_failed", 2, {tone: "bad"}) : told("work_finished", 1);
    if (kind === "Stored" && pictureSentenceOfWords.has(what)) return told(pictureSentenceOfWords.get(what), 2);
    if (what.startsWith("changed row in ") && events.length)
        return told("row_changed", 2, {values: {table: events[0].table.label}});
    if (what.startsWith("deleted row in ") && message) return told("row_removed", 0, {values: {table: what.split(" in ")[1]}});
    const [, judgement, detail] = (kind === "Judged" && how.match(/^((?:not )?poison): (.*)/)) || [];
    if (judgement) return told(judgement.replace(" ", "_"), 1, {values: {detail}});
    const [, status] = (kind === "StatusChanged" && events.length > 0 && how.match(/→ (\w+)/)) || [];
    if (status) return told("status", 0, {values: {status}});
    const [, original] = (mark === "absorbed" && how.match(/the key belongs to (\S+)/)) || [];
    if (original) return told("absorbed_retry", 2, {tone: "good", values: {original}});
    if (kind === "MessageRequeued") return told("requeued", 2);
    if (kind === "Crashed") {
        // A real worker's step says "killed before", and its `how` is the whole request.
        const when = /^killed \w+$/.test(what) ? `${what.slice(7)} ${how.split(" ")[0]}` : how;
        const key = /^(before|after|just|during|while|in) /.test(when) ? "crashed_how" : "crashed";
        return told(key, 2, {tone: "bad", values: {how: when}, moves: []});
    }
    const key = pictureSentenceOfKind.get(kind);
    const gateway = cast.gatewayOf.get(actor);
    if (key === "submitted" && gateway) return told(key, 1, {moves: [{from: actor, to: gateway}]});
    if (key === "answered" && gateway) return told(key, 1, {moves: [{from: gateway, to: actor, sign: "↩"}]});
    // A restart loses nothing by itself. If a server has lost data, other steps report that.
    if (key === "restarted" && isAtServer) return told("server_restarted", 2);
    if (key === "rolled_back") return cast.boxOf.has(node) ? told(key, 1, {moves: []}) : null;
    if (key === "sent" && how.startsWith("→ ")) return told(key, 1, {values: {node: how.slice(2)}});
    // A confirmation is news only if it comes before the message is safe.
    if (key === "confirmed" && context.isPublished) return null;
    if (key === "accepted" && !events.length) return null;
    if (key) return told(key, message ? 1 : 2, {tone: mark === "pause" || mark === "lost" ? "bad" : ""});
    if (mark === "absorbed" && message && step.node) return told("absorbed", 2, {tone: skipTone});
    if (mark === "forgot" && message) return told("forgot", 2, {tone: "bad"});
    if (mark === "partition") return told("fault", 1, {tone: "bad", values: what === "told" ? {what: ""} : {}});
    if (mark === "resume" || mark === "heal") return told("fault_over", 1);
    if (mark === "stored" && message) {
        const tables = events.filter(({change}) => change === "added").map(({table}) => table.label);
        if (tables.length) return told("stored", 1, {values: {table: [...new Set(tables)].join(", ")}});
    }
    // A write to a table that is not drawn, and an actor's notes for the checker, would change nothing on the stage.
    const isUnseen = ["RowChanged", "StatusChanged"].includes(kind) || (kind === "Stored" && !isAtServer && how);
    if ((isUnseen && !events.length) || kind === "Stalled") return null;
    const tone = mark === "absorbed" ? skipTone : ["lost", "forgot", "crash"].includes(mark) ? "bad" : "";
    const isCommand = /^[A-Z]{3,}\b/.test(what) && cast.zones.has(actor) && !isAtServer && !cast.isHidden(actor);
    return told(pictureSentenceOfMinorKind.get(kind) ?? (isCommand ? "sends" : pictureFallback(what, message)), 0, {tone});
}

/** The sentence for a pipeline's committed row, by the start of the step's words. */
const pictureSentenceOfRow = new Map([
    ["row", "step_inserted"],
    ["changed row", "step_updated"],
    ["deleted row", "step_deleted"],
]);

/**
 * Tells a step of a pipeline with the names that its story uses.
 * @param {PictureStep} step It has a `source`.
 * @param {PictureTelling | null} usual What pictureTell says.
 * @param {boolean} isRepeat Whether the same handler has received the message before.
 * @returns {PictureTelling | null}
 */
function pictureTellLine(step, usual, isRepeat) {
    const {source, runner: actor, about: message = "", finding = "", what = ""} = step;
    /** @type {(key: string, values: Record<string, string>, more?: Partial<PictureTelling>) => PictureTelling} */
    const told = (key, values, more = {}) => ({
        tone: "",
        moves: step.peer ? [{from: actor, to: step.peer}] : [],
        ...usual,
        key,
        rank: 2,
        values: {...usual?.values, actor, message, step: source.words, ...values},
        line: source.path,
        place: values.table ?? values.queue ?? source.words.split(" ")[1],
        ...more,
    });
    const [change, table] = what.split(" in ");
    if (source.words === "reply" && what === "Accepted") return null;
    if (finding) return told("step_found", {finding}, step.peer ? {moves: [{from: actor, to: step.peer}]} : {});
    // The server's own note of a mark would repeat what the reply tells.
    if (source.words.startsWith("mark ") && usual?.key === "other") return null;
    // Other handlers, other work steps and children also count as executions of the message.
    if (step.kind === "WorkStarted") return told("work_started", {});
    if (usual?.key === "effect_again" && step.hasChildren) usual = {...usual, key: "effect", tone: "good"};
    if (step.isOnlySign && !usual) return told("step_run", {});
    if (usual?.key === "published" && source.words.startsWith("publish "))
        return told("step_published", {queue: source.words.replace("publish ", "")});
    if (usual?.key.startsWith("delivered"))
        return told(isRepeat ? "step_delivered_again" : "step_delivered", {queue: step.queue});
    if (actor && table && pictureSentenceOfRow.has(change) && (usual?.key !== "effect_again" || change !== "row"))
        return told(pictureSentenceOfRow.get(change), {table, how: pictureDetail(step)}, {moves: [{from: actor, to: step.actor}]});
    if (usual?.key === "settled") return told("settled", {what: "", queue: step.queue});
    return usual && {...usual, line: source.path};
}

/**
 * The sentence for a step that is told in its own words. `what` is either a verb, such as "gives up", or a name.
 * @param {string} what
 * @param {string} message
 */
function pictureFallback(what, message) {
    if (!/^(will|[a-z]*[^s\W]s)( |$)/.test(what)) return "other";
    if (!message) return "does";
    return what.includes(" ") ? "does_about" : "does_to";
}

/**
 * The `how` of a step, short enough for a caption.
 * @param {PictureStep} step
 */
function pictureDetail({how = ""}) {
    const letters = [...how.replace(/,? fault[ =]\d+$/, "").replaceAll("->", "→")];
    return letters.length > 90 ? letters.slice(0, 89).join("") + "…" : letters.join("");
}

/**
 * A request or a reply is told only if a message enters or leaves a table with it, or a row is added for a message.
 * @param {PictureStep} step
 * @param {PictureRowEvent[]} events
 * @param {PictureCast} cast
 * @returns {PictureTelling | null}
 */
function pictureTellRows(step, events, cast) {
    const event = events.find(({message, change}) => cast.numbers.has(message) && change !== "changed");
    if (!event) {
        const added = step.about && step.peer && events.find(({change}) => change === "added");
        if (!added || added.table.node !== step.actor) return null;
        const values = {actor: step.peer, node: step.actor, message: step.about, row: pictureShort(added.key, 40)};
        return {key: "row_written", values, rank: 0, tone: "", moves: [{from: step.peer, to: step.actor}]};
    }
    const {table, message, change} = event;
    const isCopy = change === "added" && cast.zones.get(step.peer) === "broker" && step.actor === table.node;
    return {
        key: isCopy ? "copied" : `row_${change}`,
        values: {message, table: table.label, node: table.node},
        rank: 0,
        tone: "",
        moves: isCopy ? [{from: step.peer, to: table.node}] : [],
    };
}
