// What a trace says, worked out: pure functions of the data, without a document in sight.

const is_delivery = (step) => step.meaning === "delivered";
/** A delivery that takes the message away from another consumer. */
const is_claim = (step) => is_delivery(step) && Boolean(step.delivery?.from);

const strikes = new Set([
    "Crashed",
    "Paused",
    "Partitioned",
    "ConnectionReset",
    "ClockStepped",
    "FailedOver",
    "Slowed",
    "Disturbed",
    "Dropped",
]);

/** Lanes from left to right: the way a message takes. */
const role_ranks = ["user", "gateway", "relay", "republisher", "broker", "pruner", "worker", "database"];
const most_lanes = 16;

/** One trial, or a neighbour of it: a head and steps in order. */
class Trial {
    constructor(about, steps) {
        this.about = about;
        this.steps = steps;
        this.indices = new Map(steps.map((step, index) => [step.number, index]));
        this.lanes = lanes_of(about.nodes ?? []);
        this.lane_of = new Map();
        this.lanes.forEach((lane, index) => lane.names.forEach((name) => this.lane_of.set(name, index)));
        this.roles = new Map((about.nodes ?? []).map(({name, role}) => [name, role]));
        this.messages = messages_of(about, steps);
        this.end_us = steps.length ? steps[steps.length - 1].at_us : 0;
        this.breaches = breaches_of(about);
        this.timeline = new TableHistory(about, steps);
    }

    get first() {
        return this.steps.length ? this.steps[0].number : 0;
    }
    get last() {
        return this.steps.length ? this.steps[this.steps.length - 1].number : 0;
    }

    step(number) {
        return this.steps[this.indices.get(number)];
    }

    /** The index of the last step that is not after `number`, or -1. */
    index_until(number) {
        const exact = this.indices.get(number);
        if (exact !== undefined) return exact;
        let low = 0,
            high = this.steps.length;
        while (low < high) {
            const middle = (low + high) >> 1;
            if (this.steps[middle].number <= number) low = middle + 1;
            else high = middle;
        }
        return low - 1;
    }

    tables(number) {
        return this.timeline.compared(this.index_until(number));
    }

    /** Where a step happens: the lane of the server, not that of the client it works for. */
    place(step) {
        return step.node || step.actor || "";
    }

    run_of(step) {
        return step.about || (this.is_message(step.subject) ? step.subject : "");
    }

    /** What a real worker sent or printed is shown as it is. */
    detail(step) {
        return this.about.is_real ? (step.how ?? "") : with_arrows(step.how ?? "");
    }

    is_message(name) {
        return Boolean(name) && this.messages.get(name) === name;
    }

    /** Whether a user submits a message in this step, or gets the answer. */
    is_by_user(step) {
        return Boolean(step?.is_shown && step.about) && this.roles.get(step.actor) === "user";
    }

    sign(step) {
        if (this.breaches.has(step.number)) return "broken";
        return step.mark || "none";
    }

    arrows() {
        return (this.arrows_ ??= arrows_of(this));
    }
    bars() {
        return (this.bars_ ??= bars_of(this));
    }
    spells() {
        return (this.spells_ ??= spells_of(this));
    }

    /** What is drawn as a sign: crashes, pauses, claims, losses, the violation. */
    marks() {
        return (this.marks_ ??= this.steps
            .filter((step) => this.sign(step) !== "none")
            .map((step) => ({step: step.number, sign: this.sign(step), lane: this.place(step)})));
    }

    /** Requests that bring nothing, between two steps. */
    idle_polls_between(from, to) {
        this.polls_ ??= this.arrows()
            .filter((arrow) => arrow.is_poll && arrow.kind === "request")
            .map((arrow) => arrow.start)
            .sort((a, b) => a - b);
        return count_until(this.polls_, to) - count_until(this.polls_, from);
    }
}

/** The name of each message, by that name and by the ids that brokers have for it. */
function messages_of(about, steps) {
    const names = new Map();
    for (const step of steps) if (step.about && step.delivery?.entry) names.set(step.delivery.entry, step.about);
    for (const step of steps) if (step.about) names.set(step.about, step.about);
    for (const {run} of about.runs ?? []) names.set(run, run);
    return names;
}

function count_until(sorted, number) {
    let low = 0,
        high = sorted.length;
    while (low < high) {
        const middle = (low + high) >> 1;
        if (sorted[middle] <= number) low = middle + 1;
        else high = middle;
    }
    return low;
}

function lanes_of(nodes) {
    const rank = ({role}) => (role_ranks.includes(role) ? role_ranks.indexOf(role) : role_ranks.length);
    const sorted = nodes
        .map((node, place) => ({node, place}))
        .sort((a, b) => rank(a.node) - rank(b.node) || a.place - b.place)
        .map(({node}) => node);
    const users = sorted.filter((node) => node.role === "user");
    if (sorted.length <= most_lanes || users.length < 2)
        return sorted.map(({name, role}) => ({title: name, role, names: [name]}));
    return [
        {title: "users", role: "user", names: users.map((node) => node.name)},
        ...sorted
            .filter((node) => node.role !== "user")
            .map(({name, role}) => ({title: name, role, names: [name]})),
    ];
}

/** The promises that broke, by the step at which they did. */
function breaches_of(about) {
    const found = new Map();
    for (const promise of about.promises ?? []) {
        if (promise.verdict !== "violated" || !promise.step) continue;
        found.set(promise.step, [...(found.get(promise.step) ?? []), promise.name]);
    }
    return found;
}

/** The promise that the page is about: the one that was explained, else the first of which the story speaks. */
function main_promise(about) {
    const broken = broken_promises(about);
    return (
        broken.find((promise) => promise.name === about.explanation?.promise) ??
        broken.find((promise) => promise.expected === "holds") ??
        broken.find((promise) => promise.expected === "breaks")
    );
}

const broken_promises = (about) => (about.promises ?? []).filter((promise) => promise.verdict === "violated");

/** Where the main promise broke, else any other. */
const main_breach = (about) => (main_promise(about) ?? broken_promises(about)[0])?.step;

// ------------------------------------------------------------------ messages

/**
 * Requests from the client that sends them to the server, answers back, claims from owner to owner.
 * `start` and `end` are steps; an `end` of 0 is an arrival that nothing tells of.
 */
function arrows_of(trial) {
    const arrows = [];
    const requests = new Map(); // By their Sent.
    const answers = new Map(); // By their Replied.
    const open = new Map(); // Requests without a known arrival, by client, server and verb.
    const arrow = (kind, step, from, to) => {
        const result = {
            kind,
            from,
            to,
            start: step.number,
            end: 0,
            what: step.what ?? "",
            run: trial.run_of(step),
            is_lost: false,
            is_poll: false,
            is_shown: Boolean(step.is_shown),
        };
        arrows.push(result);
        return result;
    };
    const has_plumbing = trial.steps.some((step) => step.kind === "Sent");
    const channel = (client, server, what) => `${client}|${server}|${what}`;
    const origin = (step) => {
        let each = step;
        for (let hops = 0; hops < 12 && each; ++hops) {
            each = trial.step(each.cause);
            if (each && (each.kind === "Sent" || each.kind === "Replied")) return each;
            if (!each || each.kind === "Arrived" || each.kind === "Decided") return undefined;
        }
        return undefined;
    };
    for (const step of trial.steps) {
        if (step.kind === "Sent") {
            const request = arrow("request", step, step.actor, step.peer);
            request.is_poll = !request.run && !trial.is_by_user(trial.step(step.cause));
            requests.set(step.number, request);
            const key = channel(step.actor, step.peer, step.what);
            if (!open.has(key)) open.set(key, []);
            open.get(key).push(request);
            continue;
        }
        const source = origin(step);
        if (step.kind === "Dropped") {
            const message =
                requests.get(source?.number) ??
                answers.get(source?.number) ??
                arrow("request", step, step.actor, step.peer);
            Object.assign(message, {is_lost: true, end: step.number, is_shown: true});
            if (message.kind === "request") [message.from, message.to] = [step.actor, step.peer];
            continue;
        }
        if (step.kind === "AnsweredNobody") {
            Object.assign(arrow("answer", step, step.actor, step.peer), {
                is_lost: true,
                end: step.number,
                is_poll: !trial.run_of(step),
            });
            continue;
        }
        if (step.kind === "Refused") {
            Object.assign(arrow("refused", step, step.actor, step.peer), {
                is_lost: true,
                end: step.number,
                is_poll: !step.is_shown,
            });
            continue;
        }
        if (step.kind === "Arrived") {
            const answer = answers.get(step.cause);
            if (answer) answer.end = step.number;
            continue;
        }
        const request = requests.get(source?.number);
        const is_at_server = request && (step.actor === request.to || trial.place(step) === request.to);
        if (request && !request.end && is_at_server) {
            request.end = step.number;
            if (step.is_shown) request.is_shown = true;
            if (trial.run_of(step)) request.is_poll = false;
        }
        if (is_delivery(step)) {
            const asked = open.get(channel(step.actor, trial.place(step), step.what))?.at(-1);
            if (asked) Object.assign(asked, {is_poll: false});
        }
        if (step.kind === "Replied") {
            const answer = arrow("answer", step, step.actor, step.peer);
            const effect = trial.step(step.cause);
            answer.is_shown = Boolean(effect && is_delivery(effect) && effect.is_shown);
            if (answer.is_shown) answer.run = trial.run_of(effect);
            answer.is_poll = !answer.run && !answer.is_shown;
            answers.set(step.number, answer);
            const asked = open.get(channel(step.peer, step.actor, step.what))?.shift();
            if (asked && !asked.end) asked.answered = step.number;
        }
        if (is_claim(step) && step.delivery.from !== step.actor)
            Object.assign(arrow("claim", step, step.delivery.from, step.actor), {
                end: step.number,
                is_shown: true,
            });
        if (!has_plumbing && step.is_shown && step.actor && trial.place(step) !== step.actor) {
            // A neighbour keeps no plumbing: what a client had a server do is an arrow of one step.
            const single = is_delivery(step)
                ? arrow("answer", step, trial.place(step), step.actor)
                : arrow("request", step, step.actor, trial.place(step));
            single.end = step.number;
        }
    }
    for (const step of trial.steps) {
        // What a user is told.
        if (!trial.is_by_user(step)) continue;
        const arrival = trial.step(step.cause);
        const answer = arrival?.kind === "Arrived" ? answers.get(arrival.cause) : undefined;
        if (answer) answer.is_shown = true;
    }
    for (const request of requests.values())
        if (trial.is_by_user(trial.step(trial.step(request.start)?.cause))) request.is_shown = true;
    return arrows;
}

// ------------------------------------------------------------------ work and outages

/** Work in progress on a lane: from its start until it ends, or its worker does. */
function bars_of(trial) {
    const bars = [];
    const open = new Map();
    const key = (step) => `${step.actor}|${step.subject}|${step.execution ?? 0}`;
    for (const step of trial.steps) {
        if (step.kind === "WorkStarted") {
            const bar = {
                lane: step.actor,
                run: trial.run_of(step),
                execution: step.execution ?? 0,
                start: step.number,
                end: 0,
                outcome: "unfinished",
            };
            bars.push(bar);
            open.set(key(step), bar);
        } else if (step.kind === "WorkFinished") {
            const bar = open.get(key(step));
            if (!bar) continue;
            bar.end = step.number;
            bar.outcome = step.how?.includes("succeeded") ? "succeeded" : "failed";
            open.delete(key(step));
        } else if (step.kind === "Crashed") {
            for (const [name, bar] of open) {
                if (bar.lane !== step.actor) continue;
                bar.end = step.number;
                bar.outcome = "cut short";
                open.delete(name);
            }
        }
    }
    const last = trial.last;
    const by_run = new Map();
    for (const bar of bars) by_run.set(bar.run, [...(by_run.get(bar.run) ?? []), bar]);
    for (const bar of bars) {
        bar.overlaps = by_run
            .get(bar.run)
            .some(
                (other) =>
                    other !== bar && other.start < (bar.end || last) && bar.start < (other.end || last),
            );
    }
    return bars;
}

/** Stretches in which a node is down or paused, or cannot reach another. */
function spells_of(trial) {
    const spells = [];
    const open = new Map();
    const begin = (kind, step) => {
        const spell = {
            kind,
            lane: step.actor,
            peer: step.peer ?? "",
            start: step.number,
            end: 0,
            incarnation: step.incarnation ?? 0,
        };
        spells.push(spell);
        open.set(`${kind}|${step.actor}|${spell.peer}`, spell);
    };
    const finish = (kind, step, peer = "") => {
        const spell = open.get(`${kind}|${step.actor}|${peer}`);
        if (spell) Object.assign(spell, {end: step.number, incarnation: step.incarnation ?? 0});
        open.delete(`${kind}|${step.actor}|${peer}`);
    };
    for (const step of trial.steps) {
        if (step.kind === "Crashed") (begin("down", step), finish("paused", step));
        if (step.kind === "Restarted") finish("down", step);
        if (step.kind === "Paused") begin("paused", step);
        if (step.kind === "Resumed") finish("paused", step);
        if (step.kind === "Partitioned") begin("partition", step);
        if (step.kind === "PartitionHealed") finish("partition", step, step.peer ?? "");
    }
    return spells;
}

// ------------------------------------------------------------------ tables

const steps_between_checkpoints = 200;

/** The tables as they are after each step. */
class TableHistory {
    constructor(about, steps) {
        this.about = about;
        this.steps = steps;
        this.clocks = clocks_of(about, steps[0]?.number ?? 1);
        this.checkpoints = [apply_changes([], about.tables ?? [])];
        let tables = this.checkpoints[0];
        steps.forEach((step, index) => {
            if (step.tables) tables = apply_changes(tables, step.tables);
            if ((index + 1) % steps_between_checkpoints === 0) this.checkpoints.push(tables);
        });
        this.has_tables = this.checkpoints[0].length > 0 || steps.some((step) => step.tables);
    }

    /** After the first `count` steps. */
    after(count) {
        if (this.known_?.count === count) return this.known_.tables;
        const checkpoint = Math.floor(count / steps_between_checkpoints);
        let tables = this.checkpoints[checkpoint];
        for (let i = checkpoint * steps_between_checkpoints; i < count; ++i)
            if (this.steps[i].tables) tables = apply_changes(tables, this.steps[i].tables);
        this.known_ = {count, tables};
        return tables;
    }

    /**
     * The tables after the step at `index`, with rows as `replay --at --json` has them. The changes of
     * the last request that a server handled are marked, even if that took several steps.
     */
    compared(index) {
        const begin = index < 0 ? 0 : this.dealt_with(index);
        const before = this.after(begin);
        const after = this.after(index + 1);
        const compare = (was, is) =>
            compared_table(was, is, this.millis(is.node, begin - 1), this.millis(is.node, index));
        const of_title = (tables, title) => tables.find((table) => table.title === title);
        const result = after.map((table) => compare(of_title(before, table.title) ?? {...table, rows: []}, table));
        for (const table of before)
            if (!of_title(after, table.title)) result.push(compare(table, {...table, rows: []}));
        return result;
    }

    /** What a node's clock shows after the step at `index`: milliseconds since the trial began. */
    millis(node, index) {
        const at_us = index < 0 ? 0 : this.steps[index].at_us;
        const {ahead_us = 0, gains_ppm = 0} =
            this.clocks.findLast((clock) => clock.node === node && clock.index <= index) ?? {};
        return Math.floor((at_us + ahead_us + Math.floor((at_us * gains_ppm) / 1_000_000)) / 1000);
    }

    /** The index of the first step of the last thing that a server did up to the step at `index`. */
    dealt_with(index) {
        let begin = index;
        while (begin > 0 && !this.steps[begin].served) --begin;
        return begin;
    }
}

/** New tables; what did not change is shared with the old ones. */
function apply_changes(tables, changes) {
    const result = [...tables];
    for (const change of changes) {
        let at = result.findIndex((table) => table.title === change.title);
        if (change.kind === "drop") {
            result.splice(at, 1);
            continue;
        }
        if (change.kind === "create") {
            at = change.place ?? 0;
            const {title, node, columns = [], shows = [], not_compared = []} = change;
            result.splice(at, 0, {title, node, columns, shows, not_compared, rows: []});
        }
        if (!change.rows) continue;
        const rows = [...result[at].rows];
        for (const {kind, row = 0, cells} of change.rows) {
            if (kind === "erase") rows.splice(row, 1);
            else rows.splice(row, kind === "replace" ? 1 : 0, cells);
        }
        result[at] = {...result[at], rows};
    }
    return result;
}

/** How the nodes' clocks go, each with the index of the step from which on it goes so. */
const clocks_of = (about, first) =>
    (about.broker_clock ?? []).map((clock) => ({...clock, index: clock.from - first}));

function compared_table(before, after, earlier, now) {
    const {title, node, columns, shows, not_compared} = after;
    const age = (cell, millis) => (/^-?\d+$/.test(cell) ? length((millis - Number(cell)) * 1000) : cell);
    const texts = (cells, millis) =>
        Object.fromEntries(
            columns.map((column, i) => [column, (shows[i] === "age" ? age(cells[i], millis) : cells[i]) ?? ""]),
        );
    const keys_before = new Map(before.rows.map((row, i) => [row[0], i]));
    const keys_after = new Set(after.rows.map((row) => row[0]));
    const rows = [];
    let old = 0;
    const take_removed = (until) => {
        for (; old < until; ++old)
            if (!keys_after.has(before.rows[old][0]))
                rows.push({change: "removed", values: texts(before.rows[old], earlier)});
    };
    for (const row of after.rows) {
        const place = keys_before.get(row[0]);
        if (place === undefined) {
            rows.push({change: "added", values: texts(row, now)});
            continue;
        }
        take_removed(Math.max(old, place));
        const was = before.rows[place];
        const differ =
            was === row
                ? []
                : columns
                      .map((column, i) => [column, i])
                      .filter(([column, i]) => !not_compared.includes(column) && was[i] !== row[i]);
        rows.push(
            differ.length === 0
                ? {change: "same", values: texts(row, now)}
                : {
                      change: "changed",
                      values: texts(row, now),
                      was: Object.fromEntries(differ.map(([column]) => [column, texts(was, earlier)[column]])),
                  },
        );
    }
    take_removed(before.rows.length);
    return {title, node, columns, shows, rows};
}

// ------------------------------------------------------------------ the ledger

const count_of = (run, name) => run.counts?.[name] ?? 0;

// Which steps a total is about: of certain kinds, or all that befell certain runs or entries.
const of_steps = (chosen) => () => chosen;
const of_kind = (...kinds) => of_steps((step) => kinds.includes(step.kind));
const of_runs = (chosen) => (trial) => {
    const runs = new Set((trial.about.runs ?? []).filter(chosen).map((run) => run.run));
    return (step) => runs.has(trial.run_of(step)) && Boolean(step.is_shown);
};
const of_meaning = (meaning) => of_steps((step) => step.meaning === meaning);
const of_users = (trial) => (step) => trial.is_by_user(step);
const of_told = (trial) => {
    const is_told = of_runs((run) => run.told)(trial);
    return (step) => is_told(step) && trial.is_by_user(step) && trial.step(step.cause)?.kind === "Arrived";
};
/** The first thing that a database did for each message that was accepted. */
const of_accepted = (trial) => {
    const is_accepted = of_runs((run) => run.accepted)(trial);
    const first = new Map();
    for (const step of trial.steps)
        if (is_accepted(step) && trial.roles.get(step.node) === "database" && !step.mark)
            if (!first.has(trial.run_of(step))) first.set(trial.run_of(step), step);
    return (step) => first.get(trial.run_of(step)) === step;
};
const of_absorbed = (by_worker) => (trial) => (step) =>
    step.mark === "absorbed" &&
    trial.roles.get(step.node) === "database" &&
    (trial.roles.get(step.actor) === "worker") === by_worker;
/** A table that shows the age of messages lists those that wait to be settled. */
const of_pending = (trial) => {
    const waiting = new Set(
        trial.timeline
            .after(trial.steps.length)
            .filter(({shows}) => shows.includes("age"))
            .flatMap(({rows, shows}) => rows.flatMap((row) => row.filter((_, i) => shows[i] === "message"))),
    );
    return (step) => is_delivery(step) && (waiting.has(step.delivery?.entry) || waiting.has(step.about));
};

/** The totals in order of reading: what each counts, and the steps it is about. */
const ledger = [
    ["attempted", "submissions, retries included", of_users],
    ["accepted", "messages that the system accepted", of_accepted],
    ["told", "messages that were confirmed to a user", of_told],
    ["published", "messages added to the broker", of_meaning("published")],
    ["delivered", "deliveries, claims included", of_meaning("delivered")],
    ["claimed", "messages taken over from another consumer", of_steps(is_claim)],
    ["executions", "times that work was started", of_kind("WorkStarted")],
    [
        "failures",
        "times that work failed",
        of_steps((step) => step.kind === "WorkFinished" && !/succeeded/.test(step.how)),
    ],
    ["effects", "replies that were stored", of_steps((step) => step.mark === "stored")],
    ["absorbed", "replies that the unique key rejected", of_absorbed(true)],
    ["refused", "submissions that the idempotency key rejected", of_absorbed(false)],
    ["acknowledged", "messages that a consumer settled", of_meaning("settled")],
    [
        "recovered",
        "messages that were redelivered and got one reply",
        of_runs(
            (run) =>
                (count_of(run, "deliveries") > 1 || count_of(run, "claims") > 0) &&
                count_of(run, "replies") === 1,
        ),
    ],
    ["forgotten", "messages that a server lost data of", of_runs((run) => run.forgotten)],
    [
        "lost",
        "messages with neither a reply nor a recorded failure",
        of_runs(
            (run) => (run.accepted || run.told) && count_of(run, "replies") === 0 && run.status !== "failed",
        ),
        "bad",
    ],
    [
        "duplicated",
        "extra replies to a message",
        of_runs((run) => count_of(run, "replies") > 1),
        "bad",
    ],
    [
        "unexpected",
        "effects of messages that were never accepted",
        of_runs((run) => !run.accepted && count_of(run, "effects") > 0),
        "bad",
    ],
    ["dead_lettered", "dead-lettered messages", of_meaning("dead_lettered")],
    ["pending", "messages still pending at the end", of_pending],
    [
        "unread",
        "messages that were never delivered",
        of_runs((run) => count_of(run, "publications") > 0 && count_of(run, "deliveries") === 0),
    ],
];

/** Whether a step belongs to a total of the ledger. */
const ledger_filter = (trial, name) => ledger.find(([each]) => each === name)?.[2](trial);

// ------------------------------------------------------------------ one message

/** The hops of a message from its submission to its end: who had it, for how long, how it went on. */
function hops_of(trial, run) {
    const hops = [];
    let owner = null;
    const hop = (step, text, sign = "", note = "") => hops.push({step: step.number, text, sign, note});
    for (const step of trial.steps) {
        const is_about = trial.run_of(step) === run;
        if (step.kind === "Crashed" && owner === step.actor) hop(step, `${step.actor} crashes`, "crash");
        else if (step.kind === "Paused" && owner === step.actor) hop(step, `${step.actor} pauses`, "pause");
        if (!is_about) continue;
        const {delivery, meaning} = step;
        const what = step.what ?? step.kind;
        if (is_delivery(step)) {
            owner = delivery?.consumer ?? step.actor;
            const to = (owner ?? what) + (delivery?.count ? ` (${delivery.count})` : "");
            const idle = delivery?.idle_ms ? `idle ${length(delivery.idle_ms * 1000)} with` : "from";
            if (is_claim(step)) hop(step, `claim by ${to}`, "claim", `${idle} ${delivery.from}`);
            else hop(step, to);
        } else if (meaning === "dead_lettered") {
            hop(step, "dead letter", "set_aside");
        } else if (meaning) {
            hop(step, what, meaning === "dropped" ? "forgot" : "");
            if (meaning !== "published") owner = null;
        } else if (step.kind === "WorkStarted") {
            hop(step, `work ${step.execution ?? ""}`);
        } else if (step.kind === "WorkFinished" && !/succeeded/.test(step.how)) {
            hop(step, "work fails", "lost");
        } else if (step.kind === "Dropped") {
            hop(step, step.fault ? what : `${what} lost`, "lost");
        } else if (["stored", "absorbed", "forgot"].includes(step.mark)) {
            hop(step, what, step.mark);
        } else if (trial.is_by_user(step) && !step.mark) {
            hop(step, what, "", step.actor);
        }
        if (trial.breaches.has(step.number) && hops.at(-1)?.step === step.number) hops.at(-1).sign = "broken";
    }
    return hops;
}

/** The first steps at which two trials differ, in the rows that are drawn of each. */
function first_difference(rows, number) {
    const found = rows.find((step) => step.number >= number);
    return found?.number ?? 0;
}
