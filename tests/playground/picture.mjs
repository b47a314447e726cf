// Takes docs/playground.png, the picture in the manual.
//
//     node tests/playground/picture.mjs CHROMIUM PLAYGROUND.html

import {writeFileSync} from "node:fs";
import {pathToFileURL} from "node:url";
import {Browser, pause} from "../page/browser.mjs";

const [program, page] = process.argv.slice(2);
const browser = await Browser.start(program);
try {
    const tab = await browser.open(pathToFileURL(page).href, {width: 1280, height: 860});
    await tab.prefer("light");
    while (!(await tab.value("document.body.dataset.state"))) await pause(50);
    await tab.value(`document.querySelector('[data-verb="ack"] .words').focus()`);
    await tab.press("Home");
    await tab.click("#prove");
    while (!(await tab.value("Boolean(document.querySelector('.apply'))"))) await pause(50);
    writeFileSync(new URL("../../docs/playground.png", import.meta.url), await tab.screenshot());
} finally {
    await browser.stop();
}
