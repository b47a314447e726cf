// Pages where they cannot be used: printed on A4, and read without a script.
//
//     node tests/page/paper_test.mjs CHROMIUM REPORT.html...

import assert from "node:assert/strict";
import {resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, ...reports] = process.argv.slice(2);
const width_of_paper = 703; // Pixels: 210 mm without two margins of 12 mm.
const most_sheets = 16;

/** Texts that would end beyond the paper. */
const cut = `[...document.querySelectorAll("#page *")].filter((each) => each.checkVisibility() &&
    [...each.childNodes].some((child) => child.nodeType === Node.TEXT_NODE && child.data.trim()) &&
    each.getBoundingClientRect().right > ${width_of_paper}).map((each) => each.outerHTML.slice(0, 120))`;

const browser = await Browser.start(program);
for (const report of reports) {
    const tab = await browser.open(pathToFileURL(resolve(report)).href, {width: width_of_paper});
    const rows = await tab.value("page.diagram.rows.length");
    await tab.send("Emulation.setEmulatedMedia", {media: "print"});
    await tab.value(`dispatchEvent(new Event("beforeprint"))`);
    await tab.settle();
    assert.deepEqual(await tab.value(cut), [], `${report}: all is on the paper`);
    const printed = await tab.value(`document.querySelectorAll("#diagram .row").length`);
    const note = await tab.value(`document.querySelector("#diagram .cut").textContent`);
    assert.ok(
        printed === rows || note.startsWith(`This printout has the ${printed} rows`),
        `${printed} of ${rows}: ${note}`,
    );
    await tab.value(`dispatchEvent(new Event("afterprint"))`);
    assert.equal(await tab.value("page.diagram.rows.length"), rows, "as before");
    await tab.send("Emulation.setEmulatedMedia", {media: ""});

    const {data} = await tab.send("Page.printToPDF", {preferCSSPageSize: true});
    const sheets = Buffer.from(data, "base64")
        .toString("latin1")
        .match(/\/Type \/Page\b[^]*?\/MediaBox \[[^\]]*\]/g);
    assert.ok(sheets.length >= 2 && sheets.length <= most_sheets, `${report}: ${sheets.length} sheets`);
    for (const sheet of sheets) assert.match(sheet, /\[0 0 59[45]\S* 84[12]\S*\]$/, "A4");
    const {about} = await tab.value(`JSON.parse(document.getElementById("trace").textContent)`);
    assert.deepEqual(tab.complaints, []);

    await tab.without_script();
    await tab.load(pathToFileURL(resolve(report)).href);
    const shown = (selector) =>
        tab.value(`[...document.querySelectorAll("#static ${selector}")]
        .filter((each) => each.checkVisibility()).map((each) => each.textContent)`);
    const broken = about.promises.find(({why, expected}) => why?.length && expected !== "nothing");
    assert.equal((await shown("ol li")).length, broken?.why.length ?? 0, "why");
    assert.ok((await shown("h1"))[0].includes(broken?.evidence ?? "no promise broke"), "the verdict");
    assert.equal(
        (await shown("svg text")).some((text) => text.startsWith("BROKEN: ")),
        Boolean(broken),
        "the diagram",
    );
    assert.ok((await shown("td")).length > 0, "the tables");
    console.log(`  ok ${report}: ${sheets.length} sheets`);
    await tab.close();
}
await browser.stop();
