// The functions that the simulator calls. It passes all arguments as text.

/** @type {Record<string, any>} */
const api = {...declarations, ...calls};
Object.assign(globalThis, api);

/** @param {any} error */
const lineOf = (error) => Number(error?.line ?? /<script>:(\d+)/.exec(error?.stack)?.[1] ?? 0);
/** @param {any} error */
const isFailedCall = (error) => ["refused", "no_answer", "error"].includes(error?.kind);
/** @param {any} error */
const errorText = (error) => (error instanceof Error ? String(error) : `${describe(error)} was thrown`);

/** @type {Map<string, object>} The promises compare messages by identity. */
const knownMessages = new Map();

/** @param {string} name The message's number and its key's number, as in "3/1". */
function messageOf(name) {
    if (!knownMessages.has(name)) {
        const [number, key] = name.split("/").map(Number);
        const payload = payloadOf(number);
        const line = declared.find(({what}) => what === "messages")?.line;
        if (!isPlain(payload)) refuse(`messages returned ${describe(payload)}; return an object: n => ({amount: n})`, line);
        for (const own of ["id", "key", "ack", "nack", "extend", "attempt"])
            if (own in payload) refuse(`messages returned the field ${own}, which every message has; rename it`, line);
        knownMessages.set(name, {id: `message-${number}`, key: `key-${key}`, ...payload});
    }
    return knownMessages.get(name);
}

/**
 * A state whose parts are read when a promise first asks for them.
 * @param {string} parts Their names.
 */
function stateOf(parts) {
    const state = {};
    for (const part of parts.split(" ")) {
        const get = () => {
            const found = ask(verbs.state, 0, part);
            const value = part === "accepted" || part === "abandoned" ? found.map(messageOf) : found;
            const read = value.command === "TABLE" ? value.rows : value;
            return Object.defineProperty(state, part, {value: read})[part];
        };
        Object.defineProperty(state, part, {get, enumerable: true, configurable: true});
    }
    return strict(state, "part of the state");
}

/**
 * Returns what a promise's function has found, or nothing if the promise holds.
 * @param {string} index
 * @param {unknown[]} given
 */
function check(index, ...given) {
    let found;
    try {
        found = bodies[index](...given);
    } catch (error) {
        return `could not be checked: ${errorText(error)}, in line ${lineOf(error)}`;
    }
    if (!found || typeof found === "string") return found;
    const wanted = "return a phrase if it is broken, and nothing if it holds";
    const returned = found instanceof Promise ? "is async" : `returned ${describe(found)}`;
    return refuse(`the promise ${returned}; ${wanted}`, declared[index].line);
}

/**
 * @param {string} run
 * @param {Function} handler
 * @param {unknown} argument
 */
function runHandler(run, handler, argument) {
    try {
        host.watch(run, Promise.resolve(handler(argument)));
    } catch (error) {
        failed(run, error);
    }
}

/**
 * @param {string} run
 * @param {any} error What the handler has thrown.
 */
function failed(run, error) {
    if (isFailedCall(error)) ask(verbs.finish, 0, run, error.code || "failed");
    else ask(verbs.crash, 0, errorText(error), lineOf(error));
}

// QuickJS frees the shape of an object with its last instance, and would build these again for every call.
const shapes = [
    [{}, {command: 0}, {command: 0, rowCount: 0}, {command: 0, rowCount: 0, rows: 0}, {value: 0}, {value: 0, done: 0}],
    [[].values(), Promise.resolve(), Object.create(null), Object.create(Function.prototype), Object.create(Array.prototype)],
    Object.create(Function.prototype, {length: {configurable: true}}),
];

let endState;

const entries = {
    loaded,
    declarations: () => JSON.stringify(declared),
    /** What a global variable holds, such as "db.query", even if the script has given it another name. */
    apiName: (/** @type {unknown} */ value) =>
        Object.keys(api).find((name) => api[name] === value) ??
        ["db", "redis"].flatMap((root) => Object.getOwnPropertyNames(api[root]).filter((key) => api[root][key] === value).map((key) => `${root}.${key}`))[0] ??
        "",
    undefinedName: (/** @type {string} */ name) =>
        `found ${name}, which is not defined${advice(name, Object.getOwnPropertyNames(globalThis))}`,
    unknownMember(/** @type {string} */ callee) {
        const [root, member] = callee.split(".");
        if (!member || root === "cfg" || Object.hasOwn(api[root], member) || typeof api[root] === "function") return "";
        if (root === "redis") return redisCommands.includes(member) ? "" : unknownCommand(member);
        return `found ${callee}, which does not exist${advice(member, Object.keys(api[root]))}`;
    },
    lineOf,
    mistake: errorText,
    /**
     * @param {string} kind
     * @param {string} message
     * @param {string} code
     * @param {string} constraint
     * @param {number} line
     */
    failure(kind, message, code, constraint, line) {
        const error = Object.assign(new Error(message), {kind}, code && {code}, constraint && {constraint});
        return Object.defineProperty(error, "line", {value: line});
    },
    unhandled(/** @type {unknown} */ error) {
        ask(verbs.crash, 0, `${errorText(error)}, and nothing awaits or catches that`, lineOf(error));
    },
    failed,
    shapes,
    atomic: runAtomic,
    sqlParameter,

    /** @type {(run: string, index: string, name: string) => void} */
    round(run, index, name) {
        runHandler(run, bodies[index], name);
    },
    /** @type {(run: string, index: string, fields: string, queue: string) => void} */
    request(run, index, fields, queue) {
        runHandler(run, bodies[index] ?? ((/** @type {object} */ m) => queue && calls.publish(queue, m)), JSON.parse(fields));
    },
    /** @type {(run: string, index: string, fields: string, attempt: string) => void} */
    deliver(run, index, fields, attempt) {
        const body = () => bodies[index](new Delivery(run, Number(attempt), Object.assign({}, ...JSON.parse(fields))));
        runHandler(run, body, undefined);
    },

    message: (/** @type {string} */ name) => json(messageOf(name)),
    /** @type {(index: string, request: string) => string} Starts with "!" if the service answers with an error. */
    serve(index, request) {
        const {name, line} = declared[index];
        try {
            const reply = bodies[index](JSON.parse(request), serviceStates[name]);
            if (reply instanceof Promise) refuse("found an async service; each call is atomic, so it cannot wait", line);
            return json(reply ?? null);
        } catch (error) {
            if (error instanceof TypeError) refuse(errorText(error), lineOf(error));
            return `!${error?.message ?? error}`;
        }
    },
    serviceState: (/** @type {string} */ name) =>
        JSON.stringify(serviceStates[name], (_, each) => {
            if (each instanceof Map || each instanceof Set)
                refuse(`the state of ${name} holds a Map or a Set, which no promise can read; use an object or an array`);
            return each;
        }),
    always: (/** @type {string} */ index, /** @type {string} */ parts) => check(index, stateOf(parts)),
    /** @type {(index: string, parts: string, message: string, isFirst: string) => unknown} */
    each(index, parts, message, isFirst) {
        if (isFirst) endState = stateOf(parts);
        return check(index, messageOf(message), endState);
    },
    readSettings: () => ` ${Object.keys(readSettings).join(" ")} `,
};
