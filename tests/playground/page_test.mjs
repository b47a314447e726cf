// Uses the playground in Chromium as a student does, from a course that is opened as files.
//
//     node tests/playground/page_test.mjs CHROMIUM REDELIVER AXE.js COURSE

import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync} from "node:fs";
import {resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {deflateSync} from "node:zlib";
import {Browser, pause, Tab} from "../page/browser.mjs";

const [program, redeliver, axe, course] = process.argv.slice(2);
const page = pathToFileURL(resolve(course, "playground.html")).href;
const downloads = resolve(course, "downloads");
const billing = '[data-pointer="/system/handlers/billing/steps"]';
const browser = await Browser.start(program);

async function until(tab, condition) {
    for (let waited = 0; !(await tab.value(`Promise.resolve(${condition}).then(Boolean)`)); waited += 50) {
        assert(waited < 60_000, `${condition} never came; the page says: ${await text(tab, "#notice")}`);
        await pause(50);
    }
}

async function open(address, size = {width: 1280, height: 720}) {
    const tab = await browser.open(address, size);
    await until(tab, "document.body.dataset.state");
    return tab;
}

/** Evaluates an expression in the trial's page. From a file, that has another origin than the playground. */
async function inTrial(tab, expression) {
    await until(tab, "document.querySelector('iframe')");
    const address = await tab.value("document.querySelector('iframe').src.split('#')[0]");
    for (let waited = 0; ; waited += 50) {
        assert(waited < 60_000, "the trial's page never came");
        const {targetId} = (await browser.send("Target.getTargets")).targetInfos.find(({url}) => url.startsWith(address)) ?? {};
        if (targetId) {
            const {sessionId} = await browser.send("Target.attachToTarget", {targetId, flatten: true});
            const value = await new Tab(browser, targetId, sessionId).value(`window.redeliver && (${expression})`);
            if (value !== undefined) return value;
        }
        await pause(50);
    }
}

const text = (tab, selector) => tab.value(`document.querySelector(${JSON.stringify(selector)})?.textContent`);
const field = (tab, label) => tab.value(`document.querySelector('#trial [aria-label="${label}"]')?.value`);
const story = (tab) => tab.value("playground.editor.ready.then(() => JSON.parse(playground.editor.checked.json))");
const steps = async (tab, handler) => (await story(tab)).system.handlers[handler].steps;
const focus = (tab, selector) => tab.value(`document.querySelector(${JSON.stringify(selector)}).focus()`);
const linkTo = (shared, version = 1) => `${page}#story=${version}.${deflateSync(JSON.stringify(shared)).toString("base64url")}`;

/** With the mouse, to just above the middle of the target. */
async function drag(tab, from, to) {
    const [start, end] = await tab.value(`${JSON.stringify([from, to])}.map((selector) => {
        const {left, top, height} = document.querySelector(selector).getBoundingClientRect();
        return {x: left + 15, y: top + height / 2 - 4};
    })`);
    const nearby = {...end, y: end.y + 1};
    for (const [type, at] of [["mousePressed", start], ["mouseMoved", {...end, y: end.y - 8}], ["mouseMoved", nearby], ["mouseReleased", nearby]])
        await tab.send("Input.dispatchMouseEvent", {type, ...at, button: "left", clickCount: 1});
}

/** Selects the first occurrence of `old` in the editor, and types over it. */
async function retype(tab, old, text) {
    await tab.value(`(({view, text}, old) => {
        const anchor = text.indexOf(old);
        if (anchor < 0) throw new Error("the editor has no " + old);
        view.dispatch({selection: {anchor, head: anchor + old.length}, scrollIntoView: true});
        view.focus();
    })(playground.editor.area, ${JSON.stringify(old)})`);
    await tab.send("Input.insertText", {text});
    await until(tab, `playground.editor.text.includes(${JSON.stringify(text)})`);
    await tab.value("playground.editor.ready");
    await tab.settle();
}

async function openFile(tab, file) {
    const {result} = await tab.send("Runtime.evaluate", {expression: "byId('file')"});
    await tab.send("DOM.setFileInputFiles", {files: [file], objectId: result.objectId});
}

async function search(tab, kind) {
    await tab.click(`#${kind}`);
    await until(tab, "document.querySelector('.headline')");
    return text(tab, ".headline");
}

async function save(tab, name) {
    await tab.click("#save");
    for (let waited = 0; !existsSync(resolve(downloads, name)); waited += 50) {
        assert(waited < 30_000, `${name} was not saved`);
        await pause(50);
    }
}

/** Runs a command of the page beside the saved files. */
function run(command) {
    const env = {...process.env, PROGRAM: redeliver};
    return spawnSync("bash", ["-c", `redeliver() { "$PROGRAM" "$@"; }; ${command}`], {cwd: downloads, env, encoding: "utf8"});
}

async function finish(tab) {
    assert.deepEqual(tab.complaints, []);
    assert.deepEqual(tab.requests.filter((address) => !/^(file|blob|data):/.test(address)), []);
    await tab.close();
}

async function expectAccessible(tab) {
    assert(await tab.value("document.documentElement.scrollWidth <= innerWidth"), "the page scrolls sideways");
    await tab.value(readFileSync(axe, "utf8"));
    const {violations} = await tab.value("axe.run({iframes: false})");
    assert.deepEqual(violations.map(({id, nodes}) => `${id}: ${nodes[0].target}`), []);
}

const tests = {
    async "moves ack to the front, sees the loss, applies the fix, proves it, and shares the link"() {
        const tab = await open(page);
        const original = await steps(tab, "billing");
        await drag(tab, `${billing} [data-verb="ack"]`, `${billing} [data-verb="work"]`);
        assert.equal((await steps(tab, "billing"))[0], "ack");
        assert.equal(await search(tab, "prove"), "2 promises break");
        assert(await inTrial(tab, "document.querySelector('.picture-stage').checkVisibility()"));
        assert.match(await text(tab, ".evidence"), /message-\d was accepted and has no call to card/);
        assert.match(await inTrial(tab, "document.querySelector('#why').textContent"), /crashes/);
        await expectAccessible(tab);

        const [fingerprint, link] = [await text(tab, "#fingerprint"), await field(tab, "Link")];
        await save(tab, "mine.json");
        const replayed = run(await field(tab, "Replay"));
        assert.equal(replayed.status, 1, replayed.stderr);
        assert(replayed.stdout.includes(`fingerprint ${fingerprint}`));

        await tab.click(".apply");
        await until(tab, "byId('notice').textContent.startsWith('Applied')");
        assert.deepEqual(await steps(tab, "billing"), original);
        assert.equal(await search(tab, "prove"), "No single fault breaks a promise");
        await finish(tab);

        const other = await open(link, {width: 390, height: 844});
        await until(other, "document.querySelector('.apply')");
        assert.equal(await text(other, "#fingerprint"), fingerprint);
        assert.equal((await steps(other, "billing"))[0], "ack");
        assert(await other.value("document.querySelector('.evidence').getBoundingClientRect().bottom < innerHeight"));
        await expectAccessible(other);
        await finish(other);
    },

    async "crashes between two steps of an edited design, and finds that place marked"() {
        const tab = await open(page);
        await focus(tab, '[data-focus="/system/handlers/billing/steps/3"]');
        await tab.press("ArrowUp");
        assert.deepEqual((await steps(tab, "billing")).slice(2), ["ack", "insert receipts"]);
        const gap = (index) => `[data-gap="before handlers.billing.steps.${index}"]`;
        const all = (selector, value) => tab.value(`[...document.querySelectorAll('${selector}')].map((each) => each.${value})`);
        await tab.click(gap(2));
        await until(tab, "document.querySelector('iframe')");
        await tab.click(gap(3));
        await until(tab, "document.querySelector('.apply')");
        assert.deepEqual(await all(".gap .mark", "textContent"), ["✓ crash: no promise breaks", "✕ crash: breaks a promise"]);
        assert.deepEqual(await all(".fired", "dataset.gap"), ["before handlers.billing.steps.3"]);
        assert.match(await text(tab, "#reason"), /has no row in receipts.*billing-1 runs 'ack'.*crashes before 'insert receipts'/);
        assert.doesNotMatch(await text(tab, "#reason"), /DeleteMessage/);
        assert.equal(await inTrial(tab, "document.querySelector('.picture-fault').nextSibling.textContent.trim()"), "insert receipts");
        assert(await tab.value("byId('reason').offsetTop < byId('fixes').offsetTop"));
        assert.deepEqual(await all("#fixes > .fixes li:first-child :is(del, ins)", "textContent"), ["− ack", "+ ack"]);
        await expectAccessible(tab);

        await tab.click(".apply");
        await until(tab, "byId('notice').textContent.startsWith('Applied')");
        assert.deepEqual(await all(".mark", "textContent"), []);
        await finish(tab);
    },

    async "finds an included story by its name, and marks a branch that never ran"() {
        const tab = await open(page);
        await tab.choose("#find", "barrier-stops-late-booking");
        await until(tab, "playground.editor.name === 'barrier-stops-late-booking'");
        await search(tab, "run");
        assert.equal(await text(tab, ".unreached .words"), "publish bookednever ran");
        await finish(tab);
    },

    async "edits with the keyboard, shows a mistake at its step, undoes it, and keeps edits over a reload"() {
        const tab = await open(page);
        await focus(tab, '[data-focus="/system/handlers/api/steps/0"]');
        for (let presses = 0; presses < 3; ++presses) await tab.press("ArrowDown");
        await until(tab, "document.querySelector('.step .mistake')");
        assert.equal(await text(tab, ".wrong .words"), "rollback");
        assert.equal(await text(tab, ".step .mistake"), "found 'rollback' without 'begin' before it");
        await tab.click("#run");
        await until(tab, "byId('notice').textContent.includes('has a mistake')");
        for (let clicks = 0; clicks < 3; ++clicks) await tab.click("#undo");
        await until(tab, "!document.querySelector('.step .mistake')");
        await tab.choose("#broker", "kafka");
        await until(tab, "readLink(location.hash).then(({text}) => text.includes('kafka\"'), () => false)");
        await tab.load(await tab.value("location.href"));
        await until(tab, "document.body.dataset.state");
        assert.equal((await story(tab)).system.broker, "kafka");
        await finish(tab);
    },

    async "shows a mistake in the text at its line, and drops results that an edit outdates"() {
        const tab = await open(`${page}#name=locked-update`);
        assert.equal(await search(tab, "run"), "No promise broke in 3 seeds");
        await tab.click("#show-text");
        await retype(tab, '"rabbitmq"', '"rabitmq"');
        const wrong = await tab.value("playground.editor.text");
        assert.equal(await text(tab, ".headline"), undefined);
        await until(tab, "!byId('mistake').hidden");
        const line = wrong.split("\n").findIndex((each) => each.includes("rabitmq")) + 1;
        assert.match(await text(tab, "#mistake"), new RegExp(`^Line ${line} .*rabitmq.*rabbitmq`));
        assert.match(await text(tab, ".cm-lintRange-error"), /rabitmq|broker/);
        await expectAccessible(tab);
        await finish(tab);
    },

    async "answers while a proof runs, stops it, and works afterwards"() {
        const tab = await open(`${page}#name=shop-on-kafka`);
        await tab.click("#prove");
        await until(tab, "/\\d of [\\d,]+ trials/.test(byId('doing').textContent)");
        await tab.click("#stop");
        assert.match(await text(tab, "#notice"), /^Stopped/);
        assert.equal(await text(tab, ".headline"), undefined);
        await tab.click("#replay button");
        await until(tab, "document.querySelector('iframe')");
        await finish(tab);
    },

    async "keeps the text of a link as text, and refuses large and damaged links"() {
        const markup = "</script><img src=x onerror=alert(1)>";
        const tab = await open(page);
        const hostile = JSON.stringify({...(await story(tab)), story: markup});
        const visit = async (address, condition) => {
            await tab.load(address);
            await until(tab, `document.body.dataset.state && ${condition}`);
        };
        await visit(linkTo({text: hostile, trial: {seed: "2", set: [`story=${markup}`]}}), "document.querySelector('iframe')");
        assert.equal(await text(tab, "#about"), markup);
        assert.equal(await inTrial(tab, "document.querySelector('.story').textContent"), markup);
        assert.equal(await tab.value("document.images.length"), 0);
        for (const [address, refusal] of [
            [`${page}#story=1.${"A".repeat(40_000)}`, /too large: it has 40,009 characters/],
            [linkTo({text: " ".repeat(20_000_000)}), /too large: it holds more than/],
            [linkTo({text: hostile}).slice(0, -20), /damaged/],
            [linkTo({text: 5}), /holds no story/],
            [linkTo({text: "", file: "a.js", settings: [1]}, 2), /holds no script/],
            [linkTo({text: hostile}, 3), /newer playground/],
            [`${page}#script=nothing`, /names no story/],
            [linkTo({text: hostile, trial: {seed: markup, set: []}}), /which is no seed/],
            [`${page}#name=nothing`, /no included story/],
            [`${page}#constructor=x`, /names no story/],
        ]) {
            await visit(address, "byId('notice').textContent");
            assert.match(await text(tab, "#notice"), refusal);
        }
        await finish(tab);
    },

    async "opens every lesson from its page with the lesson's own mistake"() {
        const tab = await browser.open(pathToFileURL(resolve(course, "lost-update.html")).href);
        await tab.load(await tab.value("document.querySelector('a.playground').href"));
        await until(tab, "document.body.dataset.state");
        assert.equal((await story(tab)).name, "lost-update");
        const lessons = await tab.value("playground.course.lessons");
        // The other pages are the index, the playground, the five challenges and the three scripts.
        assert.equal(lessons.length, readdirSync(course).filter((file) => file.endsWith(".html")).length - 10);
        for (const lesson of lessons) {
            const data = readFileSync(resolve(course, `${lesson.name}.html`), "utf8").match(/id="course-data">(.*?)<\/script>/s)[1];
            const {breaks} = JSON.parse(data).lesson;
            const {broken} = await tab.value(`playground.engine.ask(${JSON.stringify({do: "replay", text: lesson.text})})`);
            assert(!breaks || broken.some((each) => each.name === breaks && each.is_required), lesson.name);
        }
        await finish(tab);
    },

    async "gives no fix in an exercise, and the saved answer gets all points"() {
        const tab = await open(`${page}#exercise=step-order`);
        assert.match(await text(tab, "#task"), /'work', but an answer without it gets no points/);
        await search(tab, "prove");
        assert.doesNotMatch(await inTrial(tab, "document.querySelector('#page').textContent"), /acknowledge last/);
        assert.equal(await text(tab, ".apply"), undefined);
        await focus(tab, `${billing} [data-verb="ack"] .words`);
        await tab.press("End");
        await focus(tab, `${billing} [data-verb="insert"] .words`);
        await tab.press("Delete");
        const choices = await tab.value(`[...document.querySelector('${billing} > .add').options].map((each) => [each.text, each.value])`);
        await tab.choose(`${billing} > .add`, new Map(choices).get("insert receipts"));
        await tab.click(`${billing} [data-verb="call"] .words`);
        await tab.choose('.form [name="key"]', "message");
        await until(tab, "playground.editor.text.includes('\"message\"')");
        await expectAccessible(tab);
        assert.equal(await search(tab, "prove"), "No single fault of these kinds breaks a promise");
        await save(tab, "step-order.json");
        assert.match(run("redeliver grade .").stdout, /10\/10/);
        await finish(tab);
    },

    async "shows the failure of each script of the route at its line, and proves its repair"() {
        const giveUp = (after) => [
            "const {ok}",
            `if (m.attempt > ${after}) { await db.query("INSERT INTO failed_orders VALUES ($1, $2) ON CONFLICT DO NOTHING", [m.id, m.attempt]); return m.ack(); } const {ok}`,
        ];
        const repairs = {
            "acknowledge-last": [["await m.ack();", "// Not yet."], ["[m.id]);", "[m.id]); await m.ack();"]],
            "harmless-repeat": [["uuid()", "m.id"], ["VALUES ($1)", "VALUES ($1) ON CONFLICT DO NOTHING"]],
            "three-deliveries": [giveUp(3)],
        };
        for (const [name, edits] of Object.entries(repairs)) {
            const tab = await browser.open(pathToFileURL(resolve(course, `${name}.exercise.html`)).href);
            await tab.load(await tab.value("document.querySelector('.task a.primary').href"));
            await until(tab, "document.body.dataset.state");
            assert.match(await search(tab, "prove"), /promises? break/, name);
            assert.match(await inTrial(tab, "document.querySelector('#page').textContent"), /line 1\d/, name);
            for (const [old, repaired] of edits) await retype(tab, old, repaired);
            assert.equal(await search(tab, "prove"), "No single fault of these kinds breaks a promise", name);
            await save(tab, `${name}.js`);
            assert.match(run(`redeliver grade . --exercise ${name}`).stdout, /10\/10/, name);
            if (name === "three-deliveries") {
                await retype(tab, "m.attempt > 3", "m.attempt >= 3");
                assert.equal(await search(tab, "prove"), "1 promise breaks", "two tries are too few");
            }
            await finish(tab);
        }
    },

    async "takes an option that is still being typed, and drops a step where the line shows"() {
        const tab = await open(`${page}#name=refusals-use-up-attempts`);
        await drag(tab, '[data-verb="ack"]', '[data-verb="call"]');
        assert.deepEqual(await steps(tab, "mailer"), ["ack", "call mail"]);
        await tab.click('[data-verb="call"] .words');
        await tab.click('.form [name="tries"]');
        await tab.press("3");
        await save(tab, "refusals-use-up-attempts.json");
        assert.match(readFileSync(resolve(downloads, "refusals-use-up-attempts.json"), "utf8"), /"tries": 3/);
        await tab.click('.form [name="timeout"]');
        for (const key of "7s") await tab.press(key);
        assert.match(await search(tab, "run"), /promise/);
        await finish(tab);
    },

    async "opens a file as Windows saves it"() {
        const tab = await open(`${page}#name=lost-update`);
        const saved = JSON.stringify({...(await story(tab)), story: "Café."}, null, 2).replaceAll("\n", "\r\n");
        const file = resolve(downloads, "windows.json");
        writeFileSync(file, `\ufeff${saved}`, "utf16le");
        await openFile(tab, file);
        await until(tab, "byId('about').textContent === 'Café.'");
        assert.equal(await search(tab, "run"), "1 promise breaks");
        await finish(tab);
    },

    async "offers every example script, and has the notices of its libraries"() {
        const tab = await open(page);
        const files = readdirSync(new URL("../../examples/scripts", import.meta.url)).filter((file) => file.endsWith(".js"));
        for (const file of ["starter.js", ...files]) {
            await tab.choose("#stories", `script=${file.slice(0, -3)}`);
            await until(tab, `playground.editor.checked?.file === "${file}"`);
            assert.equal(await text(tab, "#mistake"), "", file);
        }
        await tab.click("#undo");
        await tab.choose("#find", "lost-update");
        await until(tab, "byId('steps').checkVisibility() && !byId('settings').checkVisibility()");
        assert.match(await text(tab, "footer pre"), /QuickJS.*Fabrice Bellard.*@codemirror\/view.*Marijn Haverbeke/s);
        await finish(tab);
    },

    async "breaks a script with a setting, goes to a line, shares the trial, and applies and proves the fix"() {
        const tab = await open(`${page}#script=starter`);
        await tab.choose('[name="keys"]', "false");
        assert.match(await search(tab, "prove"), /promises? break/);
        assert.match(await inTrial(tab, "document.querySelector('#script').textContent"), /^starter\.js.*settings\(/s);
        await tab.click(".why .line");
        const line = await tab.value("(({state}) => state.doc.lineAt(state.selection.main.head).number)(playground.editor.area.view)");
        assert.equal(await text(tab, ".why .line"), `line ${line}`);
        await expectAccessible(tab);
        const [fingerprint, link, command] = [await text(tab, "#fingerprint"), await field(tab, "Link"), await field(tab, "Replay")];
        await save(tab, "starter.js");
        assert.match(command, /^redeliver replay starter\.js --set keys=false --seed/);
        assert(run(command).stdout.includes(`fingerprint ${fingerprint}`));
        await finish(tab);

        const other = await open(link, {width: 390, height: 844});
        await until(other, "document.querySelector('.apply')");
        assert.equal(await text(other, "#fingerprint"), fingerprint);
        assert.equal(await other.value("document.querySelector('.changed [name]').value"), "false");
        await other.prefer("dark");
        await expectAccessible(other);
        await other.click(".apply");
        await until(other, "byId('notice').textContent.startsWith('Applied')");
        assert.deepEqual(await other.value("playground.editor.source.settings"), ["keys=true"]);
        assert.equal(await search(other, "prove"), "No single fault breaks a promise");
        await finish(other);
    },

    async "marks each mistake of a script at its line, and resets a setting that the script has lost"() {
        const tab = await open(`${page}#script=debounce-ack`);
        let last = 'note(id, "ran");';
        const line = (await tab.value("playground.editor.text")).split("\n").findIndex((each) => each.includes(last)) + 1;
        for (const [wrong, message] of [
            ["const = 1;", /expect/],
            ["nte(id);", /nte/],
            ["for (;;) Math.abs(1);", /endless loop/],
            ["(function again() { again(); })();", /endless recursion; allowed are 200 nested calls/],
        ]) {
            await retype(tab, last, wrong);
            last = wrong;
            assert.match(await text(tab, "#mistake"), new RegExp(`^Line ${line} .*${message.source}`));
            assert.equal((await text(tab, ".cm-line:has(.cm-lintRange-error)")).trim(), wrong);
        }
        await retype(tab, last, 'note(id, "ran");');
        assert.equal(await text(tab, ".cm-lintRange-error"), undefined);

        await tab.choose('[name="compares"]', "true");
        await retype(tab, "compares: false", "checks: false");
        await retype(tab, "cfg.compares", "cfg.checks");
        assert.match(await text(tab, "#mistake"), /compares/);
        await tab.click('[aria-label="Reset compares"]');
        await until(tab, "byId('mistake').hidden");
        await finish(tab);
    },

    async "opens a script's file, and marks a mistake that only a fault reaches"() {
        const markup = "</script><img src=x onerror=alert(1)>";
        const lines = [
            `// ${markup}`,
            "workload({runs: 1});",
            "onRequest(async (m) => {",
            '    try { await db.query("SELECT id FROM t"); } catch {',
            "        m.nothing();",
            "    }",
            "});",
            'schema("CREATE TABLE t (id text PRIMARY KEY)");',
            'promise.each("All is well", () => false);',
        ];
        const tab = await open(page);
        const file = resolve(downloads, "My $(Design).js");
        writeFileSync(file, lines.join("\r\n"));
        await openFile(tab, file);
        await until(tab, "playground.editor.fileName === 'my-design.js'");
        assert.equal(await text(tab, "#about"), markup);
        assert.equal(await text(tab, "#mistake"), "");
        await tab.click("#prove");
        await until(tab, "!byId('mistake').hidden");
        assert.match(await text(tab, "#mistake"), /^Line 5 .*not a function/);
        await retype(tab, "m.nothing();", "return;");
        await tab.click("#replay button");
        assert.equal(await inTrial(tab, "document.querySelector('.script_line code').textContent"), lines[0]);
        assert.equal(await field(tab, "Replay"), "redeliver replay my-design.js --seed 1");
        assert.equal(await tab.value("document.images.length"), 0);
        await finish(tab);
    },
};

try {
    mkdirSync(downloads, {recursive: true});
    await browser.send("Browser.setDownloadBehavior", {behavior: "allow", downloadPath: downloads});
    for (const [name, test] of Object.entries(tests)) {
        await test();
        console.log(`playground: ${name}`);
    }
} finally {
    await browser.stop();
}
