// Writes the course and takes its lessons as a reader does: on a projector, at 150 % zoom and on a phone.
//
//     node tests/page/course_test.mjs CHROMIUM REDELIVER AXE.js FOLDER [--short]
//
// The pages go into FOLDER. --short takes three lessons, only the first of them on the small screens, and tries
// only one crash point and one switch in each.

import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync} from "node:fs";
import {join, resolve} from "node:path";
import {fileURLToPath, pathToFileURL} from "node:url";
import {Browser, pause} from "./browser.mjs";
import {clippedTexts} from "./clipping.mjs";

const [program, redeliver, axe, folder, option] = process.argv.slice(2);
const isShort = option === "--short";
const root = fileURLToPath(new URL("../..", import.meta.url));
const lessonsFolder = join(root, "scenarios/lessons");
const projector = {name: "projector", width: 1280, height: 720, leastText: 20};
// At 150 % zoom, a window of 1280x720 has this many CSS pixels.
const zoomed = {name: "150 % zoom", width: 853, height: 480, leastText: 12};
const phone = {name: "phone", width: 390, height: 844, leastText: 9};
// These have a strip of crash points, a slider, and Kafka.
const samples = ["ack-last", "idle-threshold", "kafka-commit"];

const read = (...path) => readFileSync(join(...path), "utf8");
const lessonFile = (name) => readdirSync(lessonsFolder).find((file) => file.slice(3) === `${name}.json`);
const address = (site, name, part = "") => `${pathToFileURL(resolve(site, `${name}.html`)).href}${part}`;
const dataOf = (site, name) => JSON.parse(read(site, `${name}.html`).match(/id="course-data">(.*?)<\/script>/s)[1]);
const plain = (text) => text.replaceAll("`", "");

/** Writes the course of a folder of lessons, or else the built-in one. */
function writeCourse(name, lessons) {
    const site = join(folder, name);
    execFileSync(redeliver, ["course", "--out", site, ...(lessons ? ["--lessons", lessons] : [])]);
    return site;
}

function newFolder(name) {
    mkdirSync(join(folder, name), {recursive: true});
    return join(folder, name);
}

/** Runs in the page. Returns what a reader could not see or read. */
function flaws(leastText) {
    const found = [];
    const isInside = (inner, outer) =>
        inner.left >= outer.left - 1 &&
        inner.top >= outer.top - 1 &&
        inner.right <= outer.right + 1 &&
        inner.bottom <= outer.bottom + 1;
    const view = new DOMRect(0, 0, innerWidth, innerHeight);
    if (document.documentElement.scrollWidth > innerWidth) found.push("the page scrolls sideways");
    const main = document.querySelector("main");
    if (leastText >= 20 && main.scrollHeight > main.clientHeight + 1) found.push("the slide scrolls");

    const stage = document.querySelector(".picture-stage");
    const parts = document.querySelectorAll(".picture-stage, .picture-caption, .picture-counter");
    if (stage && parts.length !== 5) found.push("the picture lacks its caption or a counter");
    for (const part of parts) {
        const box = part.getBoundingClientRect();
        const onTop = document.elementFromPoint(box.left + box.width / 2, box.top + box.height / 2);
        if (!isInside(box, view) || !part.contains(onTop)) found.push(`${part.className} is out of view`);
        if (part.textContent.trim() === "") found.push(`${part.className} is empty`);
    }
    for (const box of document.querySelectorAll(".picture-box"))
        if (!isInside(box.getBoundingClientRect(), stage.getBoundingClientRect()))
            found.push(`the stage cuts off "${box.textContent.slice(0, 30)}"`);

    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
        const {data, parentElement} = texts.currentNode;
        if (data.trim() === "" || !parentElement.checkVisibility({visibilityProperty: true})) continue;
        const size = parseFloat(getComputedStyle(parentElement).fontSize);
        if (size < leastText - 0.01) found.push(`"${data.slice(0, 30)}" has ${size} px`);
    }
    return found.slice(0, 3);
}

/** Runs in the page. Steps through the picture with the keys, and returns what each frame shows. */
function walk(leastText) {
    const press = (key) => document.body.dispatchEvent(new KeyboardEvent("keydown", {key, bubbles: true}));
    const length = Number(document.querySelector(".picture-slider").max) + 1;
    return Array.from({length}, (_, index) => {
        press(index === 0 ? "Home" : "ArrowRight");
        const counters = [...document.querySelectorAll(".picture-counter")];
        return {
            step: Number(document.querySelector(".picture-root").dataset.step),
            counters: Object.fromEntries(
                counters.map((each) => [each.dataset.counter, Number(each.textContent.match(/\d+/)[0])]),
            ),
            hasVerdict: Boolean(document.querySelector(".verdict")?.checkVisibility({visibilityProperty: true})),
            flaws: flaws(leastText),
        };
    });
}

function countsUpTo(trace, last) {
    const count = (test) => trace.steps.filter((step) => step.number <= last && test(step)).length;
    return {
        deliveries: count(({meaning}) => meaning === "delivered"),
        executions: count(({kind}) => kind === "WorkStarted"),
        effects: count(({meaning}) => meaning === "effect"),
    };
}

const outcomeOf = ({outcome, broken}) => (outcome === "once" && broken.length > 0 ? "broken" : outcome);

/** One reader in front of one screen. Flaws of the layout are collected, so that one run shows all of them. */
class Reader {
    static findings = new Set();
    static frames = 0;

    constructor(tab, site, screen) {
        Object.assign(this, {tab, site, screen});
    }

    async open(name, part = "", {scheme = "light", motion = "reduce"} = {}) {
        this.name = name;
        this.data = dataOf(this.site, name);
        await this.tab.resize(this.screen.width, this.screen.height);
        await this.prefer(scheme, motion);
        await this.tab.load(address(this.site, name, part));
    }

    prefer(scheme, motion = "reduce") {
        const features = [
            {name: "prefers-color-scheme", value: scheme},
            {name: "prefers-reduced-motion", value: motion},
        ];
        return this.tab.send("Emulation.setEmulatedMedia", {features});
    }

    note(where, found) {
        for (const each of found) Reader.findings.add(`${this.name}, ${this.screen.name}, ${where}: ${each}`);
    }

    async look(where) {
        this.note(where, await this.tab.value(`flaws(${this.screen.leastText})`));
    }

    /** The value of an expression in `each`, for every element that matches. */
    all(selector, expression) {
        return this.tab.value(`[...document.querySelectorAll(${JSON.stringify(selector)})].map((each) => ${expression})`);
    }

    async expectText(...texts) {
        const shown = (await this.tab.value("document.body.innerText")).replace(/\s+/g, " ");
        for (const text of texts) assert.ok(shown.includes(plain(text)), `${this.name} does not show: ${text}`);
    }

    async expectPart(part) {
        const current = await this.all("nav [aria-current]", "each.hash");
        assert.deepEqual([await this.tab.value("location.hash"), ...current], [`#${part}`, `#${part}`], this.name);
    }

    /** Steps through the picture, and compares it with the trial that it must show. */
    async watch(where, index) {
        const {trace} = this.data.trials[index];
        const label = `${this.name}, ${where}`;
        assert.deepEqual(await this.all(".screen", "each.dataset.trial"), [String(index)], label);
        const frames = await this.tab.value(`walk(${this.screen.leastText})`);
        assert.ok(frames.length > 2, label);
        for (const {step, counters, flaws} of frames) {
            assert.deepEqual(counters, countsUpTo(trace, step), `${label}, step ${step}`);
            this.note(where, flaws);
        }
        const last = frames.at(-1).counters;
        assert.deepEqual(last, countsUpTo(trace, Infinity), `${label}, at the end`);
        // Only a trace of the chat system has totals. Those that it has must agree.
        const {delivered, executions, replies} = trace.runs?.length ? trace.totals : {};
        if (delivered !== undefined)
            assert.deepEqual(last, {deliveries: delivered, executions, effects: replies}, `${label}, totals`);
        Reader.frames += frames.length;
        return frames;
    }

    /** Clicks a control of Break it, which must replay this trial and show its outcome. */
    async change(selector, index) {
        await this.tab.click(selector);
        const {lesson, trials} = this.data;
        const resultOf = (promise) => (trials[index].broken.some(({name}) => name === promise) ? "broken" : "once");
        const expected = lesson.lists_promises ? lesson.promises.map(resultOf) : [outcomeOf(trials[index])];
        assert.deepEqual(await this.all(".result .badge", "each.dataset.outcome"), expected);
        await this.watch("break", index);
    }

    async leaveOpening() {
        const {opening} = this.data.lesson;
        if (!opening) return;
        await this.expectText(opening.text, ...opening.stops);
        await this.look("opening");
        await this.tab.press("ArrowRight");
    }

    async predictAndWatch() {
        const {tab} = this;
        const {lesson, forms} = this.data;
        const {setup, question, answers, correct, explanation} = lesson.predict;
        const expectHidden = async () => {
            assert.deepEqual(await this.all(".correct, .explanation", "1"), [], `${this.name} shows the answer`);
            await this.look("predict");
        };
        await this.expectText(setup, question, ...answers);
        assert.deepEqual(await this.all(".reveal", "1"), []);
        await expectHidden();
        await tab.click(`.answer:nth-child(${(correct % answers.length) + 1})`);
        await expectHidden();

        await tab.click(".actions .primary");
        await this.expectPart("watch");
        await this.expectText(lesson.watch.text);
        const frames = await this.watch("watch", forms[0].trial);
        assert.equal(frames.findIndex(({hasVerdict}) => hasVerdict), frames.length - 1, "the outcome comes last");

        await tab.press("PageDown");
        await this.expectPart("predict");
        await this.expectText(explanation, this.data.course.words["predict.wrong"]);
        const marked = await this.all(".answer", `each.matches(".correct")`);
        assert.equal(marked.indexOf(true) + 1, correct);
        await this.look("answer");
        await tab.press("PageDown");
    }

    async breakIt() {
        const {forms, slider, trials} = this.data;
        await this.expectPart("break");
        await this.expectText(this.data.lesson.break.text);
        const crashes = forms[0].crashes ?? [];
        const expectUncovered = async (count) =>
            assert.deepEqual(
                await this.all(".step", `each.querySelector(".badge")?.dataset.outcome ?? "?"`),
                crashes.map(({trial}, index) => (index < count ? outcomeOf(trials[trial]) : "?")),
                `${this.name}: the strip after ${count} clicks`,
            );
        const tried = isShort ? crashes.slice(0, 1) : crashes;
        for (const [index, {trial}] of tried.entries()) {
            await expectUncovered(index);
            await this.tab.value(`document.querySelectorAll(".step")[${index}].scrollIntoView({block: "nearest"})`);
            await this.change(`.step:nth-child(${index + 1})`, trial);
        }
        if (crashes.length > 0 && !isShort) await this.change(".baseline", forms[0].calm);

        let current = forms[0];
        for (const form of [...forms.slice(1, isShort ? 2 : undefined), forms[0]])
            for (const [index, choice] of form.options.entries()) {
                if (current.options[index] === choice) continue;
                const wanted = current.options.map((each, place) => (place === index ? choice : each)).join();
                current = forms.find(({options}) => options.join() === wanted);
                await this.change(`.switch:nth-child(${index + 1}) .option:nth-child(${choice + 1})`, current.trial);
            }
        await expectUncovered(tried.length);

        for (const [position, {value, trial}] of (slider ?? []).slice(0, isShort ? 2 : undefined).entries()) {
            await this.tab.choose(".dial input", String(position));
            await this.watch("slider", trial);
            const [shown, redone, wait] = await this.all(".reading strong", "each.textContent");
            assert.deepEqual([shown, Number(redone)], [value, trials[trial].redone]);
            const seconds = parseFloat(wait) / (wait.endsWith("ms") ? 1000 : 1);
            assert.ok(Math.abs(seconds - trials[trial].longest_wait_us / 1e6) <= 0.05, `${this.name}: waits ${wait}`);
        }
        await this.tab.press("n");
    }

    async proveIt() {
        const {lesson, proof} = this.data;
        await this.expectPart("prove");
        const promises = proof.holds.map(({name}) => lesson.wording.find(({promise}) => promise === name).label);
        await this.expectText(lesson.prove.text, proof.faults.toLocaleString("en"), ...promises, lesson.takeaway);
        assert.deepEqual(await this.all(".command code", "each.textContent"), [proof.command]);
        await this.look("prove");
        await this.tab.click(".replay");
        await this.watch("prove", proof.trial);
        await this.tab.click(".back");
        await this.expectText(lesson.takeaway);
    }

    async take(name) {
        await this.open(name);
        await this.leaveOpening();
        await this.predictAndWatch();
        await this.breakIt();
        await this.proveIt();
    }

    async runAxe(where, scheme) {
        await this.prefer(scheme);
        await this.tab.value(`if (!window.axe) {${read(axe)}}; undefined`);
        // axe cannot preload a style sheet from file://.
        const {violations} = await this.tab.value(`axe.run(document, {resultTypes: ["violations"], preload: false})`);
        for (const {id, nodes} of violations)
            this.note(`${where}, ${scheme}`, nodes.map(({html, failureSummary}) => `axe ${id}: ${html}\n${failureSummary}`));
    }

    async checkAccessibility(name, scheme) {
        await this.open(name);
        await this.tab.press("1");
        await this.runAxe("predict", scheme);
        await this.tab.click(".reveal");
        await this.runAxe("answer", scheme);
        for (const key of ["n", "End"]) await this.tab.press(key);
        await this.runAxe("watch", scheme);
        await this.tab.press("n");
        await this.tab.click(this.data.lesson.lists_promises ? ".option:last-child" : ".step:last-child, .bars span");
        await this.runAxe("break", scheme);
        await this.tab.press("n");
        await this.runAxe("prove", scheme);
    }

    /** Waits until a key or a link has led to another page. */
    async expectPage(name, part = "") {
        const expected = address(this.site, name, part);
        const arrived = () => this.tab.value(`document.readyState === "complete" && location.href`).catch(() => false);
        for (let tries = 0; tries < 200 && (await arrived()) !== expected; ++tries) await pause(25);
        assert.equal(await arrived(), expected);
    }
}

/** A teacher translates course.json alone, so it must have every word of the pages and of the picture. */
async function checkWords(reader) {
    const {words} = JSON.parse(read(lessonsFolder, "course.json"));
    await reader.open("index");
    const ofPicture = Object.fromEntries(Object.entries(words).filter(([key]) => key.startsWith("picture.")));
    assert.deepEqual(ofPicture, await reader.tab.value("pictureWords"), "course.json must have a copy of pictureWords");
    const script = read(reader.site, "course.js");
    const calls = script.match(/\bsay\([^)]*/g).join();
    const keys = [
        ...[...calls.matchAll(/"([a-z_.]+)"/g)].map(([, key]) => key),
        ...["predict", "watch", "break", "prove"].flatMap((part) => [part, `index.${part}`]),
        ...["once", "lost", "twice", "broken", "previous", "next"],
        ...["break.after", "break.during", "chart.redone", "chart.wait"],
        ...["end.once", "end.lost", "end.twice"],
    ];
    assert.deepEqual(keys.filter((key) => !(key in words)), [], "words that course.json lacks");
}

/** No word of a chapter's heading is split, and the table of consumer groups stands under its broker. */
async function checkLayout(reader) {
    await reader.open("index");
    const linesOfWords = `[each, ...each.querySelectorAll("*")]
        .flatMap(({childNodes}) => [...childNodes].filter((node) => node instanceof Text))
        .flatMap((text) => [...text.data.matchAll(/\\w+/g)].map(({0: word, index}) => {
            const range = new Range();
            range.setStart(text, index);
            range.setEnd(text, index + word.length);
            return range.getClientRects().length;
        }))`;
    assert.deepEqual(new Set((await reader.all(".chapter h2", linesOfWords)).flat()), new Set([1]));

    await reader.open("kafka-commit", "#watch");
    const [broker] = await reader.all(`[data-node="kafka-1"]`, "each.offsetLeft");
    assert.deepEqual(await reader.all(`[data-node="consumer groups"]`, "each.offsetLeft"), [broker]);

    if (isShort) return;
    // This lesson has the most options.
    const narrow = new Reader(reader.tab, reader.site, phone);
    await narrow.open("two-writes", "#break");
    assert.deepEqual(new Set((await narrow.all(".switch .option", linesOfWords)).flat()), new Set([1]));
}

/** The saga's picture has its queues and actors, marks the student's steps, and tells of the step that finds nothing. */
async function checkSaga(reader) {
    await reader.open("saga", "#watch");
    await reader.expectText("queue book", "queue booked", "queue cancel", "api-1", "timer-1", "abort-1", "finish-1");
    const visibleFaults = () => reader.all(".picture-fault:not([hidden])", "[each.textContent, each.nextSibling.dataset.path]");
    assert.deepEqual(await visibleFaults(), []);
    const lines = new Map();
    for (let [left] = await reader.all(".picture-slider", "Number(each.max)"); left > 0; --left) {
        await reader.tab.press("ArrowRight");
        const [caption] = await reader.all(".picture-caption", "each.textContent");
        lines.set(caption, await reader.all(".picture-line[aria-current]", "each.dataset.path"));
    }
    assert.deepEqual(lines.get("undo-1 runs “delete rooms” for message-1, and finds no row to delete."), ["handlers.undo.steps.0"]);
    assert.deepEqual(lines.get("hotel-1 adds a row for message-1 to rooms."), ["handlers.hotel.steps.1"]);
    assert.doesNotMatch([...lines.keys()].join(), /DeleteMessage|message-2/);
    assert.deepEqual(await visibleFaults(), [["✕ pause", "handlers.hotel.steps.0"]]);
}

/** The route takes an hour, leads past the other lessons, and ends with three scripts. */
async function checkRoute(reader) {
    const {tab} = reader;
    await reader.open("index");
    await reader.expectText("The route of 60 minutes");
    const stops = (await reader.all(".route a", `each.getAttribute("href")`)).map((href) => href.replace(".html?route", ""));
    assert.deepEqual(stops.slice(-3), ["acknowledge-last.exercise", "harmless-repeat.exercise", "three-deliveries.exercise"]);
    for (const [index, name] of stops.entries()) {
        await reader.open(name, "?route#prove");
        const following = stops[index + 1] ? `${stops[index + 1]}.html${name.endsWith(".exercise") ? "" : "?route"}` : "lose-a-message.html";
        assert.deepEqual(await reader.all(".closing a, .task a", `each.getAttribute("href")`), [following]);
        if (name.endsWith(".exercise")) await reader.expectText("await m.ack();", "redeliver grade .");
    }
    await reader.open("charge-key", "#prove");
    assert.deepEqual(await reader.all(".closing a", `each.getAttribute("href")`), ["mark-first.html"]);

    await reader.open("four-promises", "#break");
    const broken = () => reader.all(`.promises [data-outcome="broken"]`, "each.dataset.promise");
    const order = "replies_keep_session_order";
    assert.deepEqual(await broken(), [order]);
    await tab.click(".option:nth-child(2)");
    assert.deepEqual(await broken(), ["exactly_one_reply", order]);
    await tab.click(".option:nth-child(3)");
    assert.deepEqual(await broken(), ["no_run_lost", "exactly_one_reply", order]);
    await tab.click(".option:nth-child(4)");
    assert.deepEqual(await broken(), ["no_run_lost", "exactly_one_reply", "poison_is_isolated", order]);
    await tab.click(".option:nth-child(5)");
    assert.deepEqual(await broken(), ["poison_is_isolated", order]);
}

/** A prediction shows its code, with the changes since the lesson that the reader has taken before. */
async function checkPredictedCode(reader) {
    const words = (selector) => reader.all(selector, "each.textContent.trim()");
    await reader.open("ack-last");
    assert.deepEqual(await words(".picture-removed"), ["XACK", "skip if done", "store reply unique key"]);
    assert.deepEqual(await words(".picture-edited"), ["SELECT run", "store reply", "XACK"]);
    await reader.open("dead-letter", "?route");
    await reader.expectText("since lesson 4");
    assert.deepEqual(await words(".picture-edited"), ["if delivery ≥ 3 fails:", "XADD dead", "mark as failed", "next message"]);
    await reader.open("dead-letter");
    await reader.expectText("since lesson 8");
    await reader.open("publish-first");
    assert.deepEqual(await words(".picture-line"), ["gateway", "XADD", "INSERT run", "answer the user"]);
}

/** The lesson on poison shows the count that decides, and its badge counts the dead letters. */
async function checkPoison({tab, site}) {
    for (const screen of [projector, phone]) {
        const reader = new Reader(tab, site, screen);
        await reader.open("dead-letter", "#watch");
        await tab.press("End");
        assert.match((await reader.all(".picture-headings", "each.textContent")).join(), /deliveries/);
        assert.equal((await reader.all(".picture-wrong", "1")).length, 3);
        await reader.expectText("3 times");
    }
}

/** The first lesson opens with a message that moves, and with no word of Redis. */
async function checkOpening(reader) {
    await reader.open("first-message", "?route", {motion: "no-preference"});
    assert.deepEqual(await reader.all(".letter", "each.getAnimations().map(({playState}) => playState)"), [["running"]]);
    assert.doesNotMatch(await reader.tab.value("document.body.innerText"), /stream|key|Redis/i);
}

/** Steps through the picture, and returns the value of an expression in each frame. */
function inEachFrame({tab}, expression) {
    return tab.value(`(() => {
        const slider = document.querySelector(".picture-slider");
        const all = (selector) => [...document.querySelectorAll(selector)];
        return Array.from({length: Number(slider.max) + 1}, (_, index) => {
            slider.value = index;
            slider.dispatchEvent(new Event("input"));
            return ${expression};
        });
    })()`);
}

/** The worker's code follows the reader's setting, and the trial runs through it line by line. */
async function checkCode(reader) {
    const run = async () => {
        const marked = (await inEachFrame(reader, `all(".picture-line[aria-current]").map((each) => each.dataset.path)`)).flat();
        return marked.filter((path, index) => path !== marked[index - 1]);
    };
    const lines = (selector) => reader.all(selector, "each.dataset.path");
    await reader.open("ack-first", "#break");
    assert.deepEqual(await lines(".picture-line"), ["loop", "claim", "read", "early_ack", "skip", "work", "store"]);
    assert.deepEqual(await run(), ["read", "early_ack", "work"]);
    assert.deepEqual(await lines(".picture-line:has(.picture-fault:not([hidden]))"), ["work"]);
    await reader.tab.click(".option:nth-child(2)");
    assert.deepEqual(await run(), ["read", "work", "claim", "work", "store", "ack"]);
    assert.deepEqual(await lines(".picture-edited"), ["ack"]);

    await reader.open("dead-letter", "#break");
    await reader.tab.click(".option:nth-child(2)");
    assert.deepEqual((await run()).slice(-4), ["poison", "fail", "copy", "drop"]);
    await reader.tab.click(".step:last-child");
    assert.deepEqual(await lines(".picture-line:has(+ .picture-fault)"), ["drop"]);

    // Without a second delivery, the key changes no step of the trial, but it still changes the code.
    await reader.open("unique-key", "#break");
    await reader.tab.click(".switch:nth-child(1) .option:nth-child(2)");
    await reader.tab.click(".baseline");
    assert.deepEqual(await lines(".picture-edited"), ["store"]);
}

/** The last frame names the harm and marks its rows, and the cursor passes a message when it is delivered. */
async function checkEndings(reader) {
    const ending = async (name) => {
        await reader.open(name, "#watch");
        const frames = await inEachFrame(
            reader,
            `[all(".picture-caption")[0].textContent, ...all(".picture-wrong").map((each) => each.parentNode.dataset.node)]`,
        );
        assert.ok(frames.slice(0, -1).every(({length}) => length === 1), `${name} marks a row before the end`);
        return frames.at(-1);
    };
    assert.deepEqual(await ending("unique-key"), ["In the end, no message is lost, and none takes effect twice."]);
    assert.deepEqual(await ending("ack-last"), ["The user gets the reply to run-1 more than once.", "postgres", "postgres"]);
    assert.deepEqual(await ending("saga"), ["The trip of message-1 was called off, but its room stays booked.", "postgres"]);
    assert.deepEqual(await ending("two-writes").then(([text]) => text), "order-1 is placed, but the stock service lacks that event.");
    assert.deepEqual((await ending("ack-first")).slice(1), ["redis"]);

    await reader.open("first-message", "#watch");
    const frames = await inEachFrame(
        reader,
        `[all(".picture-caption")[0].textContent, all(".picture-arrow").length,
          all(".picture-cursor")[0]?.offsetLeft > all("[data-node=redis] .picture-row")[0]?.offsetLeft]`,
    );
    const frame = (verb) => frames.find(([caption]) => caption.includes(verb));
    assert.equal(frame("submits")[1], 1, "an arrow leads from the user to the gateway");
    assert.deepEqual([frame("publishes")[2], frame("receives")[2]], [false, true]);
}

/** The lag grows with every message that arrives, and drains with every one that is acknowledged. */
async function checkLag(reader) {
    await reader.open("backlog", "#watch");
    const frames = await inEachFrame(
        reader,
        `[Number(all(".lag strong")[0].textContent), all(".lag .curve")[0].points.length]`,
    );
    const lags = frames.map(([lag]) => lag).filter((lag, index, all) => lag !== all[index - 1]);
    assert.equal(lags.join(" "), "0 1 2 3 4 5 6 7 6 7 8 9 10 11 10 9 8 7 6 5 4 3 2 1 0");
    assert.ok(frames.at(-1)[1] > frames[0][1] + lags.length, "the curve grows");
    assert.ok(frames.length < 50, `${frames.length} frames are too many to watch`);
}

/** On a phone, Break it opens with its controls and the whole picture on the screen. */
async function checkPhone({tab, site}, name) {
    const reader = new Reader(tab, site, phone);
    await reader.open(name, "#break");
    const isSeen = `(({left, top, width, height}) => each.contains(document.elementFromPoint(left + width / 2, top + height / 2)))(
        each.getBoundingClientRect())`;
    const seen = await reader.all(".picture-caption, .picture-play, .step, .switch .option, .kill:not([hidden])", isSeen);
    assert.ok(seen.length > 4 && seen.every(Boolean), name);
    assert.ok(await tab.value("document.documentElement.scrollHeight <= innerHeight"), `${name} scrolls`);
    await reader.look("break");
}

/** No part of any page cuts off a text, and axe finds nothing in the part that has the most controls. */
async function checkEveryPage({tab, site}) {
    const {lessons, exercises, challenges} = dataOf(site, "index").course;
    for (const screen of [projector, phone]) {
        const reader = new Reader(tab, site, screen);
        for (const {file, question} of [{file: "index.html"}, ...lessons, ...exercises, ...challenges]) {
            await reader.open(file.replace(/\.html$/, ""));
            for (const part of question ? ["predict", "watch", "prove", "break"] : [""]) {
                await tab.value(`location.hash = "${part}"`);
                await tab.settle();
                reader.note(part, await tab.value("clippedTexts()"));
            }
            if (!isShort) await reader.runAxe("", "light");
        }
    }
}

/** The index leads to every lesson, the keys lead from one lesson to the next, and the address keeps the part. */
async function checkNavigation(reader) {
    const {tab} = reader;
    await reader.open("index");
    const {lessons} = reader.data.course;
    assert.deepEqual(await reader.all(".chapter a", `each.getAttribute("href")`), lessons.map(({file}) => file));
    await reader.expectText(...lessons.flatMap(({title, chapter}) => [title, chapter]));

    await reader.open(lessons[0].name, "#break");
    await reader.expectPart("break");
    await tab.press("PageUp");
    await reader.expectPart("watch");
    await tab.click(`nav a[href="#prove"]`);
    await reader.expectPart("prove");
    await tab.value("history.back()");
    await reader.expectPage(lessons[0].name, "#watch");
    await tab.settle();
    await reader.expectPart("watch");
    for (let clicks = 0; clicks < 2; ++clicks) await tab.click(".arrow.next");
    // The page is gone before it can confirm these keys.
    await tab.press("ArrowRight").catch(() => {});
    await reader.expectPage(lessons[1].name);
    await tab.press("ArrowLeft").catch(() => {});
    await reader.expectPage(lessons[0].name, "#prove");
}

/** A crash replays by itself, but nothing moves for a reader who asks for less motion. */
async function checkMotion(reader) {
    for (const motion of ["no-preference", "reduce"]) {
        await reader.open(samples[0], "#break", {motion});
        await reader.tab.click(".step");
        const {words} = reader.data.course;
        const control = motion === "reduce" ? words["picture.play"] : words["picture.pause"];
        assert.deepEqual(await reader.all(".picture-play", "each.ariaLabel"), [control]);
        assert.equal((await reader.all(`.picture-box[data-status="dead"]`, "1")).length, 1, "the worker dies at once");
    }
    for (const key of ["ArrowRight", "n"]) {
        await reader.tab.press(key);
        assert.equal(await reader.tab.value("document.getAnimations().length"), 0);
    }
}

/** Every text of a lesson and of course.json stays text. */
async function checkHostileText(tab) {
    const hostile = `</script><script>window.injected=1</script><img src=x onerror='window.injected=1'>"'&amp;<!-- data -->`;
    const textKeys = /^(title|chapter|intro|setup|question|explanation|text|label|takeaway|harm)$/;
    const spoil = (key, value) => {
        if (key === "answers") return value.map((answer) => answer + hostile);
        if (key === "words") return Object.fromEntries(Object.entries(value).map(([name, word]) => [name, `${word}<u>`]));
        return textKeys.test(key) && typeof value === "string" ? value + hostile : value;
    };
    const lessons = newFolder("hostile-lessons");
    for (const file of ["course.json", lessonFile(samples[0])])
        writeFileSync(join(lessons, file), JSON.stringify(JSON.parse(read(lessonsFolder, file), spoil)));
    const reader = new Reader(tab, writeCourse("hostile", lessons), projector);
    const expectOnlyText = async (...texts) => {
        await reader.expectText(hostile, ...texts);
        assert.deepEqual(await reader.all("script, img, u", "each.localName"), ["script", "script"]);
        assert.equal(await tab.value("window.injected"), undefined);
        assert.ok((await tab.value("document.title")).includes(hostile));
    };
    await reader.open("index");
    await expectOnlyText(reader.data.course.intro);
    await reader.open(samples[0]);
    const {lesson} = reader.data;
    await expectOnlyText(lesson.title, lesson.predict.setup, lesson.predict.question, ...lesson.predict.answers);
    await tab.press("1");
    await tab.click(".reveal");
    await expectOnlyText(lesson.predict.explanation);
    const labels = lesson.break.switches.flatMap(({label, options}) => [label, ...options.map((each) => each.label)]);
    for (const texts of [[lesson.watch.text], [lesson.break.text, ...labels], [lesson.prove.text, lesson.takeaway]]) {
        await tab.press("n");
        await expectOnlyText(...texts);
    }
    await reader.open(samples[0], "#watch");
    await tab.press("End");
    await expectOnlyText(lesson.wording[0].label, `more than once.${hostile}`);
}

function sampleLessons() {
    const lessons = newFolder("sample-lessons");
    for (const file of samples.map(lessonFile)) copyFileSync(join(lessonsFolder, file), join(lessons, file));
    return lessons;
}

const site = writeCourse("site", isShort ? sampleLessons() : undefined);
const names = dataOf(site, "index").course.lessons.map(({name}) => name);
const browser = await Browser.start(program);
try {
    const tab = await browser.open("about:blank", {script: `${flaws}\n${walk}\n${clippedTexts}`});
    for (const screen of [projector, zoomed, phone]) {
        const reader = new Reader(tab, site, screen);
        const few = isShort ? samples.slice(0, 1) : [...samples, "saga", "backlog", "four-promises"];
        for (const name of screen === projector ? names : few) await reader.take(name);
        await reader.open("index");
        await reader.look("index");
        if (screen === zoomed || (isShort && screen === phone)) continue;
        for (const scheme of isShort ? ["light"] : ["light", "dark"]) {
            await reader.open("index");
            await reader.runAxe("index", scheme);
            for (const name of few) await reader.checkAccessibility(name, scheme);
        }
    }
    const reader = new Reader(tab, site, projector);
    await checkWords(reader);
    await checkLayout(reader);
    await checkEveryPage(reader);
    const ofAllLessons = [checkSaga, checkRoute, checkCode, checkPredictedCode, checkPoison, checkOpening, checkEndings, checkLag];
    if (!isShort) for (const check of ofAllLessons) await check(reader);
    const route = dataOf(site, "index").course.lessons.filter(({route_minutes}) => route_minutes);
    for (const {name} of route) await checkPhone(reader, name);
    await checkNavigation(reader);
    await checkMotion(reader);
    await checkHostileText(tab);
    assert.deepEqual(tab.complaints, []);
    assert.deepEqual(tab.requests.filter((url) => !/^(file|data|about):/.test(url)), []);
} finally {
    await browser.stop();
    for (const finding of Reader.findings) console.log(finding);
}
console.log(`course: ${names.length} lessons, ${Reader.frames} frames, ${Reader.findings.size} findings`);
process.exitCode = Reader.findings.size === 0 ? 0 : 1;
