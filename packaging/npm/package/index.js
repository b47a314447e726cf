// Runs `redeliver test` from Jest, Vitest or node:test. index.d.ts documents the interface.
"use strict";

const {spawnSync} = require("node:child_process");
const fs = require("node:fs");
const {constants} = require("node:os");
const path = require("node:path");

const programPath = path.join(__dirname, "bin", "redeliver");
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
    if (!Array.isArray(args) || !args.every((arg) => typeof arg === "string"))
        throw new TypeError('args must be an array of strings, such as ["--", "node", "worker.js"]');
    if (typeof options !== "object" || options === null || Array.isArray(options))
        throw new TypeError("options must be an object with cwd, env or out");
    const {cwd = ".", env = {}, out = "out", ...unknown} = options;
    for (const name of Object.keys(unknown))
        throw new TypeError(`unknown option '${name}'; put the options of redeliver test into args`);
    // spawnSync would report that Node itself is missing.
    if (!fs.statSync(cwd).isDirectory()) throw new TypeError(`cwd is not a folder: ${cwd}`);

    const folder = newFolder(path.resolve(out));
    const command = [programPath, "test", "--json", "--out", folder, ...args];
    const run = spawnSync(process.execPath, [path.join(__dirname, "supervisor.js"), `${process.pid}`, ...command], {
        cwd,
        env: {...process.env, ...env},
        stdio: ["ignore", "pipe", "pipe"],
        encoding: "utf8",
        maxBuffer: Infinity,
    });
    if (run.error) throw run.error;
    const exitCode = run.status ?? 128 + constants.signals[run.signal];
    const report = parseReport(run.stdout);
    if (report) fs.writeFileSync(path.join(folder, "report.json"), run.stdout);

    let reason = exitReasons[exitCode] ?? "redeliver failed";
    if (exitCode === 0 && report?.as_expected === true) {
        if (trialsOf(report).length > 0) return;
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
    const error = new WorkerTestError(lines.join("\n"), exitCode, folder);
    Error.captureStackTrace(error, checkWorker); // The runner then shows the caller's line.
    throw error;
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
        for (const name of ["page", "replay"]) if (finding[name]) rows.push([name, finding[name]]);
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

module.exports = {checkWorker, programPath, WorkerTestError};
