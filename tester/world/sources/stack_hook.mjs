// Logs the call stack behind each write to a TCP socket in Node.js. `stack_log.h` describes the format.
import {createHook, executionAsyncResource} from "node:async_hooks";
import {appendFileSync, openSync, readFileSync, readSync} from "node:fs";
import {findSourceMap, SourceMap} from "node:module";
import {Server, Socket} from "node:net";
import process from "node:process";
import {fileURLToPath, pathToFileURL} from "node:url";

const log = process.env.REDELIVER_STACK_LOG ?? "";
const logFile = openSync(log, "r");
const builtInFormat = Error.prepareStackTrace;
/** @type {WeakMap<object, {frames: NodeJS.CallSite[], until: number}>} */
const origins = new WeakMap();
/** @type {Map<string, {map: SourceMap, url: URL} | undefined>} */
const sourceMaps = new Map();
// Other callbacks, such as that of a socket, also run the requests that others have queued.
const continuations = new Set(["PROMISE", "TickObject", "Microtask", "Immediate"]);
const connections = new Set(["TCPWRAP", "TCPCONNECTWRAP", "GETADDRINFOREQWRAP", "TLSWRAP", "HTTPCLIENTREQUEST"]);

/** Formatting a stack costs much more than taking it, so that waits until a socket is written. */
function stack() {
    const {stackTraceLimit, prepareStackTrace} = Error;
    Error.stackTraceLimit = 100;
    Error.prepareStackTrace = (_error, frames) => frames;
    const frames = /** @type {NodeJS.CallSite[]} */ (/** @type {unknown} */ (new Error("").stack));
    Object.assign(Error, {stackTraceLimit, prepareStackTrace});
    return Array.isArray(frames) ? frames.filter((frame) => /^(file:|\/)/.test(frame.getFileName() ?? "")) : [];
}

/** @param {NodeJS.CallSite} frame */
const isOwnCode = (frame) => !frame.getFileName()?.includes("/node_modules/");

/** The stack, or else that from which the running callback was scheduled. */
function origin() {
    const frames = stack();
    const inherited = origins.get(executionAsyncResource());
    return frames.some(isOwnCode) || !inherited || inherited.until < Date.now() ? frames : [...frames, ...inherited.frames];
}

/**
 * Node's own option would read the source map of every module at the start.
 * @param {string} file
 */
function readSourceMap(file) {
    try {
        const url = file.startsWith("file:") ? new URL(file) : pathToFileURL(file);
        const loaded = findSourceMap(file);
        if (loaded) return {map: loaded, url};
        const name = [...readFileSync(url, "utf8").matchAll(/\/\/# sourceMappingURL=(\S+)/g)].at(-1)?.[1];
        if (!name) return undefined;
        if (name.startsWith("data:")) return {map: new SourceMap(JSON.parse(atob(name.split(",")[1]))), url};
        return {map: new SourceMap(JSON.parse(readFileSync(new URL(name, url), "utf8"))), url: new URL(name, url)};
    } catch {
        return undefined;
    }
}

/** @param {string} file */
const pathOf = (file) => (file.startsWith("file:") ? fileURLToPath(file) : file);

/** @param {NodeJS.CallSite} frame */
function placeOf(frame) {
    const file = frame.getFileName() ?? "";
    const line = frame.getLineNumber() ?? 1;
    if (isOwnCode(frame) && !sourceMaps.has(file)) sourceMaps.set(file, readSourceMap(file));
    const known = sourceMaps.get(file);
    const entry = known?.map.findEntry(line - 1, (frame.getColumnNumber() ?? 1) - 1);
    if (!known || !entry || !("originalSource" in entry) || !entry.originalSource) return `${pathOf(file)}:${line}`;
    return `${pathOf(new URL(entry.originalSource, known.url).href)}:${entry.originalLine + 1}`;
}

/** @param {NodeJS.CallSite[]} frames */
function placesOf(frames) {
    // A loader such as ts-node keeps its source maps in memory, and applies them in this function.
    const format = Error.prepareStackTrace;
    if (!format || format === builtInFormat) return frames.map(placeOf);
    const text = String(format(new Error(""), frames));
    const places = [...text.matchAll(/(?:\(|at (?:async )?)((?:file:|\/).*):(\d+):\d+\)?$/gm)];
    return places.length > 0 ? places.map(([, file, line]) => `${pathOf(file)}:${line}`) : frames.map(placeOf);
}

const callbacks = createHook({
    init(_id, type, _trigger, resource) {
        if (!continuations.has(type) && !connections.has(type)) return;
        const frames = origin();
        // A new connection belongs to its first request only.
        const until = connections.has(type) ? Date.now() + 1000 : Infinity;
        if (frames.some(isOwnCode)) origins.set(resource, {frames: frames.slice(-100), until});
    },
});

/** Returns whether stacks are wanted. A start makes millions of promises, so callbacks are followed only after it. */
function readFlags() {
    const flags = new Uint8Array(2);
    readSync(logFile, flags, 0, 2, 0);
    const text = String.fromCharCode(...flags);
    if (text === "11") callbacks.enable();
    else callbacks.disable();
    return text.startsWith("1");
}

// Work arrives as a connection, or as data on one.
const {emit} = Server.prototype;
const {push, write} = Socket.prototype;
/** @type {(this: Server, ...all: any[]) => boolean} */
Server.prototype.emit = function (...all) {
    readFlags();
    return Reflect.apply(emit, this, all);
};
/** @type {(this: Socket, ...all: any[]) => boolean} */
Socket.prototype.push = function (...all) {
    readFlags();
    return Reflect.apply(push, this, all);
};
/** @type {(this: Socket, ...all: any[]) => boolean} */
Socket.prototype.write = function (...all) {
    if ((this.connecting || this.localPort) && readFlags()) {
        const frames = origin();
        const add = () => appendFileSync(log, [this.localPort, ...placesOf(frames)].join("\t") + "\n");
        if (this.connecting) this.prependOnceListener("connect", add);
        else add();
    }
    return Reflect.apply(write, this, all);
};
