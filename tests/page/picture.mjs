// Takes the picture of a page as it opens on a laptop, for the manual.
//
//     node tests/page/picture.mjs CHROMIUM REPORT.html

import {writeFileSync} from "node:fs";
import {resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, report] = process.argv.slice(2);
const browser = await Browser.start(program);
const tab = await browser.open(pathToFileURL(resolve(report)).href);
await tab.prefer("light");
await tab.settle();
writeFileSync(new URL("../../docs/page.png", import.meta.url), await tab.screenshot());
await browser.stop();
