// A worker of a chat back end. The task is in lab.md.
import process from "node:process";

import {connectToRedis, fieldsOf, post, work, WorkError} from "./client.mjs";

const STREAM = "runs";
const GROUP = "workers";
const NAME = process.argv[2];

const redis = connectToRedis();

/**
 * @param {string} entryId
 * @param {Record<string, string>} fields
 */
async function handle(entryId, fields) {
    const run = fields.run;
    try {
        const reply = await work(run, fields.text);
        await post("/replies", {run, reply});
    } catch (error) {
        if (!(error instanceof WorkError)) throw error;
        console.log(error.message);
        return;
    }
    await redis("XACK", STREAM, GROUP, entryId);
}

/** @returns {Promise<[string, string[]][]>} */
async function nextEntries() {
    const streams = await redis("XREADGROUP", "GROUP", GROUP, NAME, "COUNT", 1, "BLOCK", 5000, "STREAMS", STREAM, ">");
    return streams ? streams[0][1] : [];
}

await redis("XGROUP", "CREATE", STREAM, GROUP, 0, "MKSTREAM").catch((error) => {
    if (!error.message.includes("BUSYGROUP")) throw error;
});

for (;;) {
    for (const [entryId, words] of await nextEntries()) await handle(entryId, fieldsOf(words));
}
