// Opens the page of a trace with three broker nodes whose steps and tables the page has never heard of.
//
//     node tests/page/brokers_test.mjs CHROMIUM REDELIVER FOLDER
//
// Writes the trace and its page into the folder.

import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {mkdirSync, writeFileSync} from "node:fs";
import {join, resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, redeliver, folder] = process.argv.slice(2);

const logs = ["log-1", "log-2", "log-3"];
const in_flight = (node) => ({
    kind: "create",
    title: `in flight on ${node}`,
    node,
    columns: ["record", "sent", "waiting"],
    shows: ["message", "instant", "age"],
    not_compared: ["waiting"],
    rows: [{cells: ["order-7", "0.000s", "0"]}],
});
const steps = [
    {kind: "Appended", actor: "shop", node: "log-2", meaning: "published", what: "Produce"},
    {kind: "Fetched", actor: "packer", node: "log-3", meaning: "delivered", what: "Fetch"},
    {kind: "Crashed", actor: "log-3", mark: "crash", what: "crash", about: undefined},
    {kind: "Fetched", actor: "packer", node: "log-1", meaning: "delivered", what: "Fetch"},
    {kind: "Committed", actor: "packer", node: "log-1", meaning: "settled", what: "Commit"},
].map((step, i) => ({number: i + 1, at_us: (i + 1) * 1_000_000, about: "order-7", is_shown: true, ...step}));
const system = {kind: "pipeline", handlers: {packer: {steps: [{call: "post", key: "message", on_error: ["nack"]}, "ack"]}}};
const head = {
    trace: 4,
    step_count: steps.length,
    story: "replicated-log",
    sentence: "A leader dies.",
    seed: 1,
    build: "",
    fingerprint: "0123456789abcdef",
    outcome: "wrong",
    ending: "settled",
    end_us: 5_000_000,
    heal_us: 0,
    idle_us: 30_000_000,
    deliveries: 0,
    nodes: [
        {name: "shop", role: "gateway"},
        ...logs.map((name) => ({name, role: "broker"})),
        {name: "packer", role: "worker"},
    ],
    broker_clock: [{from: 0, ahead_us: 10_000_000, gains_ppm: 0, node: "log-2"}],
    faults: [],
    promises: [
        {
            name: "at_most_once",
            sentence: "No order is delivered twice.",
            expected: "holds",
            verdict: "violated",
            step: 4,
            at_us: 4_000_000,
            subject: "order-7",
            evidence: "is delivered twice",
        },
    ],
    totals: {delivered: 2, elections: 1},
    runs: [],
    reached: [],
    knobs: [],
    commands: [],
    test: `// redeliver run FILE --from 1\n${JSON.stringify({system})}`,
    tables: logs.map((node, place) => ({...in_flight(node), place})),
};
mkdirSync(folder, {recursive: true});
const file = join(folder, "trace.jsonl");
writeFileSync(file, [head, ...steps].map((line) => JSON.stringify(line) + "\n").join(""));
execFileSync(redeliver, ["report", file, "--out", folder]);

const browser = await Browser.start(program);
try {
    const tab = await browser.open(pathToFileURL(resolve(folder, "report.html")).href);
    const texts = (selector) =>
        tab.value(`[...document.querySelectorAll("${selector}")].map((each) => each.textContent)`);
    assert.deepEqual(await texts("#diagram .head.lane"), ["shop", ...logs, "packer"]);
    assert.deepEqual(
        (await tab.value("redeliver.arrows()")).map(({from, to}) => `${from} > ${to}`),
        ["shop > log-2", "log-3 > packer", "log-1 > packer", "packer > log-1"],
    );
    assert.deepEqual(
        (await tab.value("redeliver.tables(4)")).map(({rows}) => rows[0].values.waiting),
        ["4s", "14s", "4s"],
        "each table has the clock of its node",
    );
    assert.equal((await texts("#tables .meter")).length, 3);
    assert.deepEqual(await texts("#tables a.run"), ["order-7", "order-7", "order-7"]);
    assert.deepEqual(await texts("#hops .hop"), ["Produce", "packer", "⚑ packer", "Commit"]);
    assert.deepEqual(await texts("#ledger .total"), ["2delivered", "1elections"]);
    assert.deepEqual(
        await texts("ul.handlers li"),
        ["packer call post (key: message) → ack"],
        "a trace of version 4 has its handlers only in its test",
    );
    await tab.click(`[data-total="delivered"]`);
    assert.match((await texts("#diagram_bar .count"))[0], /^showing 2 of 5/);
    assert.doesNotMatch((await texts("#page"))[0], /undefined|NaN/);
    assert.deepEqual(tab.complaints, []);
    console.log("  ok three broker nodes");
} finally {
    await browser.stop();
}
