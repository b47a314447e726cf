// Finishes parts of a course in a local folder, restarts the browser, and reads the progress in the list of lessons.
//
//     node tests/page/progress_test.mjs CHROMIUM REDELIVER FOLDER [FIREFOX]

import assert from "node:assert/strict";
import {execFileSync, spawn} from "node:child_process";
import {once} from "node:events";
import {copyFileSync, mkdirSync, writeFileSync} from "node:fs";
import {createServer} from "node:net";
import {join, resolve} from "node:path";
import {createInterface} from "node:readline";
import {pathToFileURL} from "node:url";
import {Browser, pause} from "./browser.mjs";

const [chromium, redeliver, folder, firefox] = process.argv.slice(2);
const address = (page) => `${pathToFileURL(resolve(folder, "site")).href}/${page}`;

mkdirSync(join(folder, "lessons"), {recursive: true});
for (const file of ["02-ack-first.json", "03-ack-last.json", "challenge-1-lose-a-message.json"])
    copyFileSync(new URL(`../../scenarios/lessons/${file}`, import.meta.url), join(folder, "lessons", file));
execFileSync(redeliver, ["course", "--lessons", join(folder, "lessons"), "--out", join(folder, "site")], {stdio: "pipe"});

/** Drives Firefox by WebDriver BiDi. Its profile outlives it. */
async function startFirefox() {
    const profile = resolve(folder, "profile");
    mkdirSync(profile, {recursive: true});
    // Whatever Firefox would fetch by itself goes to this proxy, which answers nothing.
    const proxy = createServer((connection) => connection.destroy()).listen(0, "127.0.0.1").unref();
    await once(proxy, "listening");
    const {port} = proxy.address();
    const proxied = {type: 1, http: "127.0.0.1", http_port: port, ssl: "127.0.0.1", ssl_port: port, failover_direct: false};
    const preferences = Object.entries(proxied).map(([key, value]) => [`network.proxy.${key}`, value]);
    // Remote control would otherwise give all local files one origin, which no user has.
    preferences.push(["security.fileuri.strict_origin_policy", true]);
    writeFileSync(join(profile, "user.js"), preferences.map(([key, value]) => `user_pref("${key}", ${JSON.stringify(value)});\n`).join(""));
    const options = ["--headless", "--no-remote", "--profile", profile, "--remote-debugging-port", "0"];
    const child = spawn(firefox, options, {stdio: ["ignore", "ignore", "pipe"], env: {...process.env, HOME: profile}});
    process.on("exit", () => child.kill());
    let server;
    for await (const line of createInterface(child.stderr)) if ((server = line.match(/ws:\/\/\S+/)?.[0])) break;
    child.stderr.resume();
    const socket = new WebSocket(`${server}/session`);
    await once(socket, "open");
    const send = async (method, params = {}) => {
        socket.send(JSON.stringify({id: 1, method, params}));
        const {result, message} = JSON.parse((await once(socket, "message"))[0].data);
        assert.ok(result && !result.exceptionDetails, message ?? result.exceptionDetails?.text);
        return result;
    };
    await send("session.new", {capabilities: {}});
    const [{context}] = (await send("browsingContext.getTree")).contexts;
    return {
        async load(url) {
            for (const each of ["about:blank", url]) await send("browsingContext.navigate", {context, url: each, wait: "complete"});
        },
        value: async (expression) => (await send("script.evaluate", {expression, target: {context}, awaitPromise: true})).result.value,
        stop: () => Promise.all([once(child, "exit"), send("browser.close")]),
    };
}

/** `open` returns a tab that knows nothing of the last one, except for what the browser has stored. */
async function check(open) {
    let tab = await open();
    const click = (selector) => tab.value(`document.querySelector(${JSON.stringify(selector)}).click()`);
    // Requests are answered in order, so the earlier ones are then stored.
    const stored = () => tab.value("progress.change({})");
    const finished = async () => {
        await tab.load(address("index.html"));
        const names = `[...document.querySelectorAll("a:has(.badge)")].map((each) => each.pathname.split("/").at(-1))`;
        return tab.value(`[...new Set(${names})].join(" ")`);
    };
    try {
        await tab.load(address("ack-last.html#prove"));
        await stored();
        assert.equal(await finished(), "", "opening a proof finishes no lesson");
        await tab.load(address("ack-first.html#break"));
        await click(".arrow.next");
        await stored();
        await tab.load(address("harmless-repeat.exercise.html"));
        await click(".task > a:last-child");
        const hasLeft = () => tab.value(`document.readyState === "complete" && location.href.includes("three-deliveries")`).catch(() => false);
        for (let tries = 0; !(await hasLeft()); ++tries, await pause(25)) assert.ok(tries < 400, "the next script does not open");
        await tab.load(address("lose-a-message.html?won=lose-a-message"));
        assert.equal(await tab.value("location.href"), address("lose-a-message.html"), "an old address opens, and loses its wins");
        await stored();

        await tab.stop();
        tab = await open();
        assert.equal(await finished(), "ack-first.html harmless-repeat.exercise.html lose-a-message.html");
        await click(".reset");
        assert.equal(await tab.value(`document.querySelectorAll("a .badge").length`), 0);
        await tab.load(address("lose-a-message.html"));
        await stored();
        assert.equal(await finished(), "", "no page brings back what was reset");
        await tab.value(`localStorage.setItem("redeliver-challenges-won", "lose-a-message")`);
        assert.equal(await finished(), "lose-a-message.html", "the wins that release 0.8 stored are kept");
    } finally {
        await tab.stop();
    }
}

const browser = await Browser.start(chromium);
try {
    await check(async () => Object.assign(await browser.open("about:blank"), {stop() { return this.close(); }}));
} finally {
    await browser.stop();
}
if (firefox) await check(startFirefox);
console.log(`course: progress is kept in Chromium${firefox ? " and Firefox" : ""}`);
