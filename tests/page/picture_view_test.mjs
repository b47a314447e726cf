// Watches trials as animated pictures, and compares each frame with its trace.
//
//     node tests/page/picture_view_test.mjs CHROMIUM REDELIVER FOLDER

import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser, pause} from "./browser.mjs";

const [program, redeliver, folder] = process.argv.slice(2);

/** Writes the page of a story, and returns its address. */
function report(story, ...flags) {
    const out = resolve(folder, story);
    execFileSync(redeliver, ["report", story, "--no-hints", "--out", out, ...flags]);
    return pathToFileURL(resolve(out, "report.html")).href;
}

/** Runs in the page. Returns what a reader sees, and what is cut off or overlaps. */
function look() {
    const root = document.querySelector(".picture-root");
    const all = (selector, parent = root) => [...parent.querySelectorAll(selector)];
    const isInside = (a, b) =>
        a.left >= b.left - 1 && a.right <= b.right + 1 && a.top >= b.top - 1 && a.bottom <= b.bottom + 1;
    const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    const rect = (element) => element.getBoundingClientRect();
    const flaws = [];
    const boxes = all(".picture-box");
    for (const box of boxes) {
        const {node} = box.dataset;
        if (!isInside(rect(box), rect(all(".picture-stage")[0]))) flaws.push(`${node} leaves the stage`);
        if (boxes.some((other) => other !== box && overlap(rect(box), rect(other)))) flaws.push(`${node} overlaps`);
        for (const part of all("div", box))
            if (!isInside(rect(part), rect(box)) || part.scrollWidth > part.clientWidth + 3)
                flaws.push(`"${part.textContent}" does not fit in ${node}`);
    }
    for (const part of all(".picture-sentence, .picture-counter, .picture-controls > *"))
        if (!isInside(rect(part), rect(root))) flaws.push(`${part.className} is cut off`);
    return {
        flaws,
        step: Number(root.dataset.step),
        caption: all(".picture-caption")[0].textContent,
        counters: all(".picture-counter").map(({dataset}) => Number(dataset.value)),
        boxes: Object.fromEntries(boxes.map((box) => [box.dataset.node, box.innerText.replace(/\s+/g, " ")])),
        order: boxes.sort((a, b) => rect(a).left - rect(b).left).map(({dataset}) => dataset.zone),
        gauges: all(".picture-fill").map(({style}) => parseFloat(style.width)),
    };
}

const see = (tab) => tab.value(`(${look})()`);

/** Every frame, at rest. Frames are visited backwards, because a step forwards is animated. */
const frames = (tab) =>
    tab.value(`page.picture.frames.map((_, i, {length}) => (page.picture.go(length - 1 - i), (${look})())).reverse()`);

const checks = {
    async "every frame fits, and its counters equal the trace's"(browser) {
        for (const story of ["crash-before-xack", "relay-removes-first", "acks-1", "retry-topics"]) {
            const tab = await browser.open(report(story) + "#view=picture");
            const steps = await tab.value("page.trial.steps");
            for (const [width, height] of [
                [1280, 720],
                [853, 480],
                [375, 740],
            ]) {
                await tab.resize(width, height);
                await tab.settle();
                const seen = await frames(tab);
                for (const {step, caption, counters, flaws} of seen) {
                    const where = `${story} at ${width} px, step ${step}`;
                    const count = (test) => steps.filter((each) => each.number <= step && test(each)).length;
                    assert.deepEqual(flaws, [], where);
                    assert.match(caption, /^\S.*\.$/, where);
                    assert.doesNotMatch(caption, /undefined|NaN|[{}]|\(\)/, where);
                    const expected = [
                        count(({meaning}) => meaning === "delivered"),
                        count(({kind}) => kind === "WorkStarted"),
                        count(({meaning}) => meaning === "effect"),
                    ];
                    assert.deepEqual(counters, expected, where);
                }
                assert.equal(seen.at(-1).step, steps.at(-1).number);
                assert.ok(seen.length < steps.length / 4, "polls have no frames");
            }
            assert.deepEqual(tab.complaints, []);
            await tab.close();
        }
    },

    async "a worker dies, the gauge fills, and nothing is shown early"(browser) {
        const tab = await browser.open(report("crash-before-xack") + "#view=picture");
        const seen = await frames(tab);
        const at = (pattern) => seen.find(({caption}) => pattern.test(caption));
        assert.deepEqual([...new Set(seen[0].order)], ["producer", "broker", "worker", "store"]);
        assert.doesNotMatch(Object.values(seen[0].boxes).join(), /run-\d/);
        assert.doesNotMatch(at(/publishes run-1/).boxes.redis, /worker-1/, "the delivery has a frame of its own");
        assert.match(at(/worker-1 receives run-1/).boxes.redis, /run-1 worker-1 1/);
        assert.doesNotMatch(at(/worker-1 receives run-1/).boxes["gateway-1"], /run-1/);
        assert.match(at(/worker-2 starts/).boxes["worker-2"], /working run-2/);
        assert.match(at(/worker-2 crashes/).boxes["worker-2"], /dead/);
        assert.match(at(/worker-2 restarts/).boxes["worker-2"], /restarted$/);
        assert.equal(Math.round(at(/worker-2 restarts/).gauges[0]), 7, "2.1 s of 30 s");
        assert.deepEqual(at(/longer than the threshold of 30 s/).gauges, [100]);
        assert.deepEqual(at(/worker-1 claims run-2 from worker-2/).gauges, [0]);
        assert.deepEqual(seen.at(-1).gauges, []);
        await tab.close();
    },

    async "the mouse and a presenter's keys move through it"(browser) {
        const tab = await browser.open(report("crash-before-xack"));
        const index = () => tab.value("page.picture.index");
        const flying = () => tab.value(`document.querySelectorAll(".picture-flying").length`);
        assert.equal(await tab.value("page.picture"), null, "it is built only when it is chosen");
        await tab.click("#picture_button");
        assert.equal(await index(), 0);
        const last = (await tab.value("page.picture.length")) - 1;
        const presses = {End: last, ArrowLeft: last - 1, PageUp: last - 2, Home: 0, ArrowRight: 1, PageDown: 2};
        for (const [key, expected] of Object.entries(presses)) {
            await tab.press(key);
            assert.equal(await index(), expected, key);
        }
        assert.equal(await tab.value("page.picture.go(3), document.querySelectorAll('.picture-flying').length"), 1);
        await tab.click(".picture-previous");
        assert.equal(await index(), 2);
        await tab.choose(".picture-slider", "9");
        assert.equal((await see(tab)).step, await tab.value("redeliver.at"), "both views select one step");

        await tab.click(".picture-speed");
        await tab.press("s");
        assert.equal(await tab.value("page.picture.speed"), 4);
        await tab.click(".picture-play");
        for (let tries = 0; tries < 100 && (await index()) < 12; ++tries) await pause(100);
        await tab.press(" ");
        const paused = await index();
        assert.ok(paused >= 12, "it plays");
        await pause(1000);
        assert.equal(await index(), paused, "it pauses");

        await tab.press("Home");
        await tab.press("f");
        assert.match((await see(tab)).caption, /worker-2 crashes/);

        await tab.send("Emulation.setEmulatedMedia", {features: [{name: "prefers-reduced-motion", value: "reduce"}]});
        await tab.value("page.picture.go(5), page.picture.go(6), page.picture.go(7), page.picture.go(8)");
        assert.equal(await flying(), 0);
        assert.equal(await tab.value("document.getAnimations().length"), 0);

        await tab.press("w");
        assert.equal(
            await tab.value(`document.getElementById("diagram").checkVisibility({visibilityProperty: true})`),
            true,
        );
        assert.equal(await tab.value("page.picture.root.checkVisibility()"), false);
        assert.deepEqual(tab.complaints, []);
        await tab.close();
    },

    async "a trace of 20,000 steps opens quickly"(browser) {
        const settings = ["workload.runs=1000", "worker.count=12"].flatMap((setting) => ["--set", setting]);
        const tab = await browser.open(report("ack-after-work", ...settings, "--explain-seconds", "0"));
        assert.equal(await tab.value("page.trial.steps.length"), 20_000);
        const before = await tab.busy();
        await tab.press("w");
        await tab.press("End");
        const took = (await tab.busy()) - before;
        assert.ok(took < 3000, `it took ${took} ms`);
        assert.deepEqual((await see(tab)).flaws, []);
        assert.deepEqual(tab.complaints, []);
        await tab.close();
    },
};

const browser = await Browser.start(program);
try {
    for (const [name, check] of Object.entries(checks)) {
        await check(browser);
        console.log(`  ok the picture: ${name}`);
    }
} finally {
    await browser.stop();
}
