// Compares the playground in Chromium or Firefox with the native program: the fingerprint of seed 1 of every story,
// some seeds of every script, the limits of scripts, and the verdicts of some proofs.
// It also prints how much slower the page is.
//
//     node tests/playground/fingerprints.mjs BROWSER REDELIVER PLAYGROUND.html
//
// The two browsers share no remote protocol, so the page gets a script that reports to a server here.

import assert from "node:assert/strict";
import {spawn, spawnSync} from "node:child_process";
import {once} from "node:events";
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from "node:fs";
import {createServer} from "node:http";
import {tmpdir} from "node:os";
import {join} from "node:path";

const [program, redeliver, page] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), "playground-"));

/** Handlers of scripts, by name. Those whose name starts with `endless` must be refused as a recursion. */
const handlers = {
    "nested-calls": "const down = (n) => (n ? 1 + down(n - 1) : 0); await redis.set('n', down(200));",
    "nested-awaits": "const down = async (n) => (n ? 1 + (await down(n - 1)) : redis.incr('n')); await down(200);",
    "nested-callbacks": "const down = (n) => (n ? [n].map((each) => down(each - 1))[0] + 1 : 0); await redis.set('n', down(100));",
    // These go through the C library, and that of WebAssembly is another one.
    numbers: "await redis.set('n', [0.1 + 0.2, 2 ** 0.5, Math.log(7), Math.exp(1.5), Math.sin(2), 2n ** 70n, Math.random(), new Date().toISOString()].join());",
    "endless-calls": "const down = () => 1 + down(); down();",
    "endless-awaits": "const down = async () => 1 + (await down()); await down();",
    "endless-callbacks": "const down = () => [1].map(down); down();",
    "endless-sorting": "const down = () => [1, 2].sort(down); down();",
    "endless-getter": "const a = {get b() { return this.b + 1; }}; a.b;",
    "endless-constructor": "class A { constructor() { new A(); } } new A();",
    "endless-generator": "function* down() { yield* down(); } [...down()];",
    "endless-text": "const a = {toString: () => `${a}`}; `${a}`;",
    // QuickJS cannot see these fill the browser's stack, so their refusal may have no line.
    "endless-json": "JSON.stringify({toJSON() { return [this]; }});",
    "endless-json-text": "JSON.parse('['.repeat(1e6));",
};

/** Runs in the page. */
async function measure(bodies) {
    while (!document.body.dataset.state) await new Promise((resolve) => setTimeout(resolve, 50));
    const ask = (request) => playground.engine.ask(request);
    const textOf = async (name, set = []) => (await ask({do: "set", text: (await ask({do: "open", name})).text, set})).text;
    const timed = async (request) => {
        const began = performance.now();
        return {...request, result: await ask(request), ms: performance.now() - began};
    };
    // First, as for a user who has just opened the page.
    const quick = await timed({do: "prove", text: await textOf("starter", ["workload.runs=1"]), only: ["crash", "lose_reply"]});
    const fingerprints = {};
    for (const {stories} of (await ask({do: "list"})).systems)
        for (const name of stories.filter((each) => each !== "long"))
            fingerprints[name] = (await ask({do: "replay", text: (await ask({do: "open", name})).text})).fingerprint;
    const proofs = [];
    // A proof stops after one trial if a promise breaks without a fault, unless the story expects that.
    const expectation = 'expect={"breaks": ["balances_counter_is_right"]}';
    for (const broker of ["redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"])
        proofs.push(await timed({do: "prove", text: await textOf("lost-update", [`broker=${broker}`, expectation])}));
    const runs = [];
    for (const [name, seeds] of [["signups-with-mail-keys", 500], ["everything-at-once", 500], ["shop-on-kafka", 100]])
        runs.push(await timed({do: "run", text: await textOf(name, [`seeds=${seeds}`])}));

    const scripts = [];
    const replay = async (source, seed) =>
        scripts.push({...source, result: await ask({do: "replay", ...source, seed}).catch((error) => ({error: error.mistake}))});
    for (const {name, text} of playground.scripts) for (const seed of ["1", "2", "3"]) await replay({text, file: `${name}.js`}, seed);
    for (const [name, body] of Object.entries(bodies))
        await replay({file: `${name}.js`, text: `workload({runs: 1});\nonRequest(async (m) => {\n${body}\n});\n`}, "1");
    const {text} = playground.scripts.find(({name}) => name === "starter");
    proofs.push(await timed({do: "prove", text, file: "starter.js", settings: ["keys=false"]}));
    return {quick, fingerprints, proofs, runs, scripts};
}

const script = `<script>(${measure})(${JSON.stringify(handlers)}).catch((error) => ({error: String(error)})).then((result) => {
    const form = tag("form", {method: "post", action: "/"}, tag("input", {name: "result", value: JSON.stringify(result)}));
    document.body.append(form);
    form.submit();
});</script>`;

async function resultOfBrowser() {
    const server = createServer(async (request, response) => {
        let body = "";
        for await (const piece of request) body += piece;
        response.setHeader("Content-Type", "text/html");
        response.end(body ? "" : readFileSync(page, "utf8") + script);
        if (body) server.emit("result", JSON.parse(new URLSearchParams(body).get("result")));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    // Firefox sends whatever it would fetch by itself to our server. Loopback addresses bypass a proxy.
    const {port} = server.address();
    const preferences = {type: 1, http: "127.0.0.1", http_port: port, ssl: "127.0.0.1", ssl_port: port};
    const lines = Object.entries(preferences).map(([key, value]) => `user_pref("network.proxy.${key}", ${JSON.stringify(value)});\n`);
    writeFileSync(join(folder, "user.js"), lines.join(""));
    const options = program.includes("firefox")
        ? ["--no-remote", "--profile", folder]
        : ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--remote-debugging-port=0", `--user-data-dir=${folder}`];
    const browser = spawn(program, ["--headless", ...options, `http://127.0.0.1:${port}/`], {stdio: "ignore", env: {...process.env, HOME: folder}});
    const ended = once(browser, "exit");
    try {
        const result = once(server, "result", {signal: AbortSignal.timeout(900_000)});
        return (await Promise.race([result, ended.then(() => [{error: "the browser has ended"}])]))[0];
    } finally {
        browser.kill();
        await ended;
        server.closeAllConnections();
        server.close();
    }
}

const native = (...words) => spawnSync(redeliver, words, {cwd: folder, encoding: "utf8", maxBuffer: 1e9}).stdout;

/** Runs the command that the page gives for a search. */
function nativeSearch({text, result}, ...more) {
    const [, ...words] = result.command.split(" ");
    writeFileSync(join(folder, words[1]), text);
    const began = performance.now();
    return {report: JSON.parse(native(...words, "--json", "--jobs", "1", ...more)), ms: performance.now() - began};
}

try {
    const {error, quick, fingerprints, proofs, runs, scripts} = await resultOfBrowser();
    assert.equal(error, undefined);
    const names = Object.keys(fingerprints);
    assert(names.length > 400);
    for (const name of names)
        assert.equal(fingerprints[name], native("replay", name, "--seed", "1").match(/fingerprint (\w+)/)[1], name);
    console.log(`${program}: ${names.length} stories have the native fingerprint`);

    for (const {file, text, result} of scripts) {
        if (file.startsWith("endless")) {
            assert.match(result.error?.message, /^found an endless recursion.*; allowed are 200 nested calls$/, file);
            if (!file.includes("json")) assert.equal(result.error.line, 3, file);
            continue;
        }
        assert.equal(result.error, undefined, file);
        writeFileSync(join(folder, file), text);
        assert.equal(result.fingerprint, native(...result.command.split(" ").slice(1)).match(/fingerprint (\w+)/)[1], result.command);
    }
    console.log(`${scripts.length} trials of scripts have the native fingerprint, or are refused as endless`);

    for (const proof of [quick, ...proofs]) {
        const {report} = nativeSearch(proof, "--no-hints");
        assert(proof.result.trials > 1, "the proof has injected no fault");
        assert(proof.result.promises.length > 0);
        for (const {name, held, violated} of proof.result.promises) {
            const theirs = report.promises.find((each) => each.name === name).verdicts;
            assert.deepEqual({held, violated}, {held: theirs.held, violated: theirs.violated}, name);
        }
    }
    console.log(`${proofs.reduce((sum, {result}) => sum + result.trials, 0)} trials of proofs on six brokers and of a script have the native verdicts`);
    console.log(`the proof of the starter with one message: ${quick.result.trials} trials, ${Math.round(quick.ms)} ms`);
    // After a failure, the native time would include an explanation.
    assert(runs.every(({result}) => result.outcome === "as_expected"));
    for (const run of runs)
        console.log(`${run.result.command}: ${(run.ms / nativeSearch(run).ms).toFixed(1)} times the native time`);
} finally {
    rmSync(folder, {recursive: true, force: true, maxRetries: 5});
}
