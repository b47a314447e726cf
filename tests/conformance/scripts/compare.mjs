// Runs calls.js with the real clients and servers, and then as a script, which must get the same answers.
//
//   node compare.mjs REDELIVER POSTGRES_PORT REDIS_PORT

import {spawnSync} from "node:child_process";
import {readFileSync, writeFileSync} from "node:fs";
import {setTimeout as sleep} from "node:timers/promises";
import {runInThisContext} from "node:vm";
import Redis from "ioredis";
import pg from "pg";

const [program, postgresPort, redisPort] = process.argv.slice(2);
const source = readFileSync("calls.js", "utf8");
const db = new pg.Pool({host: "127.0.0.1", port: Number(postgresPort), user: "postgres"});
const redis = new Redis(Number(redisPort), "127.0.0.1");
Object.assign(globalThis, {db, redis, sleep});
runInThisContext(source);

await db.query(tables);
const expected = [];
for (const call of calls) expected.push(await answerTo(call));
await db.end();
redis.disconnect();

/** Returns the script's first difference from call number `first` on, or nothing. */
function differenceFrom(first) {
    writeFileSync("same.js", `${source}
        const expected = ${JSON.stringify(expected)};
        schema(tables);
        workload({runs: 1});
        service("log", {state: {lines: []}}, (line, state) => void state.lines.push(line));
        onRequest(async () => {
            const lines = [];
            for (const call of calls) lines.push(await answerTo(call));
            await http("log", lines);
        });
        promise.each("same", (m, {log: {lines: [lines]}}) => {
            const at = expected.findIndex((each, index) => index >= ${first} && each !== lines[index]);
            return at >= 0 && "differs at " + at + ": " + lines[at];
        });`);
    const {status, stdout, stderr} = spawnSync(program, ["replay", "same.js", "--set", "faults={}", "--json"], {encoding: "utf8", maxBuffer: 1e8});
    if (status === 0) return;
    const found = /differs at (\d+): ((?:\\.|[^"])*)/.exec(stdout);
    if (!found) throw new Error(`the script ended with ${status}: ${stderr || stdout.slice(0, 2000)}`);
    return {at: Number(found[1]), answer: found[2].replaceAll('\\"', '"')};
}

let differences = 0;
for (let found = differenceFrom(0); found; found = differenceFrom(found.at + 1), ++differences)
    console.log(`${calls[found.at][0]}\n  real:   ${expected[found.at]}\n  script: ${found.answer}`);
console.log(`scripts: ${calls.length} calls compared with node-postgres and ioredis, ${differences} differ`);
process.exitCode = differences ? 1 : 0;
