// Opens one report of each kind on a laptop and on a phone. Nothing is cut off, axe finds nothing, and what a page says
// agrees with its trial.
//
//     node tests/page/reports_test.mjs CHROMIUM REDELIVER AXE.js FOLDER

import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {mkdirSync, readFileSync} from "node:fs";
import {resolve} from "node:path";
import {fileURLToPath, pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";
import {clippedTexts} from "./clipping.mjs";

const [program, redeliver, axe, folder] = process.argv.slice(2);
const inProject = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const address = (name) => pathToFileURL(resolve(folder, name, "report.html")).href;
// A row of the timeline abbreviates its step. The raw steps and a server's tables scroll inside their panels.
const abbreviated = ".scroller, #at_text, .raw_scroller, .tables";

function write(out, code, ...words) {
    const {status, stdout, stderr} = spawnSync(redeliver, [words[0], "--out", out, ...words.slice(1)], {cwd: folder, encoding: "utf8"});
    assert.equal(status, code, stdout + stderr);
}

mkdirSync(folder, {recursive: true});
write("suite", 1, "run", "ack-after-work", "--set", "worker.acknowledge=before_work", "--seeds", "3");
write("stories", 0, "run", "crash-before-xack", "lost-update", "cancel-overtakes-booking");
write("script", 1, "explore", inProject("scenarios/exercises/harmless-repeat.js"), "--only", "crash");
write("application", 1, "review", inProject("tests/tester/corpus/shop-naive.jsonl.gz"));
const worker = ["python3", "-B", inProject("tests/page/talking_worker.py"), "no_unique_key", "{name}", ".", "x"];
write("worker", 1, "test", "--effects", "cat done.txt", "--only", "killed-before", "--messages", "1", "--", ...worker);
write("restart", 0, "report", "killed-process-forgets-nothing", "--no-hints");
write("cost", 0, "report", "crash-before-xack", "--no-hints", "--set", "expect={}");
write("design", 0, "report", "lost-update");
write("kafka", 0, "report", "commit-after-work", "--no-hints");
const pages = [
    ...["suite", "suite/ack-after-work/1", "stories", "script", "script/harmless-repeat/card_exactly_once"],
    ...["application", "application/lost", "worker", "worker/twice-o-1", "design"],
];

const browser = await Browser.start(program);
const tab = await browser.open("about:blank", {script: `${clippedTexts}`});
const all = (selector, expression) => tab.value(`[...document.querySelectorAll(${JSON.stringify(selector)})].map((each) => ${expression})`);

async function flawsOf(name) {
    await tab.load(address(name));
    await tab.value(`document.querySelector("style").append("* { content-visibility: visible !important; }")`);
    await all(".overview details", "each.open = true");
    for (let frames = 0; frames < 2; ++frames) await tab.settle();
    await tab.value(`${readFileSync(axe, "utf8")}; undefined`);
    const {violations} = await tab.value(`axe.run(document, {resultTypes: ["violations"], preload: false})`);
    const clipped = await tab.value(`clippedTexts(${JSON.stringify(abbreviated)})`);
    return [...clipped.slice(0, 3), ...violations.map(({id, nodes}) => `axe ${id}: ${nodes[0].html.slice(0, 100)}`)];
}

async function checkTrialPages() {
    await tab.load(address("worker/twice-o-1"));
    await tab.value("by_id('workbench').scrollIntoView()");
    await tab.settle();
    assert.deepEqual(await all(".row.is-broken .what", "each.scrollWidth <= each.clientWidth && each.textContent"), ["takes effect again"]);

    assert.match(await tab.value("document.body.innerText"), /o-1 is processed again \(2 effects where the baseline has 1\)/);

    await tab.load(address("kafka"));
    const reasons = await tab.value("page.trial.about.promises.find(({name}) => name === 'handled_once').why.map(({text}) => text)");
    assert.equal(reasons.filter((each) => each.includes("the group has not committed that offset")).length, 1, reasons.join("\n"));

    await tab.load(address("design"));
    const choices = await all(".knobs option", "each.textContent");
    assert.deepEqual(choices.filter((each) => /^[[{]/.test(each)), [], "a change is named in words");
    const fixes = await tab.value("page.trial.about.explanation.passing");
    assert.deepEqual(choices.filter((each) => each.includes("✓")).sort(), fixes.map((each) => `${each}  ✓ keeps it`).sort());
    assert.ok(choices.includes("kafka  (holds in this trial only)"), choices.join("\n"));

    await tab.load(address("suite/ack-after-work/1"));
    assert.match(await tab.value(`getComputedStyle(document.querySelector(".story"), "::before").content`), /as it was written/);
    await tab.click(".promise .step");
    assert.deepEqual(await all(".row.now", "each.getBoundingClientRect().bottom <= innerHeight"), [true], "See step N shows that step");
    await tab.click(`[data-toggle="scale"]`);
    assert.equal(await tab.value("document.activeElement.dataset.toggle"), "scale");

    await tab.load(address("cost"));
    assert.deepEqual(await all(".name.cost + .cells .stretch", "each.classList[1]"), ["open", "cost"]);

    await tab.load(`${address("restart")}#view=picture`);
    const captions = await tab.value("page.picture.frames.map(({key, values}) => pictureText(pictureWords[`picture.${key}`], values))");
    assert.deepEqual(captions.filter((each) => /^redis (restarts|is running)/.test(each)), ["redis is running again."]);
}

async function checkSuitePage() {
    await tab.load(address("stories"));
    const found = async (words) => {
        await tab.choose("#words", words);
        return all(".tale:not([hidden]) summary b", "each.textContent");
    };
    assert.deepEqual(await found("rabbitmq"), ["lost-update"]);
    assert.deepEqual(await found("pipeline"), ["lost-update", "cancel-overtakes-booking"]);
    assert.deepEqual(await all(".reached:not(:has(li))", "1"), []);
    const [command] = await all("#story-lost-update .replay .command code", "each.textContent");
    const {stdout} = spawnSync(redeliver, [...command.split(" ").slice(1), "--json"], {encoding: "utf8"});
    assert.ok(JSON.parse(stdout).verdicts.some(({verdict}) => verdict === "violated"), command);
}

try {
    const flaws = [];
    for (const [width, height] of [[1280, 720], [390, 844]]) {
        await tab.resize(width, height);
        for (const name of pages) for (const flaw of await flawsOf(name)) flaws.push(`${name} at ${width} px: ${flaw}`);
    }
    console.log(flaws.join("\n") || `  ok ${pages.length} reports at two sizes`);
    process.exitCode = flaws.length > 0 ? 1 : 0;
    await checkTrialPages();
    await checkSuitePage();
    assert.deepEqual(tab.complaints, []);
} finally {
    await browser.stop();
}
