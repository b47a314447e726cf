// The calls that a handler can make, apart from those of Redis.

/**
 * Converts a parameter that is an object, as node-postgres does.
 * @param {object} value
 */
function sqlParameter(value) {
    if (Array.isArray(value))
        refuse("found an array as a parameter, but the SQL model has no arrays and no ANY; write IN ($1, $2), or pass JSON.stringify(array) for a jsonb column");
    return value instanceof Date ? value.toISOString() : json(value);
}

/**
 * @param {number} site
 * @param {number | null} client Null for the pool.
 * @param {string | {text: string, values?: any[]}} statement
 * @param {any[]} [values]
 */
function query(site, client, statement, values) {
    if (typeof statement !== "string")
        return query(site, client, expect(statement?.text, "string", "the SQL of a query"), statement.values ?? values);
    if (values === undefined) return send(verbs.query, site, client, statement);
    if (!Array.isArray(values)) refuse(`found ${describe(values)} for the parameters of a query; allowed is an array`);
    return send(verbs.query, site, client, statement, values);
}

let lastClient = 0;

const db = {
    query: (/** @type {string} */ sql, /** @type {any[]} */ values) => query(0, null, sql, values),
    async transaction(/** @type {Function} */ body) {
        const site = host.site();
        expect(body, "function", "db.transaction");
        await query(site, null, "BEGIN");
        let result;
        try {
            result = await body(db);
        } catch (error) {
            await query(site, null, "ROLLBACK").catch(() => {});
            throw error;
        }
        await query(site, null, "COMMIT");
        return result;
    },
    async connect() {
        const id = ++lastClient;
        ask(verbs.visit, 0);
        return {
            query: (/** @type {string} */ sql, /** @type {any[]} */ values) => query(0, id, sql, values),
            release: () => ask(verbs.release, 0, id),
        };
    },
};

/** @param {any} message A message, or its id. */
const idOf = (message) => awaited(message?.id ?? message);

/** @type {Set<number>} */
const liveTimers = new Set();
let lastTimer = 0;

/**
 * @param {boolean} repeats
 * @returns {(callback: Function, time?: number, ...given: unknown[]) => object}
 */
const timerFunction = (repeats) => (callback, time = 0, ...given) => {
    expect(callback, "function", "the callback of a timer");
    const id = ++lastTimer;
    // Node.js takes a negative delay as the shortest one.
    const delay = microseconds(time < 0 ? 0 : time, "the delay of a timer");
    liveTimers.add(id);
    (async () => {
        while (liveTimers.has(id)) {
            await send(verbs.timer, 0, id, delay);
            if (repeats ? liveTimers.has(id) : liveTimers.delete(id)) callback(...given);
        }
    })();
    const timer = {id, ref: () => timer, unref: () => timer};
    return timer;
};

/** @param {{id: number} | undefined} timer */
function clearTimer(timer) {
    if (liveTimers.delete(timer?.id)) ask(verbs.cancel, 0, timer.id);
}

const random = () => ask(verbs.random, 0);
Math.random = random;
const silent = () => {};

const calls = {
    db,
    redis,
    publish(/** @type {string} */ queue, /** @type {object} */ body = {}, given = {}) {
        const {key, after, id} = options(given, ["key", "after", "id"], "publish");
        expect(queue, "string", "the queue");
        if (!(body instanceof Delivery)) expect(body, "object", "the body of a message");
        const delay = after === undefined ? after : microseconds(after, "after");
        return send(verbs.publish, 0, queue, json(body), awaited(key), delay, awaited(id));
    },
    http(/** @type {string} */ service, /** @type {unknown} */ body = {}, given = {}) {
        const {key, timeout = 30_000} = options(given, ["key", "timeout"], "http");
        if (typeof awaited(key) === "object" && key !== null) expect(key, "string", "the idempotency key");
        expect(service, "string", "the service");
        return send(verbs.http, 0, service, json(body), key, microseconds(timeout, "timeout"));
    },
    work: (/** @type {unknown} */ id, /** @type {number} */ time) =>
        send(verbs.work, 0, idOf(id), microseconds(time, "the time of work(id, time)")),
    sleep: (/** @type {number} */ time) => send(verbs.sleep, 0, microseconds(time < 0 ? 0 : time, "sleep")),
    now: () => ask(verbs.now, 0),
    uuid: () => ask(verbs.uuid, 0),
    random,
    about: (/** @type {unknown} */ id) => ask(verbs.about, 0, idOf(id)),
    note: (/** @type {unknown} */ id, /** @type {string} */ what) =>
        ask(verbs.note, 0, idOf(id), expect(what, "string", "the second argument of note(id, what)")),
    setTimeout: timerFunction(false),
    setInterval: timerFunction(true),
    clearTimeout: clearTimer,
    clearInterval: clearTimer,
    console: {log: silent, info: silent, warn: silent, error: silent, debug: silent},
};

/** A message that `consume` has received. Only its fields are part of its JSON. */
class Delivery {
    #run;
    #attempt;

    /**
     * @param {string} run
     * @param {number} attempt
     * @param {Record<string, unknown>} fields
     */
    constructor(run, attempt, fields) {
        this.#run = run;
        this.#attempt = attempt;
        Object.defineProperties(this, Object.getOwnPropertyDescriptors(fields));
    }

    get attempt() {
        return this.#attempt;
    }

    get ack() {
        return () => send(verbs.ack, 0, this.#run);
    }

    get nack() {
        return () => send(verbs.nack, 0, this.#run);
    }

    get extend() {
        return () => send(verbs.extend, 0, this.#run);
    }
}
