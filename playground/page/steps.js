// The steps of a pipeline as JSON values, and what the editor offers for them. Only the simulator checks them.

/** @typedef {string | Record<string, any>} Step */

const noArgument = ["begin", "commit", "rollback", "nack", "reply"];
const branchNames = ["if_exists", "if_missing", "else", "on_error", "on_no_answer"];
const verbs = [
    ...noArgument,
    ...["work", "read", "insert", "update", "write", "delete", "join", "mark", "unmark", "call", "publish", "ack", "pause"],
];

/** @type {(value: any) => boolean} */
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

/** @type {(value: any) => string[]} */
const namesIn = (value) => (isObject(value) ? Object.keys(value) : []);

/** @type {(value: any) => string} */
const valueText = (value) => (typeof value === "string" ? value : JSON.stringify(value));

/**
 * Returns "insert orders" as {insert: "orders"}.
 * @param {Step} step
 * @returns {Record<string, any>}
 */
function asObject(step) {
    if (isObject(step)) return /** @type {Record<string, any>} */ (step);
    const [verb, ...rest] = valueText(step).trim().split(/ +/);
    return {[verb]: rest.length === 0 ? true : rest.join(" ")};
}

/** @type {(step: Record<string, any>) => string} */
const verbOf = (step) => Object.keys(step).find((key) => verbs.includes(key)) ?? Object.keys(step)[0] ?? "";

/** @param {Record<string, any>} step */
function stepWords(step) {
    const verb = verbOf(step);
    const argument = step[verb];
    if (argument?.from && argument.to) return `${verb} ${argument.from} to ${argument.to}`;
    return argument === true ? verb : `${verb} ${valueText(argument)}`;
}

/**
 * Returns the step as text if it has no options, as people write it.
 * @param {Record<string, any>} step
 * @returns {Step}
 */
function shortest(step) {
    const values = Object.values(step);
    return values.length === 1 && (values[0] === true || typeof values[0] === "string") ? stepWords(step) : step;
}

/** @type {(system: any, table: string) => boolean} */
const isKeyed = (system, table) => (system.tables?.[table]?.kind ?? system.tables?.[table]) === "keyed";

/**
 * The steps that the menu of a handler offers.
 * @param {any} system
 * @param {any} handler
 * @returns {Step[]}
 */
function offeredSteps(system, handler) {
    const answers = handler.on === "request" ? ["reply"] : typeof handler.on === "string" ? ["ack", "nack"] : [];
    const statements = namesIn(system.tables).flatMap((table) =>
        isKeyed(system, table)
            ? [`read ${table}`, `update ${table}`, `write ${table}`]
            : [`insert ${table}`, `read ${table}`, {update: table, to: "done"}, `delete ${table}`],
    );
    return [
        ...answers,
        "work 100ms",
        "begin",
        "commit",
        "rollback",
        ...statements,
        "insert processed_messages",
        ...namesIn(system.services).map((service) => `call ${service}`),
        ...namesIn(system.queues).map((queue) => `publish ${queue}`),
        "mark seen",
        "unmark seen",
        "pause 2s",
    ];
}

/**
 * The options that the form of a step offers, each with its choices or with an example, and its branches.
 * @param {any} system
 * @param {Record<string, any>} step
 * @returns {{options: Record<string, string[] | string>, branches: string[]}}
 */
function offeredOptions(system, step) {
    const verb = verbOf(step);
    const conditions = ["newer", "at least 1", "below 1", ...(verb === "write" ? ["unchanged"] : [])];
    const change = {add: "10", to: "a status", from: "a status", if: conditions};
    /** @type {Record<string, [Record<string, string[] | string>, string[]]>} */
    const offers = isKeyed(system, step[verb])
        ? {
              read: [{lock: ["true", "false"], if: conditions, where: "a status"}, ["else"]],
              update: [change, ["else"]],
              write: [change, ["else"]],
          }
        : {
              read: [{lock: ["true", "false"], where: "a status"}, ["if_exists", "if_missing"]],
              insert: [{status: "new"}, ["if_exists"]],
              update: [{to: "a status", from: "a status"}, ["if_missing"]],
              delete: [{where: "a status"}, ["if_missing"]],
              join: [{where: "a status", of: ["children", "rows"]}, ["else"]],
              mark: [{key: ["message", "session"], expires: "24h"}, ["if_exists"]],
              unmark: [{if: ["any", "mine"]}, []],
              call: [{key: ["none", "message", "fresh"], timeout: "30s", tries: "1"}, []],
              publish: [{after: "0s", tries: "1"}, []],
          };
    const [options, branches] = Object.hasOwn(offers, verb) ? offers[verb] : [{}, []];
    const canFail = !["ack", "nack", "reply", "pause", "rollback"].includes(verb);
    return {options, branches: canFail ? [...branches, "on_error"] : branches};
}

/**
 * Reads a field of a form: 10 and true are JSON, and 200ms is text.
 * @param {string} text
 */
function typedValue(text) {
    try {
        return JSON.parse(text);
    } catch {
        return text;
    }
}
