// Reads the plot of the lag on pages of trials whose lag is known: short, long and idle, and cut.
//
//     node tests/page/lag_test.mjs CHROMIUM REDELIVER FOLDER
//
// Writes the traces and their pages into the folder.

import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {mkdirSync, writeFileSync} from "node:fs";
import {join, resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, redeliver, folder] = process.argv.slice(2);
const worker = '</script><x y="1">\u202e';

const step_of = (meaning) => (seconds, number) => ({
    at_us: Math.round(seconds * 1e6),
    kind: "Logged",
    actor: worker,
    node: "log",
    meaning,
    about: `order-${number}`,
});
const [published, delivered, settled, dropped] = ["published", "delivered", "settled", "dropped"].map(step_of);
const crashed = (seconds) => ({at_us: seconds * 1e6, kind: "Crashed", actor: worker, mark: "crash", what: "crash"});

function report(name, ...options) {
    execFileSync(redeliver, ["report", ...options, "--out", join(folder, name)]);
    return pathToFileURL(resolve(folder, name, "report.html")).href;
}

/** The address of the page of these steps. The trace leaves out `before` steps and `after` steps. */
function page_of(name, steps, {before = 0, after = 0} = {}) {
    const head = {
        trace: 4,
        step_count: before + steps.length + after,
        ...(before + after > 0 && {window: [before + 1, before + steps.length]}),
        story: name,
        sentence: "Orders wait.",
        seed: 1,
        build: "",
        fingerprint: "0123456789abcdef",
        outcome: "as_expected",
        ending: "settled",
        end_us: steps.at(-1).at_us,
        heal_us: 0,
        idle_us: 0,
        deliveries: 0,
        nodes: [
            {name: "log", role: "broker"},
            {name: worker, role: "worker"},
        ],
        broker_clock: [{from: 0, ahead_us: 0, gains_ppm: 0, node: "log"}],
        totals: {},
        ...Object.fromEntries(
            ["faults", "promises", "runs", "reached", "knobs", "commands", "tables"].map((key) => [key, []]),
        ),
    };
    const lines = [head, ...steps.map((step, i) => ({number: before + i + 1, is_shown: true, ...step}))];
    const file = join(folder, `${name}.jsonl`);
    writeFileSync(file, lines.map((line) => JSON.stringify(line) + "\n").join(""));
    return report(name, file);
}

const texts = (tab, selector) =>
    tab.value(`[...document.querySelectorAll("#lag ${selector}")]
        .filter((each) => each.checkVisibility()).map((each) => each.textContent)`);

/** At each of `count` steps from the first, by keyboard: the lag in words, and the cursor in percent. */
async function walk(tab, count) {
    await tab.value("redeliver.go(1)");
    const seen = {lags: [], places: []};
    for (let step = 0; step < count; ++step) {
        seen.lags.push((await texts(tab, ".lag_now"))[0].split(" ")[0]);
        const place = await tab.value(`parseFloat(document.querySelector(".lag_cursor").style.left)`);
        seen.places.push(Math.round(place));
        await tab.press("ArrowRight");
    }
    return seen;
}

/** Whether the filled area covers a point: percent from the left, and percent from the bottom. */
const covers = (tab, x, y) =>
    tab.value(`document.querySelector(".lag_fill").isPointInFill(new DOMPoint(${x}, ${100 - y}))`);

async function assert_legible(tab) {
    for (const width of [360, 640, 1440]) {
        await tab.resize(width, 800);
        await tab.settle();
        const boxes = await tab.value(`[...document.querySelectorAll("#lag .lag_plot span > span, .lag_times span")]
            .filter((each) => each.checkVisibility())
            .map((each) => ({text: each.textContent, ...each.getBoundingClientRect().toJSON()}))`);
        assert.ok((await texts(tab, ".lag_times span")).length >= 2, `times at ${width} pixels`);
        for (const one of boxes) {
            assert.ok(one.left >= 0 && one.right <= width, `${one.text} is cut off at ${width} pixels`);
            const overlaps = (other) =>
                one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
            const hidden = boxes.find((other) => other !== one && overlaps(other));
            assert.ok(!hidden, `${one.text} hides ${hidden?.text} at ${width} pixels`);
        }
    }
    assert.deepEqual(tab.complaints, []);
}

const tests = {
    async "two seconds, with a duplicate, a drop and a late acknowledgement"(open) {
        const steps = [published(0.2, 1), published(0.4, 2), crashed(0.5), published(0.6, 1)];
        steps.push(settled(1, 1), dropped(1.2, 2), settled(1.4, 2), settled(2, 1));
        const tab = await open(page_of("short", steps));
        assert.deepEqual(await walk(tab, 8), {
            lags: ["1", "2", "2", "3", "2", "1", "1", "0"],
            places: [10, 20, 25, 30, 50, 60, 70, 100],
        });
        assert.deepEqual(await texts(tab, ".lag_summary"), [
            "peak 3 messages; drains in 1.6s after the last new message",
        ]);
        assert.deepEqual(await texts(tab, ".lag_line"), ["0", "1", "2", "3"]);
        assert.deepEqual([await covers(tab, 40, 95), await covers(tab, 55, 70)], [true, false]);
        assert.deepEqual(await texts(tab, ".lag_gap"), []);
        assert.equal(await tab.value(`document.querySelector(".lag_mark span").title`), `0.500s ${worker} crash`);
        assert.equal(await tab.value(`document.querySelector(".lag_mark").style.left`), "25%");
        assert.equal(await tab.value(`document.querySelectorAll("x").length`), 0);
        await assert_legible(tab);
    },

    async "eleven minutes, most of them idle"(open) {
        const steps = [published(0, 1), published(0.5, 2), settled(1, 2), published(61, 1), settled(61.5, 1)];
        steps.push(crashed(661.5), settled(662, 1));
        const tab = await open(page_of("idle", steps));
        assert.deepEqual(await texts(tab, ".lag_gap"), ["60s", "10m"]);
        assert.deepEqual((await walk(tab, 7)).places, [0, 21, 41, 50, 71, 80, 100]);
        assert.ok((await texts(tab, ".lag_times span")).includes("661.5s"));
        await assert_legible(tab);
        await tab.press("t");
        assert.deepEqual(await texts(tab, ".lag_gap"), []);
        assert.deepEqual((await walk(tab, 7)).places, [0, 0, 0, 9, 9, 100, 100]);
        await assert_legible(tab);
    },

    async "a message that is dropped, delivered after all, and never settled"(open) {
        const steps = [published(1, 1), published(2, 2), settled(3, 2), dropped(4, 1), delivered(5, 1)];
        const tab = await open(page_of("stuck", [...steps, delivered(6, 2)]));
        assert.deepEqual(await texts(tab, ".lag_summary"), ["peak 2 messages; never drains: 1 message left"]);
    },

    async "a part of a trial claims no drain time, and no lag that it cannot know"(open) {
        const steps = [published(700, 9), settled(701, 1), settled(702, 2), settled(703, 2), settled(704, 9)];
        const middle = await open(page_of("middle", steps, {before: 5000}));
        assert.deepEqual(await texts(middle, "b"), ["Change in lag since step 5,001"]);
        assert.deepEqual((await walk(middle, 5)).lags, ["+1", "0", "−1", "−1", "−2"]);
        await assert_legible(middle);
        const start = await open(page_of("start", [published(1, 1), published(2, 2)], {after: 5000}));
        assert.deepEqual(await texts(start, ".lag_summary"), [
            "peak 2 messages; the trace holds only a part of the trial",
        ]);
    },

    async "no plot without messages"(open) {
        const tab = await open(page_of("empty", [crashed(1)]));
        await tab.press("t");
        assert.equal(await tab.value(`document.getElementById("lag").checkVisibility()`), false);
        assert.deepEqual(tab.complaints, []);
    },

    async "the page agrees with sweep on a stream that trims unread entries"(open) {
        const story = ["ack-after-work", "--set", "faults={}", "--set", "workload.runs=40"];
        for (const each of ["workload.span=100ms", "gateway.trim=maxlen_exact", "republisher.republish=never"])
            story.push("--set", each);
        const swept = ["sweep", ...story, "--vary", "gateway.max_length=5", "--seeds", "1", "--json"];
        const [row] = JSON.parse(execFileSync(redeliver, swept, {stdio: "pipe"})).rows;
        assert.ok(row.lost > 0 && row.lag.at_end === 0);
        const tab = await open(report("trimmed", ...story, "--set", "gateway.max_length=5", "--seed", "1"));
        assert.match((await texts(tab, ".lag_summary"))[0], new RegExp(`^peak ${row.backlog} messages; drains in `));
    },
};

mkdirSync(folder, {recursive: true});
const browser = await Browser.start(program);
try {
    for (const [name, test] of Object.entries(tests)) {
        await test((address) => browser.open(address));
        console.log(`  ok ${name}`);
    }
} finally {
    await browser.stop();
}
