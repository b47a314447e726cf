// Reads the pictures of a sweep where they stand on half a page: all is legible, and nothing hides anything.
//
//     node tests/page/sweep_test.mjs CHROMIUM FOLDER...
//
// Each folder is one that `redeliver sweep --out` wrote: sweep.svg, lag.svg, sweep.json.

import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import {join, resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, ...folders] = process.argv.slice(2);
const width_of_paper = 703; // Pixels: 210 mm without two margins of 12 mm.
const smallest_letters = 12; // 9 points.

const texts = `[...document.querySelectorAll("text")].map((each) => {
    const {left, top, right, bottom} = each.getBoundingClientRect();
    const scale = each.getScreenCTM().a;
    return {text: each.textContent, left, top, right, bottom, size: parseFloat(getComputedStyle(each).fontSize) * scale};
})`;

/** Boxes of letters have air above and below. */
const overlap = (one, other) =>
    one.left < other.right &&
    other.left < one.right &&
    one.top + 4 < other.bottom - 4 &&
    other.top + 4 < one.bottom - 4;

function assert_legible(all) {
    assert.ok(all.length > 8, `${all.length} texts`);
    for (const each of all) {
        assert.ok(each.size >= smallest_letters, `${each.text}: ${each.size} pixels high`);
        assert.ok(each.left >= 0 && each.right <= width_of_paper, `${each.text} is cut off`);
        const hidden = all.find((other) => other !== each && overlap(each, other));
        assert.ok(!hidden, `${each.text} and ${hidden?.text} are in the same place`);
    }
}

const settings_of = (values) => Object.entries(values).map(([path, value]) => `${path}=${value}`).join(" ");

/** Each line reaches the peak of its row, as a reader would read it off the axis. */
async function assert_lag(tab, rows) {
    assert_legible(await tab.value(texts));
    const lines = await tab.value(`[...document.querySelectorAll("path.lag")].map((each) =>
        ({settings: each.textContent, top: each.getBBox().y, bottom: each.getBBox().y + each.getBBox().height}))`);
    assert.equal(lines.length, Math.min(rows.length, 8));
    const [zero, next] = await tab.value(`[...document.querySelectorAll("text[text-anchor=end]")]
        .map((each) => ({lag: Number(each.textContent.replaceAll(",", "")), y: Number(each.getAttribute("y"))}))
        .filter(({lag}) => lag >= 0)`);
    for (const {settings, top, bottom} of lines) {
        const {backlog} = rows.find(({values}) => settings_of(values) === settings);
        assert.equal(Math.round(((bottom - top) / (zero.y - next.y)) * next.lag), backlog, settings);
    }
    assert.deepEqual(tab.complaints, []);
}

const browser = await Browser.start(program);
for (const folder of folders) {
    const {rows} = JSON.parse(readFileSync(join(folder, "sweep.json"), "utf8"));
    const open = (file) =>
        browser.open(pathToFileURL(resolve(folder, file)).href, {width: width_of_paper, height: 600});
    await assert_lag(await open("lag.svg"), rows);
    const tab = await open("sweep.svg");
    const all = await tab.value(texts);
    assert_legible(all);
    // Whoever points at one reads its row. What is no curve of its own stays at one value, which is written.
    const points = await tab.value(
        `[...document.querySelectorAll("circle.measured > title")].map((each) => each.textContent)`,
    );
    const own = rows.map(
        ({values, worked_twice}) =>
            `${settings_of(values)}: worked_twice ${worked_twice.toLocaleString("en")}, recovery `,
    );
    assert.ok(points.length > 0 && new Set(points).size === points.length, "every point is another one");
    for (const each of points)
        assert.ok(own.some((row) => each.startsWith(row)), `${each} stands in no row`);
    const written = all.map((each) => each.text).join("\n");
    for (const path of Object.keys(rows[0].values)) {
        const name = path.split(".").at(-1);
        const values = new Set(rows.map((row) => row.values[path]));
        assert.ok(values.size === 1 || written.includes(name), `${name} is not named`);
    }
    assert.deepEqual(tab.complaints, [], "nothing to complain of");
    console.log(`  ok ${folder}: ${points.length} points, ${all.length} texts`);
}
await browser.stop();
