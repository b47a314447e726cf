// Reads the pages about many trials as their readers do, and follows their links.
//
//     node tests/page/suite_test.mjs CHROMIUM FOLDER...
//
// Each folder is one that `redeliver run --out` or `explore --out` wrote: report.html, report.json.

import assert from "node:assert/strict";
import {existsSync, readFileSync} from "node:fs";
import {dirname, join, resolve} from "node:path";
import {fileURLToPath, pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, ...folders] = process.argv.slice(2);
const browser = await Browser.start(program);

/** What is read without any script: the verdict, a line for each story, what was found. */
async function check_words(tab, report) {
    const heading = await tab.value(`document.querySelector("h1").textContent`);
    assert.equal(/gave (its|their) expected/.test(heading), report.as_expected, heading);
    const names = await tab.value(`[...document.querySelectorAll(".tale summary b")].map((each) => each.textContent)`);
    assert.deepEqual(names.sort(), report.stories.map(({name}) => name).sort(), "stories");
    const found = await tab.value(`document.querySelectorAll(".found").length`);
    assert.equal(found, report.stories.filter((story) => !story.as_expected).length, "findings");
}

async function check_filter(tab, report) {
    const shown = `[...document.querySelectorAll(".tale")].filter((story) => story.offsetParent).length`;
    await tab.choose("#words", report.stories[0].name);
    assert.ok((await tab.value(shown)) >= 1, "its name finds a story");
    await tab.choose("#words", "no such words");
    assert.equal(await tab.value(shown), 0, "other words find none");
    await tab.choose("#words", "");
    await tab.choose("#outcome", "as_expected");
    assert.equal(await tab.value(shown), report.stories.filter((story) => story.as_expected).length, "by outcome");
    await tab.choose("#outcome", "");
    assert.equal(await tab.value(shown), report.stories.length, "all again");
}

/** Links to files lead to files, and those to pages open them at the violation. */
async function check_links(tab, folder) {
    const links = await tab.value(`[...document.querySelectorAll("a")].map((link) => link.href)`);
    const own = pathToFileURL(resolve(folder, "report.html")).href;
    const outside = [...new Set(links.filter((link) => !link.startsWith(own + "#")))];
    for (const link of outside) assert.ok(existsSync(fileURLToPath(link.split("#")[0])), link);
    const anchors = links.filter((link) => link.startsWith(own + "#")).map((link) => link.split("#")[1]);
    const missing = await tab.value(`${JSON.stringify(anchors)}.filter((id) => !document.getElementById(id))`);
    assert.deepEqual(missing, [], "parts of the page");
    const openings = await tab.value(`[...document.querySelectorAll("a.button")].map((link) => link.href)`);
    for (const link of openings) {
        const page = await browser.open(link);
        const broken = JSON.parse(readFileSync(join(dirname(fileURLToPath(link.split("#")[0])), "trace.jsonl"), "utf8").split("\n")[0])
            .promises.filter(({verdict}) => verdict === "violated").map(({step}) => step);
        const step = Number(new URL(link).hash.match(/step=(\d+)/)[1]);
        assert.ok(broken.includes(step), `${link} opens where a promise breaks`);
        assert.deepEqual(page.complaints, []);
        await page.close();
    }
    return outside.length;
}

async function check_width(tab) {
    await tab.resize(390, 844);
    await tab.settle();
    const overhang = await tab.value("document.documentElement.scrollWidth - innerWidth");
    assert.ok(overhang <= 0, `${overhang} pixels wider than a telephone`);
}

let failed = false;
for (const folder of folders) {
    try {
        const report = JSON.parse(readFileSync(join(folder, "report.json"), "utf8"));
        const tab = await browser.open(pathToFileURL(resolve(folder, "report.html")).href);
        if (report.stories) {
            await check_words(tab, report);
            await check_filter(tab, report);
        }
        const links = await check_links(tab, folder);
        await check_width(tab);
        assert.deepEqual(tab.complaints, [], "nothing to complain of");
        assert.ok(tab.requests.every((address) => /^(file|data|about):/.test(address)), "no request");
        console.log(`  ok ${folder}: ${report.stories?.length ?? 1} stories, ${links} links to files`);
        await tab.close();
    } catch (error) {
        failed = true;
        console.log(`  FAILED ${folder}: ${error.message.slice(0, 2000)}`);
    }
}
await browser.stop();
process.exitCode = failed ? 1 : 0;
