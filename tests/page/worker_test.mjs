// Tests a real worker that processes a message twice, and follows the index page to that trial.
//
//     node tests/page/worker_test.mjs CHROMIUM REDELIVER FOLDER

import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {mkdirSync} from "node:fs";
import {resolve} from "node:path";
import {fileURLToPath, pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";

const [program, redeliver, folder] = process.argv.slice(2);
const worker = fileURLToPath(new URL("talking_worker.py", import.meta.url));
mkdirSync(folder, {recursive: true});
const run = spawnSync(
    redeliver,
    [
        ...["test", "--effects", "cat done.txt", "--only", "killed-before", "--messages", "1"],
        ...["--message", "order=o-{n} note=<x>", "--", "python3", "-B", worker, "no_unique_key", "{name}", ".", "<x>"],
    ],
    {cwd: folder, encoding: "utf8"},
);
assert.equal(run.status, 1, run.stdout + run.stderr);

const browser = await Browser.start(program);
try {
    const tab = await browser.open(pathToFileURL(resolve(folder, "out/report.html")).href);
    const texts = (selector) =>
        tab.value(`[...document.querySelectorAll("${selector}")].map((each) => each.textContent)`);
    assert.deepEqual(await texts(".grid tbody tr"), ["XREADGROUP1 passed", "XACK1 of 1 break TWICE"]);
    assert.deepEqual(await texts("x"), [], "no text becomes an element");

    const links = await tab.value(`[...document.querySelectorAll(".grid a, a.button")].map((a) => a.href)`);
    assert.equal(new Set(links).size, 2);
    for (const link of new Set(links)) {
        await tab.load(link);
        await tab.settle();
        assert.deepEqual(await texts("x"), [], "no text becomes an element");
        assert.doesNotMatch((await texts("#page"))[0], /undefined|NaN|0000000000000000|\bseed\b|O-1/);
        // A row's trial belongs to no finding, so it has no requirement.
        if (link.endsWith("/report.html"))
            assert.match((await texts("#prevented"))[0], /It must be safe to repeat the work/);

        const steps = await tab.value("page.trial.steps");
        const lines = steps.map(({what, how}) => `${what} ${how}`).join("\n");
        assert.match(
            lines,
            /XREADGROUP GROUP .* => .*o-1.*\nprints charging o-1 -> <\/script><x>\n(.*\n)?killed before XACK \S+ \S+ \d+-\d/,
        );
        const arrows = (await tab.value("redeliver.arrows()")).map(({from, to}) => `${from} > ${to}`);
        assert.match(arrows.join(), /^producer > Redis,Redis > worker-\d.*,worker-\d > Redis$/);

        const pending = async ({number}) =>
            (await tab.value(`redeliver.tables(${number})`))
                .find(({title}) => title.startsWith("pending list"))
                .rows.filter(({change}) => change !== "removed");
        const [row] = await pending(steps.find(({kind}) => kind === "Crashed"));
        assert.equal(row.values.deliveries, "1");
        assert.equal(row.values.idle, "0s", "the broker's clock stands still while a worker is busy");
        assert.deepEqual(await pending(steps.at(-1)), []);
    }
    assert.deepEqual(tab.complaints, []);
    console.log("  ok the pages of a real worker");
} finally {
    await browser.stop();
}
