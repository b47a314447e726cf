// Compares the playground in Chromium or Firefox with the native program: the fingerprint of seed 1 of every story,
// and the verdicts of some proofs. It also prints how much slower the page is.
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

/** Runs in the page. */
async function measure() {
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
    return {quick, fingerprints, proofs, runs};
}

const script = `<script>(${measure})().catch((error) => ({error: String(error)})).then((result) => {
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
    const {error, quick, fingerprints, proofs, runs} = await resultOfBrowser();
    assert.equal(error, undefined);
    const names = Object.keys(fingerprints);
    assert(names.length > 400);
    for (const name of names)
        assert.equal(fingerprints[name], native("replay", name, "--seed", "1").match(/fingerprint (\w+)/)[1], name);
    console.log(`${program}: ${names.length} stories have the native fingerprint`);

    for (const proof of [quick, ...proofs]) {
        const {report} = nativeSearch(proof, "--no-hints");
        assert(proof.result.trials > 1, "the proof has injected no fault");
        assert(proof.result.promises.length > 0);
        for (const {name, held, violated} of proof.result.promises) {
            const theirs = report.promises.find((each) => each.name === name).verdicts;
            assert.deepEqual({held, violated}, {held: theirs.held, violated: theirs.violated}, name);
        }
    }
    console.log(`${proofs.reduce((sum, {result}) => sum + result.trials, 0)} trials of proofs on six brokers have the native verdicts`);
    console.log(`the proof of the starter with one message: ${quick.result.trials} trials, ${Math.round(quick.ms)} ms`);
    // After a failure, the native time would include an explanation.
    assert(runs.every(({result}) => result.outcome === "as_expected"));
    for (const run of runs)
        console.log(`${run.result.command}: ${(run.ms / nativeSearch(run).ms).toFixed(1)} times the native time`);
} finally {
    rmSync(folder, {recursive: true, force: true, maxRetries: 5});
}
