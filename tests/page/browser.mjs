// A Chromium without a window, driven over a pipe: messages of the DevTools protocol, each ended
// by a zero byte, on file descriptors 3 (to it) and 4 (from it). Needs nothing but Node.js.

import {spawn} from "node:child_process";
import {mkdtempSync, rmSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";

export class Browser {
    static async start(program) {
        const browser = new Browser();
        browser.profile = mkdtempSync(join(tmpdir(), "page-test-"));
        browser.process = spawn(
            program,
            [
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--hide-scrollbars",
                "--remote-debugging-pipe",
                `--user-data-dir=${browser.profile}`,
                "about:blank",
            ],
            {stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"]},
        );
        browser.waiting = new Map();
        browser.listeners = [];
        browser.number = 0;
        let received = Buffer.alloc(0);
        browser.process.stdio[4].on("data", (data) => {
            received = Buffer.concat([received, data]);
            for (let end = received.indexOf(0); end >= 0; end = received.indexOf(0)) {
                browser.receive(JSON.parse(received.subarray(0, end).toString("utf8")));
                received = received.subarray(end + 1);
            }
        });
        browser.process.on("error", (error) => {
            for (const {reject} of browser.waiting.values()) reject(error);
        });
        browser.process.on("exit", (code, signal) => {
            browser.ended = new Error(`the browser ended with ${code ?? signal}`);
            for (const {reject} of browser.waiting.values()) reject(browser.ended);
        });
        return browser;
    }

    receive(message) {
        if (message.id === undefined) {
            for (const listener of this.listeners) listener(message);
            return;
        }
        const {resolve, reject, method} = this.waiting.get(message.id);
        this.waiting.delete(message.id);
        if (message.error) reject(new Error(`${method}: ${message.error.message}`));
        else resolve(message.result);
    }

    send(method, params = {}, sessionId = undefined) {
        if (this.ended) return Promise.reject(this.ended);
        const id = ++this.number;
        this.process.stdio[3].write(JSON.stringify({id, method, params, sessionId}) + "\0");
        return new Promise((resolve, reject) => this.waiting.set(id, {resolve, reject, method}));
    }

    /** A page that has been loaded, and has drawn itself; `script` runs in it before its own. */
    async open(address, {width = 1440, height = 900, script = ""} = {}) {
        const {targetId} = await this.send("Target.createTarget", {url: "about:blank"});
        const {sessionId} = await this.send("Target.attachToTarget", {targetId, flatten: true});
        const tab = new Tab(this, targetId, sessionId);
        for (const domain of ["Page", "Runtime", "Log", "Network"]) await tab.send(`${domain}.enable`);
        await tab.send("Performance.enable", {timeDomain: "threadTicks"});
        await tab.send("Page.setLifecycleEventsEnabled", {enabled: true});
        if (script) await tab.send("Page.addScriptToEvaluateOnNewDocument", {source: script});
        await tab.resize(width, height);
        await tab.load(address);
        return tab;
    }

    async stop() {
        const ended = new Promise((resolve) => this.process.on("exit", resolve));
        await this.send("Browser.close").catch(() => {});
        await ended;
        rmSync(this.profile, {recursive: true, force: true, maxRetries: 5, retryDelay: 100});
    }
}

export class Tab {
    constructor(browser, targetId, sessionId) {
        Object.assign(this, {browser, targetId, sessionId, complaints: [], requests: []});
        browser.listeners.push((message) => message.sessionId === sessionId && this.observe(message));
    }

    observe({method, params}) {
        if (method === "Runtime.exceptionThrown")
            this.complaints.push(
                params.exceptionDetails.exception?.description ?? params.exceptionDetails.text,
            );
        if (method === "Runtime.consoleAPICalled" && ["error", "warning", "assert"].includes(params.type))
            this.complaints.push(params.args.map((arg) => arg.value ?? arg.description).join(" "));
        if (method === "Log.entryAdded" && ["error", "warning"].includes(params.entry.level))
            this.complaints.push(params.entry.text);
        if (method === "Network.requestWillBeSent") this.requests.push(params.request.url);
        if (method === "Page.lifecycleEvent" && params.name === "load") this.loaded = params.loaderId;
    }

    send(method, params = {}) {
        return this.browser.send(method, params, this.sessionId);
    }

    async load(address) {
        // An address that differs only behind its # would not be loaded again.
        for (const each of this.loaded ? ["about:blank", address] : [address]) {
            const {loaderId} = await this.send("Page.navigate", {url: each});
            while (this.loaded !== loaderId) {
                // A test that has timed out may still wait here, and would keep Node from ending.
                if (this.closed || this.browser.ended) throw new Error(`the tab closed while it loaded ${each}`);
                await pause(5);
            }
        }
        await this.settle();
    }

    /** What an expression comes to; promises are waited for. */
    async value(expression) {
        const {result, exceptionDetails} = await this.send("Runtime.evaluate", {
            expression,
            awaitPromise: true,
            returnByValue: true,
        });
        if (exceptionDetails)
            throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text);
        return result.value;
    }

    /** Until what was asked for is drawn. */
    async settle() {
        if (this.is_without_script) return pause(100);
        return this.value(
            "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done))))",
        );
    }

    /** The milliseconds of a processor that the page has taken, whatever else the machine does. */
    async busy() {
        const {metrics} = await this.send("Performance.getMetrics");
        return 1000 * metrics.find(({name}) => name === "TaskDuration").value;
    }

    async press(key, {shift = false} = {}) {
        const text = key.length === 1 ? key : undefined;
        const modifiers = shift ? 8 : 0;
        // Without their numbers these keys scroll nothing and press no button.
        const windowsVirtualKeyCode = {" ": 32, PageUp: 33, PageDown: 34}[key];
        const press = {key, code: key === " " ? "Space" : key, modifiers, windowsVirtualKeyCode};
        await this.send("Input.dispatchKeyEvent", {type: text ? "keyDown" : "rawKeyDown", text, ...press});
        await this.send("Input.dispatchKeyEvent", {type: "keyUp", ...press});
        await this.settle();
    }

    /** With the mouse, on the first such element that can be hit. */
    async click(selector) {
        const place = `(() => {
            const found = [...document.querySelectorAll(${JSON.stringify(selector)})].filter((each) => each.checkVisibility());
            for (const each of found) {
                // Of a link that is broken into several lines, the first.
                const {left, top, width, height} = each.getClientRects()[0];
                const middle = [left + width / 2, top + height / 2];
                if (each.contains(document.elementFromPoint(...middle))) return middle;
            }
            found[0]?.scrollIntoView({block: "center"});
        })()`;
        for (let tries = 0; tries < 5; ++tries) {
            const middle = await this.value(place);
            if (middle) return this.click_at(...middle);
            await this.settle();
        }
        throw new Error(`${selector} is not there, or covered`);
    }

    async click_at(x, y) {
        for (const type of ["mousePressed", "mouseReleased"])
            await this.send("Input.dispatchMouseEvent", {type, x, y, button: "left", clickCount: 1});
        await this.settle();
    }

    async choose(selector, value) {
        await this.value(`(() => {
            const field = document.querySelector(${JSON.stringify(selector)});
            field.value = ${JSON.stringify(value)};
            field.dispatchEvent(new Event("input", {bubbles: true}));
            field.dispatchEvent(new Event("change", {bubbles: true}));
        })()`);
        await this.settle();
    }

    async without_script() {
        await this.send("Emulation.setScriptExecutionDisabled", {value: true});
        this.is_without_script = true;
    }

    resize(width, height) {
        return this.send("Emulation.setDeviceMetricsOverride", {
            width,
            height,
            deviceScaleFactor: 1,
            mobile: false,
        });
    }

    prefer(scheme) {
        return this.send("Emulation.setEmulatedMedia", {
            features: [{name: "prefers-color-scheme", value: scheme}],
        });
    }

    async screenshot() {
        const {data} = await this.send("Page.captureScreenshot", {format: "png"});
        return Buffer.from(data, "base64");
    }

    close() {
        this.closed = true;
        return this.browser.send("Target.closeTarget", {targetId: this.targetId});
    }
}

export const pause = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));
