// The first screen of a finding's page has the terminal's title, the damage, the steps and the requirement.
// The index page has the table of effects.
// FOLDER gets a picture of each screen.
//
//     node tests/page/finding_test.mjs CHROMIUM REDELIVER FOLDER

import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {mkdirSync, writeFileSync} from "node:fs";
import {resolve} from "node:path";
import {fileURLToPath, pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, redeliver, folder] = process.argv.slice(2);
const screen = {width: 1280, height: 720};
mkdirSync(folder, {recursive: true});

/** The first finding of a recorded run. */
function review(name) {
    const evidence = fileURLToPath(new URL(`../tester/corpus/${name}.jsonl.gz`, import.meta.url));
    const run = spawnSync(redeliver, ["review", evidence, "--json", "--out", name], {cwd: folder, encoding: "utf8"});
    assert.equal(run.status, 1, run.stdout + run.stderr);
    return JSON.parse(run.stdout).findings[0];
}

const boxes = (tab, selector) =>
    tab.value(`[...document.querySelectorAll("${selector}")].map((each) => {
        const {left, right, top, bottom, height} = each.getBoundingClientRect();
        return {text: each.textContent, left, right, top, bottom, is_seen: height > 0 && bottom <= innerHeight};
    })`);

async function check_first_screen(browser, name) {
    const finding = review(name);
    const tab = await browser.open(pathToFileURL(resolve(folder, finding.page)).href, screen);
    writeFileSync(resolve(folder, `${name}.png`), await tab.screenshot());
    const shows = async (selector, text) =>
        assert.ok(
            (await boxes(tab, selector)).some((each) => each.is_seen && each.text.includes(text)),
            `${name}: the first screen lacks "${text}"`,
        );
    await shows("h1", `${finding.what}: ${finding.title}`);
    await shows("#verdict p", finding.damage);
    await shows("#prevented p, #prevented li", finding.untested_advice);
    const lines = await boxes(tab, "#verdict > p");
    const covered = lines.filter((line, i) => i > 0 && line.top < lines[i - 1].bottom - 1);
    assert.deepEqual(covered.map(({text}) => text), [], `${name}: lines that overlap the one before`);

    const steps = await boxes(tab, "ol.why > li");
    assert.ok(steps.length >= 3 && steps.length <= 12, `${name}: ${steps.length} steps`);
    assert.deepEqual(steps.filter((each) => !each.is_seen), [], `${name}: steps below the first screen`);
    assert.deepEqual(tab.complaints, []);
    return tab;
}

async function check_effects(browser, width) {
    const name = "cause-key-before-work";
    review(name);
    const tab = await browser.open(pathToFileURL(resolve(folder, name, "report.html")).href, {width, height: 1400});
    const rows = await boxes(tab, ".effect.in_window .effect_row > *");
    assert.deepEqual([rows[0].text, rows[2].text], ["INSERT seen", "A LOST payments"]);
    const is_open = () => tab.value(`document.querySelector(".effect.in_window pre").checkVisibility()`);
    assert.equal(await is_open(), false);
    await tab.value(`document.querySelector(".effect.in_window summary").click()`);
    assert.equal(await is_open(), true);
    assert.match((await boxes(tab, ".effect.in_window pre"))[0].text, /killed before: INSERT payments/);
    writeFileSync(resolve(folder, `effects-${width}.png`), await tab.screenshot());
    const cut = (await boxes(tab, ".effect_row > *, .found")).filter((each) => each.right > width);
    assert.deepEqual(cut, [], `at ${width} px`);
    const overflowing = await tab.value(`[...document.querySelectorAll(".effect_row")]
        .filter((row) => row.scrollHeight > row.clientHeight).map((row) => row.textContent)`);
    assert.deepEqual(overflowing, [], `at ${width} px`);
}

const browser = await Browser.start(program);
try {
    for (const width of [1280, 390]) await check_effects(browser, width);
    const race = await check_first_screen(browser, "lost-update");
    const held = await boxes(race, "ol.why > .held > :last-child");
    const other = await boxes(race, "ol.why > .other > :last-child");
    assert.ok(held.length > 0 && other.length > 0, "a race has steps of both requests");
    assert.ok(
        Math.max(...held.map(({right}) => right)) <= Math.min(...other.map(({left}) => left)) + 1,
        "the held request is left of the other one",
    );

    const crash = await check_first_screen(browser, "shop-naive");
    assert.deepEqual(await boxes(crash, ".race_heads"), []);
    console.log("  ok the first screen of a finding");
} finally {
    await browser.stop();
}
