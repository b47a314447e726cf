// Kills every process at every frame of two lessons, compares each ending with `redeliver replay`, and wins the challenges.
//
//     node tests/page/course_kill_test.mjs CHROMIUM REDELIVER AXE.js FOLDER [--short]
//
// The pages go into FOLDER. --short kills only in the first lesson.

import assert from "node:assert/strict";
import {execFileSync, spawnSync} from "node:child_process";
import {copyFileSync, mkdirSync, readdirSync, readFileSync} from "node:fs";
import {join, resolve} from "node:path";
import {fileURLToPath, pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, redeliver, axe, folder, option] = process.argv.slice(2);
// One lesson has the chat system's gateway and workers, and the other has a pipeline.
const lessons = ["ack-last", "charge-key"].slice(0, option === "--short" ? 1 : undefined);
const site = join(folder, "site");
const address = (name, part = "") => `${pathToFileURL(resolve(site, `${name}.html`)).href}${part}`;
const dataOf = (name) => JSON.parse(readFileSync(join(site, `${name}.html`), "utf8").match(/id="course-data">(.*?)<\/script>/s)[1]);

function writeSite() {
    const source = fileURLToPath(new URL("../../scenarios/lessons", import.meta.url));
    const chosen = join(folder, "lessons");
    mkdirSync(chosen, {recursive: true});
    for (const file of readdirSync(source))
        if (file.startsWith("challenge-") || lessons.includes(file.slice(3, -5))) copyFileSync(join(source, file), join(chosen, file));
    execFileSync(redeliver, ["course", "--lessons", chosen, "--out", site], {stdio: "pipe"});
}

/** Runs in the page. Shows a frame, and returns what it says. */
function showFrame(index) {
    const slider = document.querySelector(".picture-slider");
    slider.value = index;
    slider.dispatchEvent(new Event("input"));
    const texts = (selector) => [...document.querySelectorAll(selector)].map((each) => each.textContent);
    return {
        caption: texts(".picture-caption")[0],
        clock: texts(".picture-clock")[0],
        counters: texts(".picture-count").map(Number),
        rows: texts(".picture-row .picture-token"),
        dead: [...document.querySelectorAll(`.picture-box[data-status="dead"]`)].map((each) => each.dataset.node),
    };
}

/** Runs in the page. */
function allFrames() {
    return Array.from({length: Number(document.querySelector(".picture-slider").max) + 1}, (_, index) => showFrame(index));
}

/** Runs in the page. Returns to a trial with a click on `reset`, kills, and returns the new trial. */
function killAt(reset, index, node) {
    document.querySelector(reset).click();
    showFrame(index);
    document.querySelector(`[data-kills="${node}"]`).click();
    const result = document.querySelector(".result");
    const frames = allFrames();
    showFrame(index);
    return {
        kill: document.querySelector(".screen").dataset.kill,
        message: result.textContent,
        outcome: result.querySelector(".badge")?.dataset.outcome,
        boxes: [...document.querySelectorAll(".picture-box")].map((each) => each.dataset.node),
        pausedStep: Number(document.querySelector(".picture-root").dataset.step),
        frames,
    };
}

function replay({story, set = []}, faults) {
    const settings = [...set, `faults=${JSON.stringify(faults)}`].flatMap((each) => ["--set", each]);
    const {stdout, stderr} = spawnSync(redeliver, ["replay", story, "--all", "--json", ...settings], {encoding: "utf8"});
    assert.ok(stdout, stderr);
    return JSON.parse(stdout);
}

function compareWithReplay({lesson, kills}, node, index, {kill, outcome, pausedStep, frames}, label) {
    const {steps, faults, verdicts, end_us} = replay(lesson, kills.shared[kills.trials[kill].faults]);
    assert.ok(faults.every(({fired}) => fired), label);
    const crash = steps.findLast(({kind}) => kind === "Crashed");
    assert.equal(crash.actor, node, label);
    const crashes = (list) => list.filter(({caption}) => / crashes/.test(caption)).length;
    assert.equal(crashes(frames.slice(index + 1)), 1, `${label}: the kill is not the only later fault`);
    assert.ok(crash.number > pausedStep, `${label}: the crash comes before the pause`);
    assert.ok(frames.slice(index).some(({dead}) => dead.includes(node)), `${label}: the picture shows no crash`);

    // The frame of a wait stands for the polls during that wait too.
    const isWait = /^[\d.]+ m?s (later|pass)/.test(frames[index].caption);
    const begun = steps.slice(pausedStep, crash.number).filter(({kind, actor}) => actor === node && kind === "Sent");
    if (!isWait) assert.deepEqual(begun, [], `${label}: the process sends another request before it dies`);

    const executions = steps.filter(({kind}) => kind === "WorkStarted");
    const effects = steps.filter(({kind, what}) => kind === "ReplyStored" || what === "call to card");
    const last = frames.at(-1);
    assert.deepEqual(last.counters.slice(1), [executions.length, effects.length], label);
    assert.ok(Math.abs(parseFloat(last.clock) - end_us / 1e6) < 0.1, `${label}: ends at ${last.clock}`);
    const broken = verdicts.filter(({promise, verdict}) => lesson.promises.includes(promise) && verdict === "violated");
    const isTwice = broken.some(({evidence}) => /replies|second/.test(evidence));
    assert.equal(outcome, broken.length === 0 ? "once" : isTwice ? "twice" : "lost", label);
}

/** Returns the endings that the kills have reached. */
async function killEverywhere(tab, name) {
    const data = dataOf(name);
    const outcomes = [];
    await tab.load(address(name, "#break"));
    const nodes = await tab.value(`[...document.querySelectorAll(".kill")].map((each) => each.dataset.kills)`);
    assert.deepEqual([...nodes].sort(), name === "ack-last" ? ["gateway-1", "worker-1", "worker-2"] : ["billing-1"]);
    // The first option shows the lesson's own crash, and the other button a trial without faults.
    for (const reset of [".switch .option", ".baseline"]) {
        await tab.click(reset);
        const before = await tab.value("allFrames()");
        const boxes = await tab.value(`[...document.querySelectorAll(".picture-box")].map((each) => each.dataset.node)`);
        for (const [index, frame] of before.entries())
            for (const node of nodes) {
                const label = `${name}, ${reset}, ${node} at "${frame.caption}"`;
                const after = await tab.value(`killAt(${JSON.stringify(reset)}, ${index}, "${node}")`);
                if (frame.dead.includes(node) || index === before.length - 1) {
                    assert.equal(after.kill, undefined, label);
                    assert.match(after.message, /already dead|trial is over/, label);
                    continue;
                }
                assert.notEqual(after.kill, undefined, `${label}: ${after.message}`);
                assert.deepEqual(after.frames.slice(0, index + 1), before.slice(0, index + 1), label);
                assert.deepEqual(boxes.filter((box) => !after.boxes.includes(box)), [], `${label}: boxes vanish`);
                compareWithReplay(data, node, index, after, label);
                outcomes.push(after.outcome);
            }
    }
    return outcomes;
}

const textOf = (tab, selector) => tab.value(`document.querySelector(${JSON.stringify(selector)})?.textContent`);

async function pauseAt(tab, caption) {
    const index = (await tab.value("allFrames()")).findIndex((frame) => frame.caption.includes(caption));
    assert.ok(index >= 0, `no frame says: ${caption}`);
    await tab.value(`showFrame(${index})`);
}

/** The keys kill as the mouse does. A second kill replaces the first, but only from a frame before it. */
async function checkKeysAndSecondKill(tab) {
    await tab.load(address("ack-last", "#break"));
    await tab.click(".baseline");
    await pauseAt(tab, "commits the reply");
    await tab.press("k");
    assert.equal(await tab.value("document.activeElement.dataset.kills"), "worker-1", "K first selects the process that acts");
    await tab.press(" ");
    assert.equal(await textOf(tab, ".picture-caption"), "worker-1 crashes before its XACK was sent.");
    assert.match(await textOf(tab, ".result"), /twice/);

    await tab.click(`[data-kills="worker-2"]`);
    assert.match(await textOf(tab, ".result"), /twice.*has one kill/);
    await pauseAt(tab, "starts to work");
    await tab.click(`[data-kills="worker-1"]`);
    await tab.value(`document.querySelector(".kill").dispatchEvent(new MouseEvent("click", {detail: 2}))`);
    assert.equal(await textOf(tab, ".refusal"), undefined, "a double click is one kill");
    assert.equal(await textOf(tab, ".picture-caption"), "worker-1 crashes in the middle of its work.");
    assert.match(await textOf(tab, ".result"), /once/);
}

/** Runs in the page. Follows the hints from every kill, and returns what the page says after each win. */
function followKillHints() {
    const text = (selector) => document.querySelector(selector)?.textContent;
    const nodes = [...document.querySelectorAll(".kill")].map((each) => each.dataset.kills);
    const length = allFrames().length;
    const results = new Map();
    const tryKill = (node, index) => {
        const {kill, frames} = killAt(".again", index, node);
        return {kill, hint: text(".way"), win: text(".win"), ending: frames.at(-1).caption};
    };
    for (const node of nodes) for (let index = 0; index < length - 1; ++index) results.set(`${node} ${index}`, tryKill(node, index));
    return [...results].filter(([, {kill}]) => kill).map(([start]) => {
        let [node, index] = start.split(" ").map((word, place) => (place ? Number(word) : word));
        let direction = 1;
        for (let tries = 0; tries < 2 * length; ++tries) {
            const {hint, win, ending} = results.get(`${node} ${index}`) ?? {};
            if (win) return {start, win, ending};
            const [, named = node, when] = hint?.match(/kill (\S+?)(?: (later|earlier))?\.$/) ?? [];
            if (when) direction = when === "later" ? 1 : -1;
            if (named === node) index += direction;
            node = named;
        }
        return {start};
    });
}

/** Runs in the page. Follows the hints from a design, and returns how each design on the way looks. */
function followDesignHints(options) {
    const switches = [...document.querySelectorAll(".switch")];
    for (const [index, choice] of options.entries()) switches[index].querySelectorAll(".option")[choice].click();
    const looks = [];
    for (let tries = 0; tries <= switches.length; ++tries) {
        const badge = document.querySelector(".result .badge")?.dataset.outcome;
        allFrames();
        const {tone} = document.querySelector(".picture-caption").dataset;
        document.querySelector(".hint").click();
        const [, label, option] = document.querySelector(".way").textContent.match(/^Set “(.*)” to “(.*)”/) ?? [];
        if (!label) break;
        looks.push({badge, tone});
        const named = switches.find((each) => each.querySelector("h2").textContent === label);
        [...named.querySelectorAll(".option")].find((each) => each.textContent === option).click();
    }
    document.querySelector(".prove").click();
    return {looks, isWon: Boolean(document.querySelector(".win"))};
}

/** From every losing choice, the hints lead to a win. A losing design looks lost, and a win says what the picture shows. */
async function followHints(tab) {
    for (const {name} of dataOf("index").course.challenges) {
        const {lesson, forms} = dataOf(name);
        await tab.load(address(name));
        if (lesson.goal.breaks) {
            const ends = await tab.value(`(${followKillHints})()`);
            assert.ok(ends.length > 5, name);
            for (const {start, win, ending} of ends) assert.ok(win?.includes(ending), `${name}, from ${start}: ${win}`);
        }
        for (const {options, proof} of lesson.goal.survives ? forms : []) {
            const {looks, isWon} = await tab.value(`(${followDesignHints})(${JSON.stringify(options)})`);
            assert.ok(isWon, `${name}, from ${options}`);
            assert.equal(looks.length > 0, proof.failed > 0, `${name}, ${options}`);
            for (const {badge, tone} of looks) assert.ok(tone === "bad" && /lost|twice|broken/.test(badge), `${name}, ${options} looks won`);
        }
    }
}

/** Each challenge has a plausible attempt that fails, and one that wins. */
async function winChallenges(tab) {
    const kill = (caption, node) => async () => {
        await tab.click(".again");
        await pauseAt(tab, caption);
        await tab.click(`[data-kills="${node}"]`);
    };
    const prove = (...options) => async () => {
        for (const [index, choice] of options.entries()) await tab.click(`.switch:nth-child(${index + 1}) .option:nth-child(${choice})`);
        await tab.click(".prove");
    };
    const attempts = {
        "lose-a-message": [kill("starts to work", "worker-1"), kill("records", "gateway-1")],
        "charge-twice": [kill("adds a row", "billing-1"), kill("takes effect", "billing-1")],
        "strand-poison": [kill("starts to work", "worker-1"), kill("acknowledges", "worker-1")],
        "survive-every-crash": [prove(2, 2, 2), prove(2, 2, 3)],
        "charge-exactly-once": [prove(2, 2, 2), prove(2, 3, 2)],
    };
    await tab.load(address(lessons.at(-1), "#prove"));
    let next = await tab.value(`document.querySelector(".closing a").href`);
    for (const [index, [name, [miss, win]]] of Object.entries(attempts).entries()) {
        assert.equal(next, address(name));
        await tab.load(next);
        await miss();
        assert.deepEqual([await textOf(tab, ".win"), await textOf(tab, ".progress")], [undefined, `${5 - index} of 5 left`], name);
        await win();
        assert.match(await textOf(tab, ".win"), /^You win/, name);
        await tab.value(`${readFileSync(axe, "utf8")}; undefined`);
        const {violations} = await tab.value(`axe.run(document, {resultTypes: ["violations"], preload: false})`);
        assert.deepEqual(violations.map(({id, nodes}) => `${id}: ${nodes[0].html}`), [], name);
        next = await tab.value(`document.querySelector(".win a").href`);
        assert.equal(await tab.value("location.search"), "", "an address that is shared carries no wins");
    }
    await tab.load(address("index"));
    assert.match(await textOf(tab, ".challenges"), /You have won all 5/);
}

writeSite();
const browser = await Browser.start(program);
try {
    const tab = await browser.open("about:blank", {width: 1280, height: 720, script: `${showFrame}\n${allFrames}\n${killAt}`});
    await tab.send("Emulation.setEmulatedMedia", {features: [{name: "prefers-reduced-motion", value: "reduce"}]});
    for (const name of lessons) {
        const outcomes = await killEverywhere(tab, name);
        assert.ok(outcomes.includes("once") && outcomes.includes("twice"), name);
        console.log(`course: ${outcomes.length} kills in ${name} end as their replays do`);
    }
    await checkKeysAndSecondKill(tab);
    await winChallenges(tab);
    await followHints(tab);
    assert.deepEqual(tab.complaints, []);
} finally {
    await browser.stop();
}
