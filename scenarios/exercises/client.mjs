// A small Redis client and the outside world. Do not edit it: the grader uses its own copy.
import {Buffer} from "node:buffer";
import {appendFileSync} from "node:fs";
import {request} from "node:http";
import {connect} from "node:net";
import process from "node:process";

/** Redis answered with an error. */
export class RedisError extends Error {}

/** The work or the call failed. It may have taken effect all the same. */
export class WorkError extends Error {}

/**
 * Parses one reply.
 * @param {any} data The bytes that have arrived, as a Buffer.
 * @param {number} start
 * @returns {{value: any, end: number} | null} Null if the reply is not complete yet.
 */
function parse(data, start) {
    const lineEnd = data.indexOf("\r\n", start);
    if (lineEnd < 0) return null;
    const kind = data.toString("utf8", start, start + 1);
    const rest = data.toString("utf8", start + 1, lineEnd);
    const number = Number(rest);
    let end = lineEnd + 2;
    if (kind === "-") return {value: new RedisError(rest), end};
    if (kind === "+") return {value: rest, end};
    if (kind === ":") return {value: number, end};
    if (number < 0) return {value: null, end};
    if (kind === "$") {
        if (data.length < end + number + 2) return null;
        return {value: data.toString("utf8", end, end + number), end: end + number + 2};
    }
    const items = [];
    while (items.length < number) {
        const item = parse(data, end);
        if (!item) return null;
        items.push(item.value);
        end = item.end;
    }
    return {value: items, end};
}

/**
 * Returns a function that sends a command: await redis("XACK", "runs", "workers", "1-0").
 * @returns {(...words: (string | number)[]) => Promise<any>}
 */
export function connectToRedis() {
    const socket = connect(Number(process.env.REDIS_PORT), process.env.REDIS_HOST).setNoDelay();
    const waiting = [];
    let data = Buffer.alloc(0);
    socket.on("data", (chunk) => {
        data = Buffer.concat([data, chunk]);
        for (let reply = parse(data, 0); reply; reply = parse(data, 0)) {
            data = data.subarray(reply.end);
            const {resolve, reject} = waiting.shift();
            (reply.value instanceof RedisError ? reject : resolve)(reply.value);
        }
    });
    socket.on("close", () => {
        throw new Error("Redis closed the connection");
    });
    return (...words) =>
        new Promise((resolve, reject) => {
            waiting.push({resolve, reject});
            const parts = words.map((word) => `$${Buffer.byteLength(String(word))}\r\n${word}\r\n`);
            socket.write(`*${words.length}\r\n${parts.join("")}`);
        });
}

/**
 * Turns the fields of a stream entry, ["run", "r-1"], into {run: "r-1"}.
 * @param {string[]} words
 * @returns {Record<string, string>}
 */
export function fieldsOf(words) {
    return Object.fromEntries(words.flatMap((word, index) => (index % 2 ? [] : [[word, words[index + 1]]])));
}

/**
 * Computes the reply to a message. Throws WorkError if the message is poison.
 * @param {string} run
 * @param {string} text
 * @returns {Promise<string>}
 */
export async function work(run, text) {
    const fails = text === "poison";
    const log = process.env.REDELIVER_WORK_LOG;
    if (log) appendFileSync(log, `${process.pid} ${run} ${fails ? "failed" : "done"}\n`);
    if (fails) throw new WorkError(`cannot answer ${run}`);
    return text.toUpperCase();
}

/**
 * Calls the outside service, which ignores a repeated idempotency key. Throws WorkError.
 * @param {string} path
 * @param {Record<string, string>} body
 * @param {string} [idempotencyKey]
 * @returns {Promise<void>}
 */
export function post(path, body, idempotencyKey) {
    const headers = {"Content-Type": "application/json"};
    if (idempotencyKey !== undefined) headers["Idempotency-Key"] = idempotencyKey;
    const url = new URL(path, process.env.REDELIVER_SERVICE_URL);
    return new Promise((resolve, reject) => {
        request(url, {method: "POST", headers, agent: false}, (response) => {
            response.resume();
            if (response.statusCode === 200) resolve();
            else reject(new WorkError(`POST ${path}: ${response.statusCode}`));
        })
            .on("error", (error) => reject(new WorkError(`POST ${path}: ${error.message}`)))
            .end(JSON.stringify(body));
    });
}
