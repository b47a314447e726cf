// What the top level of a script declares. read_design.cpp reads and checks the list.

/** @type {{what: string, name: string, line: number, value: unknown}[]} */
const declared = [];
/** @type {Function[]} The function of each declaration that has one, at the same index. */
const bodies = [];
let isLoaded = false;

const durationKeys = /^(timeout|retry_delay|\w+_timeout|metadata_age|max_block|time|from|to|key_lifetime|pause|span|lasts)$/;

/**
 * Gives times the form that a story has for them.
 * @param {any} value
 * @returns {unknown}
 */
function withUnits(value, key = "") {
    if (typeof value === "number" && durationKeys.test(key)) return `${microseconds(value, key)}us`;
    if (!isPlain(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withUnits(each, name)]));
}

/**
 * @param {string} what
 * @param {string} name
 * @param {unknown} value
 * @param {Function} [body]
 */
function declare(what, name, value, body) {
    if (isLoaded) refuse(`found ${what} inside a function that runs later; declare it at the top level`);
    bodies[declared.length] = body;
    declared.push({what, name: expect(name, "string", `the name in ${what}`), line: host.line(), value});
}

/**
 * Declares a handler. Its options may be left out.
 * @param {string} what
 * @param {string} name
 * @param {string[]} known
 * @param {any[]} rest
 */
function declareHandler(what, name, known, rest) {
    const body = expect(rest.at(-1), "function", `the last argument of ${what}`);
    declare(what, name, withUnits(options(rest.length > 1 ? rest[0] : {}, known, what)), body);
}

const cfg = strict({}, "setting");
/** @type {Record<string, boolean>} Whether each setting was read since the top level ran. */
const readSettings = {};
/** @type {(number: number) => object} */
let payloadOf = () => ({});
/** @type {Record<string, object>} */
const serviceStates = {};

function loaded() {
    isLoaded = true;
    for (const name in readSettings) delete readSettings[name];
}

/** @param {string} kind */
const countingPromise = (kind) => (/** @type {string} */ effect) => declare(`promise.${kind}`, effect, {});
/** @param {string} kind */
const promiseInCode = (kind) => (/** @type {string} */ name, /** @type {Function} */ check) => {
    if (!host.returnsValue(expect(check, "function", `the second argument of promise.${kind}`)))
        refuse("found a promise whose function never returns a value, so it cannot break; return a phrase if it is broken");
    declare(`promise.${kind}`, name, {}, check);
};
/** @param {string} what */
const section = (what) => (/** @type {object} */ keys) => declare(what, "", withUnits(expect(keys, "object", what)));

const declarations = {
    settings(/** @type {Record<string, any>} */ defaults) {
        for (const [name, usual] of Object.entries(expect(defaults, "object", "settings"))) {
            declare("setting", name, usual ?? null);
            const own = Array.isArray(usual) ? usual[0] : typeof usual === "string" ? host.duration(usual) : usual;
            const value = Object.hasOwn(values, name) ? values[name] : own;
            const get = () => {
                readSettings[name] = true;
                return value;
            };
            Object.defineProperty(cfg, name, {get, enumerable: true, configurable: true});
        }
    },
    cfg,
    schema: (/** @type {string} */ sql) => declare("schema", "", expect(sql, "string", "schema")),
    messages(/** @type {(number: number) => object} */ payload) {
        declare("messages", "", {});
        payloadOf = expect(payload, "function", "messages");
    },
    broker: (/** @type {any} */ kind, keys = {}) =>
        section("broker")(isPlain(kind) ? kind : {kind, ...expect(keys, "object", "the options of broker")}),
    queues: section("queues"),
    database: section("database"),
    workload: section("workload"),
    service(/** @type {string} */ name, /** @type {any[]} */ ...rest) {
        const body = typeof rest.at(-1) === "function" ? rest.pop() : undefined;
        const {state = {}, ...keys} = expect(rest[0] ?? {}, "object", "the options of service");
        serviceStates[name] = expect(state, "object", "the state of a service");
        declare(body ? "service" : "plain service", name, withUnits(keys), body);
    },
    onRequest: (/** @type {any[]} */ ...rest) => declareHandler("onRequest", "api", ["count"], rest),
    consume: (/** @type {string} */ queue, /** @type {any[]} */ ...rest) =>
        declareHandler("consume", queue, ["count", "batch", "group"], rest),
    loop: (/** @type {string} */ name, /** @type {any[]} */ ...rest) =>
        declareHandler("loop", name, ["count", "pause"], rest),
    promise: {
        atMostOnce: countingPromise("atMostOnce"),
        noneLost: countingPromise("noneLost"),
        exactlyOnce: countingPromise("exactlyOnce"),
        inOrder: countingPromise("inOrder"),
        each: promiseInCode("each"),
        always: promiseInCode("always"),
    },
};
