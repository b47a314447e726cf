// Does what a reader can do to a report.html in a real browser, and looks at what comes of it.
//
//     node tests/page/page_test.mjs CHROMIUM REPORT.html...
//
// Needs Node.js and a Chromium, and nothing else. Says which test failed and exits with 1.

import {existsSync} from "node:fs";
import {resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";
import {complaint, names} from "./readers.mjs";

const [program, ...reports] = process.argv.slice(2);
if (!program || reports.length === 0 || !reports.every((report) => existsSync(report))) {
    console.error("usage: node page_test.mjs CHROMIUM REPORT.html...");
    process.exit(64);
}

const browser = await Browser.start(program);
let failures = 0;
for (const report of reports) {
    const address = pathToFileURL(resolve(report)).href;
    console.log(report);
    for (const name of names) {
        const wrong = await complaint(browser, address, name);
        console.log(wrong ? `  FAILED ${name}: ${wrong}` : `  ok ${name}`);
        if (wrong) failures += 1;
    }
}
await browser.stop();
console.log(failures === 0 ? "all is well" : `${failures} failed`);
// A test that has timed out may still be waiting, which would keep the process alive.
process.exit(failures === 0 ? 0 : 1);
