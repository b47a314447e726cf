// Runs `redeliver test` from Jest, Vitest or node:test. index.d.ts documents the interface.
"use strict";

const {spawn, spawnSync} = require("node:child_process");
const fs = require("node:fs");
const {constants} = require("node:os");
const path = require("node:path");

const programPath = path.join(__dirname, "bin", "redeliver");
const secondsToStop = 10;
const exitReasons = {
    0: "redeliver gave no passing report",
    1: "the worker failed the test",
    2: "the test is inconclusive",
    64: "the worker cannot be tested",
};

class WorkerTestError extends Error {
    constructor(message, exitCode, folder) {
        super(message);
        this.name = "WorkerTestError";
        this.exitCode = exitCode;
        this.folder = folder;
    }
}

// Returns nothing, because Jest fails a test function that returns a value.
/** @type {typeof import("./index.d.ts").checkWorker} */
function checkWorker(args, options = {}) {
    const {folder, command, spawnOptions} = prepareRun(args, options, []);
    const run = spawnSync(process.execPath, command, {...spawnOptions, encoding: "utf8", maxBuffer: Infinity});
    if (run.error) throw run.error;
    const error = failureOf(run, folder);
    if (!error) return;
    Error.captureStackTrace(error, checkWorker); // The runner then shows the caller's line.
    throw error;
}

/** @type {typeof import("./index.d.ts").checkWorkerAsync} */
async function checkWorkerAsync(args, options = {}) {
    // After the first await, the caller's line is no longer on the stack.
    const caller = new Error();
    Error.captureStackTrace(caller, checkWorkerAsync);
    const signal = options?.signal;
    if (signal !== undefined && typeof signal?.throwIfAborted !== "function")
        throw new TypeError("signal must be an AbortSignal");
    signal?.throwIfAborted();

    const {folder, command, spawnOptions} = prepareRun(args, options, ["signal"]);
    const run = await waitForExit(spawn(process.execPath, command, spawnOptions), signal);
    signal?.throwIfAborted();
    const error = failureOf(run, folder);
    if (!error) return;
    error.stack = caller.stack.replace(/^.*/, () => `${error.name}: ${error.message}`);
    throw error;
}

// Resolves with the fields of spawnSync's result. After an abort it still waits, so no worker outlives the call.
function waitForExit(child, abortSignal) {
    const output = {stdout: "", stderr: ""};
    for (const name of Object.keys(output))
        child[name]?.setEncoding("utf8").on("data", (text) => (output[name] += text));
    let timer;
    const stop = () => {
        child.kill("SIGTERM");
        // The first signal lets redeliver clean up. A second one ends it at once.
        timer = setTimeout(() => child.kill("SIGTERM"), secondsToStop * 1000);
    };
    abortSignal?.addEventListener("abort", stop);
    return new Promise((resolve, reject) => {
        child.on("error", reject);
        child.on("close", (status, signal) => resolve({status, signal, ...output}));
    }).finally(() => {
        abortSignal?.removeEventListener("abort", stop);
        clearTimeout(timer);
    });
}

// Checks the arguments, and creates the output folder. The caller handles the options in `otherNames`.
function prepareRun(args, options, otherNames) {
    if (!Array.isArray(args) || !args.every((arg) => typeof arg === "string"))
        throw new TypeError('args must be an array of strings, such as ["--", "node", "worker.js"]');
    if (typeof options !== "object" || options === null || Array.isArray(options))
        throw new TypeError("options must be an object with cwd, env or out");
    const {cwd = ".", env = {}, out = "out", ...unknown} = options;
    for (const name of Object.keys(unknown))
        if (!otherNames.includes(name))
            throw new TypeError(`unknown option '${name}'; put the options of redeliver test into args`);
    // spawn would report that Node itself is missing.
    if (!fs.statSync(cwd).isDirectory()) throw new TypeError(`cwd is not a folder: ${cwd}`);

    const folder = newFolder(path.resolve(out));
    const test = [programPath, "test", "--json", "--out", folder, ...args];
    /** @type {import("node:child_process").SpawnOptions} */
    const spawnOptions = {cwd, env: {...process.env, ...env}, stdio: ["ignore", "pipe", "pipe"]};
    return {folder, command: [path.join(__dirname, "supervisor.js"), `${process.pid}`, ...test], spawnOptions};
}

// Saves the report of a finished run. Returns the error to throw, or null if the worker passed.
function failureOf(run, folder) {
    const exitCode = run.status ?? 128 + constants.signals[run.signal];
    const report = parseReport(run.stdout);
    if (report) fs.writeFileSync(path.join(folder, "report.json"), run.stdout);

    let reason = exitReasons[exitCode] ?? "redeliver failed";
    if (exitCode === 0 && report?.as_expected === true) {
        if (trialsOf(report).length > 0) return null;
        reason = "no fault was injected, so nothing was tested";
    } else if (exitCode > 128) {
        reason = `redeliver was ended by signal ${exitCode - 128}`;
    }
    const lines = [
        `${reason} (exit code ${exitCode})`,
        ...(report ? describeReport(report) : []),
        ...run.stderr.split("\n").filter((line) => line && !line.startsWith("progress")),
        `results    ${folder}`,
    ];
    return new WorkerTestError(lines.join("\n"), exitCode, folder);
}

function newFolder(out) {
    fs.mkdirSync(out, {recursive: true});
    const folder = fs.mkdtempSync(path.join(out, "test-"));
    fs.chmodSync(folder, 0o755); // CI may collect the results as another user.
    // Runs share the message counter, because the worker's database remembers the keys of earlier runs.
    fs.symlinkSync("../.next-numbers", path.join(folder, ".next-numbers"));
    return folder;
}

function parseReport(stdout) {
    try {
        return JSON.parse(stdout);
    } catch {
        return null;
    }
}

function trialsOf(report) {
    return [report, report.starts, report.pairs, report.random].flatMap((group) => group?.tried ?? []);
}

function describeReport(report) {
    const rows = [];
    for (const finding of report.findings) {
        const key = finding.message ? `${finding.message}: ` : "";
        rows.push([finding.what, key + finding.sentence + (finding.confirmed ? "" : " (not confirmed)")]);
        for (const name of ["title", "operation", "page", "replay"]) if (finding[name]) rows.push([name, finding[name]]);
    }
    for (const question of report.questions ?? []) {
        rows.push(["QUESTION", question.text], ["risk", question.risk]);
        for (const line of question.answers) rows.push(["answer", line]);
    }
    if (report.stopped) rows.push(["stopped", report.stopped]);
    for (const gap of report.not_tested ?? []) if (gap.prevents_pass) rows.push(["not tested", gap.text]);
    for (const [outcome, label] of [["not_reached", "missed"], ["undecided", "undecided"]]) {
        const trials = trialsOf(report).filter((trial) => trial.outcome === outcome);
        if (trials.length === 0) continue;
        const {fault, why = "the fault never fired"} = trials[0];
        rows.push([label, `${trials.length}, such as '${fault.kind}' at ${fault.command}: ${why}`]);
    }
    for (const note of report.notes) rows.push(["note", note]);
    return rows.map(([label, text]) => `${label.padEnd(10)} ${text}`);
}

module.exports = {checkWorker, checkWorkerAsync, programPath, WorkerTestError};
