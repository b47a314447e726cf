// Logs the call stack behind each write to a TCP socket in Node.js. `stack_log.h` describes the format.
import {createHook, executionAsyncResource} from "node:async_hooks";
import {appendFileSync, openSync, readSync} from "node:fs";
import {Socket} from "node:net";
import process from "node:process";
import {fileURLToPath} from "node:url";

const log = process.env.REDELIVER_STACK_LOG ?? "";
const logFile = openSync(log, "r");
/** @type {WeakMap<object, {frames: string[], until: number}>} */
const origins = new WeakMap();
// Other callbacks, such as that of a socket, also run the requests that others have queued.
const continuations = new Set(["PROMISE", "TickObject", "Microtask", "Immediate"]);
const connections = new Set(["TCPWRAP", "TCPCONNECTWRAP", "GETADDRINFOREQWRAP", "TLSWRAP", "HTTPCLIENTREQUEST"]);

function isOn() {
    const first = new Uint8Array(1);
    readSync(logFile, first, 0, 1, 0);
    return String.fromCharCode(first[0]) === "1";
}

function stack() {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = 100;
    const text = String(new Error("").stack);
    Error.stackTraceLimit = limit;
    return [...text.matchAll(/(?:\(|at (?:async )?)((?:file:|\/).*):(\d+):\d+\)?$/gm)].map(
        ([, file, line]) => `${file.startsWith("file:") ? fileURLToPath(file) : file}:${line}`,
    );
}

/** @param {string[]} frames */
const hasOwnCode = (frames) => frames.some((frame) => !frame.includes("/node_modules/"));

/** The stack, or else that from which the running callback was scheduled. */
function origin() {
    const frames = stack();
    const inherited = origins.get(executionAsyncResource());
    return hasOwnCode(frames) || !inherited || inherited.until < Date.now() ? frames : [...frames, ...inherited.frames];
}

createHook({
    init(_id, type, _trigger, resource) {
        if (!continuations.has(type) && !connections.has(type)) return;
        const frames = isOn() ? origin() : [];
        // A new connection belongs to its first request only.
        const until = connections.has(type) ? Date.now() + 1000 : Infinity;
        if (hasOwnCode(frames)) origins.set(resource, {frames: frames.slice(-100), until});
    },
}).enable();

const write = Socket.prototype.write;
/** @type {(this: Socket, ...all: any[]) => boolean} */
Socket.prototype.write = function (...all) {
    if (isOn()) {
        const frames = origin();
        const add = () => appendFileSync(log, [this.localPort, ...frames].join("\t") + "\n");
        if (this.connecting) this.prependOnceListener("connect", add);
        else if (this.localPort) add();
    }
    return Reflect.apply(write, this, all);
};
