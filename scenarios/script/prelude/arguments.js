// The prelude defines what a script can use. interpreter.cpp joins its files into the body of one function, which gets
// `host`, `verbs` and `values`, and returns `entries`. This file checks the arguments that a script passes.

/// <reference path="host.d.ts" />

const {send, ask} = host;

/**
 * Ends the command with one line about the script. Without `line`, that is about the line which is running.
 * @param {string} message
 * @param {number} [line]
 * @returns {never}
 */
function refuse(message, line) {
    throw ask(verbs.refuse, 0, message, line);
}

/** @param {unknown} value */
function describe(value) {
    if (value instanceof Promise) return "a Promise, which needs an await";
    if (typeof value === "function") return "a function";
    if (typeof value === "object" && value !== null) return Array.isArray(value) ? "an array" : "an object";
    return typeof value === "string" ? JSON.stringify(value.slice(0, 60)) : String(value);
}

/**
 * @param {string} word
 * @param {string[]} known
 */
function advice(word, known) {
    const nearest = host.nearest(word, ...known);
    if (nearest) return `; did you mean ${nearest}?`;
    return known.length > 12 ? "" : `; allowed are: ${known.join(", ") || "none"}`;
}

const isPlain = (/** @type {unknown} */ value) => value instanceof Object && value.constructor === Object;

/**
 * @template T
 * @param {T} value
 * @param {string} type As `typeof` has it.
 * @param {string} what
 */
function expect(value, type, what) {
    if (type === "object" ? isPlain(value) : typeof value === type) return value;
    return refuse(`found ${describe(value)} for ${what}; allowed is ${type === "object" ? "an" : "a"} ${type}`);
}

/**
 * @param {Record<string, any>} given
 * @param {string[]} known
 * @param {string} call
 */
function options(given, known, call) {
    for (const key in expect(given, "object", `the options of ${call}`))
        if (!known.includes(key)) refuse(`found the option ${key}, which ${call} does not have${advice(key, known)}`);
    return given;
}

/**
 * Takes milliseconds, or a duration such as "30s".
 * @param {unknown} time
 * @param {string} what
 */
function microseconds(time, what) {
    const amount = typeof time === "string" ? host.duration(time) : time;
    if (typeof amount === "number" && amount >= 0 && amount <= 30 * 86_400_000) return Math.round(amount * 1000);
    return refuse(`found ${describe(time)} for ${what}; allowed are 0 ms to 30 days, as a number or as in "30s"`);
}

/**
 * A forgotten `await` must not turn into an empty object. interpreter.cpp finds one that has become text.
 * @template T
 * @param {T} value
 */
function awaited(value) {
    if (value instanceof Promise) refuse("found a Promise among the arguments; an await is missing");
    return value;
}

/** @param {unknown} value */
const json = (value) => JSON.stringify(value, (_, each) => awaited(each));

/**
 * An object that refuses to read a property which it lacks, so that a misspelt name is not just `undefined`.
 * @template {object} T
 * @param {T} object
 * @param {string} what
 */
function strict(object, what) {
    // Only a property that the object lacks reaches its prototype, so the others stay fast.
    const missing = new Proxy({}, {
        get(base, key) {
            if (typeof key !== "string" || key in base || key === "then" || key === "toJSON") return base[key];
            return refuse(`found ${key}, which is no ${what}${advice(key, Object.keys(object))}`);
        },
    });
    return Object.setPrototypeOf(object, missing);
}
