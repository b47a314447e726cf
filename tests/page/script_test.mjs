// The page of a script's trial shows the script as text, and marks the line of the selected step.
// FOLDER gets the page, and a picture of each view.
//
//     node tests/page/script_test.mjs CHROMIUM REDELIVER AXE.js FOLDER

import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {mkdirSync, readFileSync, writeFileSync} from "node:fs";
import {resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, redeliver, axe, folder] = process.argv.slice(2);
const markup = "</script><x onclick=alert(1)>&lt;<!--";
// The comments make the script longer than its panel.
const lines = [
    "workload({runs: 2});",
    `onRequest((m) => redis.set("slot", m.id)); // ${markup}`,
    ...Array(60).fill("//"),
    'loop("worker", {pause: "1s"}, async () => {',
    '    const id = await redis.get("slot");',
    "",
    '    if (id) await redis.del("slot");',
    '    if (id) note(id, "ran");',
    "});",
    'promise.each("No job runs", (m, {notes}) => notes.some((each) => each.message === m.id) ? "runs" : undefined);',
];
mkdirSync(folder, {recursive: true});
writeFileSync(resolve(folder, "slot.js"), `${lines.join("\n")}\n`);
const {stderr} = spawnSync(redeliver, ["report", "slot.js", "--out", "."], {cwd: folder, encoding: "utf8"});
assert.equal(stderr, "");
const [about, ...steps] = readFileSync(resolve(folder, "trace.jsonl"), "utf8").trimEnd().split("\n").map((line) => JSON.parse(line));

const {definitions} = JSON.parse(readFileSync(new URL("../../docs/schemas/trace.schema.json", import.meta.url), "utf8"));
assert.deepEqual(Object.keys(about).filter((key) => !definitions.head.properties[key]), [], "keys that the schema lacks");
assert.deepEqual(steps.flatMap(Object.keys).filter((key) => !definitions.step.properties[key]), [], "keys that the schema lacks");

/** The numbers of the marked lines that are in view of their panel. */
const marked = (tab) =>
    tab.value(`[...document.querySelectorAll(".script_line[aria-current]")].filter((row) => {
        const [inner, outer] = [row, row.parentElement].map((each) => each.getBoundingClientRect());
        return row.checkVisibility({visibilityProperty: true}) && inner.top >= outer.top - 1 && inner.bottom <= outer.bottom + 1;
    }).map((row) => Number(row.firstChild.textContent))`);

async function expectAccessible(tab, name) {
    await tab.value("document.getElementById('workbench').scrollIntoView()");
    writeFileSync(resolve(folder, `${name}.png`), await tab.screenshot());
    assert(await tab.value("document.documentElement.scrollWidth <= innerWidth"), "the page scrolls sideways");
    const {violations} = await tab.value("axe.run(['#script', '#why'])");
    assert.deepEqual(violations.map(({id, nodes}) => `${id}: ${nodes[0].target}`), []);
}

const browser = await Browser.start(program);
try {
    const tab = await browser.open(pathToFileURL(resolve(folder, "report.html")).href, {width: 1280, height: 720});
    await tab.value(readFileSync(axe, "utf8"));
    const texts = (selector) => tab.value(`[...document.querySelectorAll("${selector}")].map((each) => each.textContent)`);
    assert.deepEqual(await texts(".script_line code"), lines);
    assert.deepEqual(await texts("x"), [], "no text becomes an element");
    assert((await texts("#why .source")).includes('line 67: if (id) note(id, "ran");'));

    for (const [line, [{number}]] of Map.groupBy(steps, (step) => step.script_line)) {
        await tab.value(`redeliver.go(${number})`);
        assert.deepEqual(await marked(tab), line ? [line] : [], `step ${number}`);
    }
    await tab.click(".script_line:nth-child(2) button");
    assert.equal(steps[(await tab.value("redeliver.at")) - 1].script_line, 2);
    await expectAccessible(tab, "timeline");

    await tab.click("#picture_button");
    const seen = new Set();
    for (let frame = 0; frame < (await tab.value("page.picture.length")); ++frame) {
        await tab.value(`page.picture.go(${frame})`);
        for (const line of await marked(tab)) seen.add(line);
    }
    assert(seen.has(2) && seen.has(66), `the picture marks only the lines ${[...seen]}`);
    await expectAccessible(tab, "picture");

    await tab.click("#picture_button");
    await tab.resize(390, 844);
    await tab.prefer("dark");
    await tab.value(`redeliver.go(${steps.find((step) => step.script_line === 66).number})`);
    assert.deepEqual(await marked(tab), [66]);
    await expectAccessible(tab, "phone");
    assert.deepEqual(tab.complaints, []);
    console.log("  ok the script follows the selected step");
} finally {
    await browser.stop();
}
