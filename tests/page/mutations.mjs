// Leaves out one thing that a page does at a time, and wants a test of readers.mjs to notice.
//
//     [SHARD=I/N] node tests/page/mutations.mjs CHROMIUM REPORT.html...
//
// SHARD tries the Ith of N shares of the things.
//
// The things are found in the page itself, so that one which is added later needs a test too: every
// listener by the place in the script that sets it, every key, every list that opens, every address
// of a link. The tests that met a thing are tried first. Exits with 1 if anything can
// be left out unnoticed.

import {readFileSync, writeFileSync} from "node:fs";
import {availableParallelism} from "node:os";
import {resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {Browser} from "./browser.mjs";
import {complaint, names, timed_out} from "./readers.mjs";

const [program, ...reports] = process.argv.slice(2);
const [shard, shards] = (process.env.SHARD ?? "1/1").split("/").map(Number);

/** Goes by the title, because a thing that several pages have must be in the same shard for all of them. */
const in_shard = (title) => Buffer.from(title).reduce((sum, byte) => sum + byte, 0) % shards === shard - 1;

/**
 * Runs in a page before its own script. Tells on the console which listeners are set and which are
 * called, and does not call the one that is `off`.
 */
function watch(off) {
    const add = EventTarget.prototype.addEventListener;
    const told = new Set();
    const tell = (what, name) => {
        if (told.has(what + name)) return;
        told.add(what + name);
        console.debug("listener", what, name);
    };

    // Of functions that only make an element for somebody, the place that asked them to counts as well.
    const builders = new Set(["el", "svg", "filled", "put"]);
    const makers = new Set([
        "button",
        "toggle",
        "copy_button",
        "command_line",
        "step_link",
        "run_link",
        "remedy",
    ]);
    Error.stackTraceLimit = 30;
    const place = () => {
        const lines = [];
        for (const frame of new Error().stack.split("\n").slice(3)) {
            const [, caller = "", line] = /at (?:new )?(?:(\S+) \()?file:.*:(\d+):\d+\)?$/.exec(frame) ?? [];
            if (!line || builders.has(caller)) continue;
            lines.push(line);
            if (!makers.has(caller)) break;
        }
        return lines.join("<");
    };

    EventTarget.prototype.addEventListener = function (type, listener, options) {
        const where = place();
        const name = (event) => {
            const key = event?.key
                ? ` ${event.shiftKey && /^(Arrow| )/.test(event.key) ? "Shift+" : ""}${event.key}`
                : "";
            return `${type}${key} ${where} #${this.closest?.("[id]")?.id ?? ""}`;
        };
        requestAnimationFrame(() => {
            if (type === "keydown") for (const [, key] of keys) tell("set", name({key}));
            else if (this.isConnected !== false) tell("set", name());
        });
        const heard = function (event) {
            tell("called", name(event));
            if (name(event) !== off) listener.call(this, event);
        };
        add.call(this, type, heard, options);
    };

    window.ResizeObserver = class extends ResizeObserver {
        constructor(callback) {
            const name = `resize ${place()} #`;
            tell("set", name);
            tell("called", name);
            super(name === off ? () => {} : callback);
        }
    };

    // What browsers do by themselves.
    const native = "summary, form button";
    const name_of = (element) => `click ${element.localName} #${element.closest("[id]").id}`;
    add.call(window, "load", () => {
        for (const each of document.querySelectorAll(native)) tell("set", name_of(each));
    });
    add.call(
        window,
        "click",
        (event) => {
            const element = event.target.closest?.(native);
            if (!element) return;
            tell("called", name_of(element));
            if (name_of(element) === off) event.preventDefault();
        },
        true,
    );
}

/** Each change to the script of a page that leaves something out: its name and the changed page. */
function* changed_scripts(html) {
    const begin = html.lastIndexOf("<script>");
    const script = html.slice(begin);
    const changed = (at, length, text) => html.slice(0, begin + at) + text + html.slice(begin + at + length);
    for (const {0: link, index} of script.matchAll(/href: [`"]#/g))
        yield [
            `link ${script.slice(index, script.indexOf("\n", index))}`,
            changed(index, link.length, `${link}no`),
        ];
}

// Tests wait for pages most of the time, so that there is room for more of them than there are cores.
const browsers = await Promise.all(
    Array.from({length: 3 * availableParallelism()}, () => Browser.start(program)),
);
const seen = new Map(); // What every thing comes to: the test that notices its absence, or nothing.
for (const browser of browsers)
    browser.listeners.push(({method, params}) => {
        if (method !== "Runtime.consoleAPICalled" || params.args[0].value !== "listener") return;
        const [, what, name] = params.args.map(({value}) => value);
        browser.met?.(what, name);
    });

// What lies side by side in the script is often noticed by the same test: the last to notice comes first.
const recent = [...names];

/** Gives each of the things to the next browser that is free. */
async function share(things, work) {
    const left = things[Symbol.iterator]();
    await Promise.all(
        browsers.map(async (browser, place) => {
            for (const thing of left) await work(thing, browser, place);
        }),
    );
}

/** Tries each of the things: what it is, and how to leave it out. */
const try_without = (things) =>
    share(things, async ({title, tests, prepare}, browser, place) => {
        if (!in_shard(title) || seen.get(title)) return;
        const {address, options} = prepare(place);
        let by;
        for (const test of [...tests]) {
            const wrong = !by && (await complaint(browser, address, test, options));
            if (wrong && wrong !== timed_out) by = test;
        }
        seen.set(title, by);
        if (by) recent.unshift(...recent.splice(recent.indexOf(by), 1));
        console.log(by ? `  ok ${title} (${by})` : `  ?? ${title}`);
    });

for (const report of reports) {
    const address = pathToFileURL(resolve(report)).href;
    const html = readFileSync(report, "utf8");
    const lines = html.split("\n");
    const first_line = lines.lastIndexOf("<script>");
    const listeners = new Map(); // With the tests that call them.
    const calls = new Map(names.map((name) => [name, 0])); // How many listeners each test calls.
    await share(names, async (test, browser) => {
        browser.met = (what, name) => {
            if (!listeners.has(name)) listeners.set(name, []);
            if (what !== "called") return;
            listeners.get(name).push(test);
            calls.set(test, calls.get(test) + 1);
        };
        const try_it = () => complaint(browser, address, test, {script: `(${watch})("")`});
        // Once more, for with so many browsers at a time one may be too slow.
        const wrong = (await try_it()) && (await try_it());
        if (wrong) throw new Error(`${report}, with nothing left out: ${test}: ${wrong}`);
        browser.met = undefined;
    });
    await try_without(
        [...listeners].map(([name, tests]) => ({
            // As the script has it, which begins elsewhere in every page.
            title: name.replace(
                /\d+(?=[< ])/g,
                (line) => `${line - first_line}: ${lines[line - 1].trim().slice(0, 70)} `,
            ),
            // One that does little else is the likeliest to be about it.
            tests: tests.sort((a, b) => calls.get(a) - calls.get(b)),
            prepare: () => ({address, options: {script: `(${watch})(${JSON.stringify(name)})`}}),
        })),
    );
    await try_without(
        [...changed_scripts(html)].map(([title, text]) => ({
            title,
            tests: recent,
            prepare: (place) => {
                const copy = `${report}.${place}.html`;
                writeFileSync(copy, text);
                return {address: pathToFileURL(resolve(copy)).href};
            },
        })),
    );
}
for (const browser of browsers) await browser.stop();
const unnoticed = [...seen].filter(([, by]) => !by).map(([name]) => name);
for (const name of unnoticed) console.log(`NO TEST NOTICES THE ABSENCE OF ${name}`);
console.log(`${seen.size} things left out, ${unnoticed.length} unnoticed`);
process.exitCode = seen.size > 0 && unnoticed.length === 0 ? 0 : 1;
