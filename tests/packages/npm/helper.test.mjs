// Tests the installed npm package. check.sh runs this file in a project outside the source tree.

import assert from "node:assert/strict";
import {spawn, spawnSync} from "node:child_process";
import {once} from "node:events";
import fs from "node:fs";
import net from "node:net";
import path from "node:path";
import {test} from "node:test";
import {setTimeout as sleep} from "node:timers/promises";
import {checkWorker, checkWorkerAsync, programPath, WorkerTestError} from "redeliver";

const slow = {skip: Boolean(process.env.SHORT)};
const worker = path.resolve("node_modules/redeliver/examples/quickstart/worker.mjs");
const quick = ["--only", "killed-after", "--messages", "1", "--workers", "1"];
const correct = [...quick, "--", "node", worker];
const faulty = [...quick, "--first", "--", "node", worker, "wrong"];
const endless = ["--random", "10000", "--jobs", "1", "--", "node", worker];
// With this variable, a nested node:test would report to this one and exit with 0.
const env = {...process.env, NODE_TEST_CONTEXT: undefined, NO_COLOR: "1"};

const importHelper = 'import {checkWorker, checkWorkerAsync} from "redeliver";';
const runners = {
    "node:test": {
        file: "node.test.mjs",
        header: `import {test} from "node:test"; ${importHelper}`,
        command: ["--test"],
    },
    Jest: {
        file: "jest.test.js",
        header: 'const {checkWorker, checkWorkerAsync} = require("redeliver");',
        command: ["node_modules/.bin/jest"],
    },
    Vitest: {
        file: "vitest.test.mjs",
        header: `import {test} from "vitest"; ${importHelper}`,
        command: ["node_modules/.bin/vitest", "run"],
    },
};

function node(...args) {
    const run = spawnSync(process.execPath, args, {env, encoding: "utf8"});
    return {status: run.status, output: run.stdout + run.stderr};
}

function runBodyUnder(name, body, ...options) {
    const {file, header, command} = runners[name];
    fs.writeFileSync(file, `${header}\n${body}\n`);
    return node(...command, ...options, file);
}

function runUnder(name, args, ...options) {
    return runBodyUnder(name, `test("worker", () => checkWorker(${JSON.stringify(args)}));`, ...options);
}

function failureOf(args, options) {
    try {
        checkWorker(args, options);
    } catch (error) {
        assert.ok(error instanceof WorkerTestError, error);
        return error;
    }
    assert.fail("the worker passed");
}

// The processes of this project's worker, and of the redeliver that runs it.
function processes() {
    return fs.readdirSync("/proc").filter(Number).flatMap((pid) => {
        try {
            const args = fs.readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
            const parent = fs.readFileSync(`/proc/${pid}/status`, "utf8").match(/PPid:\t(\d+)/)[1];
            return args.includes(worker) ? [{pid: Number(pid), parent: Number(parent), args}] : [];
        } catch {
            return []; // The process has just ended.
        }
    });
}

async function waitUntil(condition, seconds) {
    const deadline = Date.now() + seconds * 1000;
    while (!condition()) {
        assert.ok(Date.now() < deadline, `timed out: ${condition}`);
        await sleep(50);
    }
}

const noWorkerIsLeft = () => waitUntil(() => processes().length === 0, 8);
const workerHasStarted = () => waitUntil(() => processes().some(({args}) => args[1] === worker), 30);

async function startEndlessRun(t, helper = "checkWorker") {
    fs.writeFileSync("endless.mjs", `${importHelper} await ${helper}(${JSON.stringify(endless)});`);
    const runner = spawn(process.execPath, ["endless.mjs"], {env});
    t.after(() => runner.kill("SIGKILL"));
    await workerHasStarted();
    return runner;
}

for (const name of Object.keys(runners)) {
    const options = name === "node:test" ? {} : slow;

    test(`${name}: a faulty worker fails with the finding and its page`, options, () => {
        const {status, output} = runUnder(name, faulty);
        assert.equal(status, 1, output);
        assert.match(output, /TWICE +o-\d+: its worker is killed after INCR/);
        assert.match(fs.readFileSync(output.match(/page +(\/.*html)/)[1], "utf8"), /<html/);
    });

    test(`${name}: a correct worker passes`, options, () => {
        const {status, output} = runUnder(name, correct, ...(name === "Vitest" ? ["--testTimeout=0"] : []));
        assert.equal(status, 0, output);
    });

    test(`${name}: an inconclusive run fails, also after the default timeout of 5 s`, slow, async () => {
        const {status, output} = runUnder(name, ["--seconds", "6", ...endless]);
        assert.equal(status, 1, output);
        assert.match(output, /inconclusive \(exit code 2\)[^]*--seconds ran out/);
        await noWorkerIsLeft();
    });
}

test("Jest lets a correct worker run past its timeout, and Vitest fails the test", slow, () => {
    assert.equal(runUnder("Jest", correct, "--testTimeout=50").status, 0);
    assert.match(runUnder("Vitest", correct, "--testTimeout=50").output, /Test timed out/);
});

// The arguments for a correct worker that first runs this code.
function after(code, ...options) {
    fs.writeFileSync("first.cjs", code);
    return [...quick, ...options, "--", "node", "--require", "./first.cjs", worker];
}

for (const helper of ["checkWorker", "checkWorkerAsync"]) {
    test(`${helper}: denied namespaces fail with the fix`, () => {
        const args = after('require("fs").writeFileSync("started", "")');
        fs.writeFileSync("denied.mjs", `${importHelper} await ${helper}(${JSON.stringify(args)});`);
        const run = spawnSync("./without_namespaces.sh", [process.execPath, "denied.mjs"], {env, encoding: "utf8"});
        assert.equal(run.status, 1, run.stderr);
        assert.match(run.stderr, /\(exit code 64\)[^]*user\.max_user_namespaces=/);
        assert.ok(!fs.existsSync("started"));
    });
}

test("the writes of a worker are private", () => {
    fs.writeFileSync("orders.txt", "real");
    checkWorker(after('require("fs").writeFileSync("orders.txt", "")'));
    assert.equal(fs.readFileSync("orders.txt", "utf8"), "real");
});

test("async: a mock server is reached only with --allow-port", async (t) => {
    let calls = 0;
    const mock = net.createServer((socket) => socket.on("error", () => {}).end(`${++calls}`));
    t.after(() => mock.close());
    await once(mock.listen(0, "127.0.0.1"), "listening");
    const {port} = mock.address();
    const call = `require("net").connect(${port}, "127.0.0.1").resume()`;
    await assert.rejects(checkWorkerAsync(after(call)), new RegExp(`--allow-port\\s+${port}`));
    assert.equal(calls, 0);
    await checkWorkerAsync(after(call, "--allow-port", `${port}`));
    assert.ok(calls > 0);
});

test("a run without faults fails", () => {
    assert.match(failureOf(["--only", "failed", "--", "node", worker]).message, /no fault was injected/);
});

test("bad usage fails with the reason, and each call has its own folder", () => {
    const folders = new Set();
    for (const [args, exitCode, reason] of [
        [["--no-such-option", "--", "true"], 64, "--no-such-option"],
        [["--help"], 0, "no passing report"],
        [["--", "node", "-e", "require('no-such-client')"], 64, "Cannot find module 'no-such-client'"],
        [["--", "$(touch injected); 'x'"], 64, "cannot start $(touch injected); 'x'"],
    ]) {
        const error = failureOf(args);
        assert.equal(error.exitCode, exitCode);
        assert.ok(error.message.includes(reason), error.message);
        assert.equal(fs.realpathSync(`${error.folder}/.next-numbers`), path.resolve("out/.next-numbers"));
        folders.add(error.folder);
    }
    assert.equal(folders.size, 4);
    assert.ok(!fs.existsSync("injected"));
    assert.throws(() => checkWorker("-- node worker.js"), /array of strings/);
    assert.throws(() => checkWorker(correct, {workers: 1}), /unknown option 'workers'/);
});

test("cwd, env and out reach the run", slow, () => {
    const args = ["--", "node", "-p", "process.env.COLOUR + ' in ' + path.basename(process.cwd())"];
    const error = failureOf(args, {cwd: "node_modules", env: {COLOUR: "red"}, out: "results"});
    assert.match(error.message, /red in node_modules/);
    assert.equal(path.dirname(error.folder), path.resolve("results"));
});

test("the program on the path is the program itself", () => {
    assert.equal(fs.realpathSync("node_modules/.bin/redeliver"), programPath);
    assert.equal(spawnSync("node_modules/.bin/redeliver", ["--no-such-option"]).status, 64);
});

test("async: the event loop runs while the workers do, and a correct worker passes", async () => {
    const check = checkWorkerAsync(correct);
    await workerHasStarted(); // After a call that blocks, the workers would already be gone.
    assert.equal(await check, undefined);
});

test("async: a faulty worker is rejected with the finding and the caller's line", async () => {
    await assert.rejects(checkWorkerAsync(faulty), (error) => {
        assert.ok(error instanceof WorkerTestError, error);
        assert.equal(error.exitCode, 1);
        assert.match(error.stack, /^WorkerTestError: the worker failed[^]*TWICE[^]*\nresults .*\n +at .*helper\.test/);
        return fs.existsSync(`${error.folder}/report.json`);
    });
});

test("async: bad usage and an earlier abort are rejected", async () => {
    await assert.rejects(checkWorkerAsync("-- node worker.js"), /array of strings/);
    await assert.rejects(checkWorkerAsync(correct, {workers: 1}), /unknown option 'workers'/);
    await assert.rejects(checkWorkerAsync(correct, {signal: 5}), /must be an AbortSignal/);
    await assert.rejects(checkWorkerAsync(correct, {signal: AbortSignal.abort(), out: "unused"}), {name: "AbortError"});
    assert.ok(!fs.existsSync("unused"));
    assert.throws(() => checkWorker(correct, {signal: AbortSignal.abort()}), /unknown option 'signal'/);
});

for (const [when, wait] of [["at once", () => {}], ["during a trial", workerHasStarted]]) {
    test(`async: an abort ${when} is rejected after the workers have ended`, {timeout: 60_000}, async () => {
        const controller = new AbortController();
        const check = checkWorkerAsync(endless, {signal: controller.signal});
        await wait();
        controller.abort(new Error("enough"));
        await assert.rejects(check, /enough/);
        assert.deepEqual(processes(), []);
    });
}

for (const [name, body] of Object.entries({
    "node:test": 'test("worker", {timeout: 3000}, ({signal}) => checkWorkerAsync(ARGS, {signal}));',
    Jest: 'test("worker", () => checkWorkerAsync(ARGS, {signal: AbortSignal.timeout(3000)}), 60_000);',
    Vitest: 'test("worker", ({signal}) => checkWorkerAsync(ARGS, {signal}), 3000);',
})) {
    test(`async, ${name}: a timeout fails the test and leaves no worker`, slow, async () => {
        const {status, output} = runBodyUnder(name, body.replace("ARGS", JSON.stringify(endless)));
        assert.equal(status, 1, output);
        assert.match(output, /timed out|due to timeout/);
        await noWorkerIsLeft();
    });
}

for (const helper of ["checkWorker", "checkWorkerAsync"]) {
    test(`${helper}: a killed runner leaves no worker`, slow, async (t) => {
        (await startEndlessRun(t, helper)).kill("SIGKILL");
        await noWorkerIsLeft();
    });
}

for (const [signal, number] of [["SIGTERM", 15], ["SIGKILL", 9]]) {
    test(`${signal} for redeliver fails the test`, slow, async (t) => {
        const runner = await startEndlessRun(t);
        let output = "";
        runner.stderr.on("data", (data) => (output += data));
        const supervisor = processes().find(({parent}) => parent === runner.pid);
        process.kill(processes().find(({parent}) => parent === supervisor.pid).pid, signal);
        assert.deepEqual(await once(runner, "close"), [1, null]);
        assert.ok(output.includes(`ended by signal ${number} (exit code ${128 + number})`), output);
        await noWorkerIsLeft();
    });
}

test("the example test passes", slow, () => {
    fs.cpSync(path.dirname(worker), "quickstart", {recursive: true});
    const {status, output} = node("--test", "quickstart/worker.test.mjs");
    assert.equal(status, 0, output);
});

test("tsc accepts a use from ESM and CommonJS, and refuses a wrong type", slow, () => {
    const source = `import {checkWorker, checkWorkerAsync, programPath, WorkerTestError} from "redeliver";
        try {
            checkWorker(["--", programPath], {cwd: ".", env: {A: "b"}, out: "found"});
        } catch (error) {
            if (error instanceof WorkerTestError) error.folder.repeat(error.exitCode);
        }
        checkWorkerAsync(["--", programPath], {out: "found", signal: AbortSignal.timeout(1)}).then(() => {});
        // @ts-expect-error
        checkWorker([], {signal: AbortSignal.timeout(1)});
        // @ts-expect-error
        checkWorker("-- node worker.js");`;
    for (const file of ["use.mts", "use.cts"]) fs.writeFileSync(file, source);
    const {status, output} = node(
        "node_modules/.bin/tsc", "--noEmit", "--strict", "--module", "nodenext", "use.mts", "use.cts");
    assert.equal(status, 0, output);
});
