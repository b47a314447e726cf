// Takes docs/lesson.png, the picture of a lesson in the manual: Break it, after every crash point has been tried.
//
//     node tests/page/lesson_picture.mjs CHROMIUM REDELIVER

import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {mkdtempSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, redeliver] = process.argv.slice(2);
const site = mkdtempSync(join(tmpdir(), "lesson-picture-"));
const browser = await Browser.start(program);
try {
    execFileSync(redeliver, ["course", "--out", site]);
    const tab = await browser.open("about:blank", {width: 1200, height: 700});
    const features = [
        {name: "prefers-color-scheme", value: "light"},
        {name: "prefers-reduced-motion", value: "reduce"},
    ];
    await tab.send("Emulation.setEmulatedMedia", {features});
    await tab.load(`${pathToFileURL(join(site, "ack-last.html")).href}#break`);
    await tab.value(`document.querySelectorAll(".step").forEach((step) => step.click())`);
    await tab.click(`.step:has([data-outcome="twice"])`);
    const picture = await tab.screenshot();
    assert.ok(picture.length < 150_000, `the picture takes ${picture.length} bytes`);
    writeFileSync(new URL("../../docs/lesson.png", import.meta.url), picture);
} finally {
    await browser.stop();
    rmSync(site, {recursive: true, force: true});
}
