// A worker that charges orders. The task is in fresh-key.md.
import {randomUUID} from "node:crypto";
import process from "node:process";

import {connectToRedis, fieldsOf, post, WorkError} from "./client.mjs";

const STREAM = "orders";
const GROUP = "payments";
const NAME = process.argv[2];

const redis = connectToRedis();

/**
 * @param {string} entryId
 * @param {Record<string, string>} fields
 */
async function handle(entryId, fields) {
    const charge = {order: fields.order, customer: fields.customer, cents: fields.cents};
    try {
        await post("/charges", charge, randomUUID());
    } catch (error) {
        if (!(error instanceof WorkError)) throw error;
        console.log(error.message);
        return;
    }
    await redis("XACK", STREAM, GROUP, entryId);
}

/** @returns {Promise<[string, string[]][]>} */
async function nextEntries() {
    const [, claimed] = await redis("XAUTOCLAIM", STREAM, GROUP, NAME, 30000, 0, "COUNT", 1);
    if (claimed.length > 0) return claimed;
    const streams = await redis("XREADGROUP", "GROUP", GROUP, NAME, "COUNT", 1, "BLOCK", 5000, "STREAMS", STREAM, ">");
    return streams ? streams[0][1] : [];
}

await redis("XGROUP", "CREATE", STREAM, GROUP, 0, "MKSTREAM").catch((error) => {
    if (!error.message.includes("BUSYGROUP")) throw error;
});

for (;;) {
    for (const [entryId, words] of await nextEntries()) await handle(entryId, fieldsOf(words));
}
