// A payment worker on a Redis stream. With the argument `wrong`, it can charge an order twice.
//
//   npm install ioredis
//   npx redeliver test --first -- node worker.mjs wrong

import {randomUUID} from "node:crypto";
import process from "node:process";
import {setTimeout as sleep} from "node:timers/promises";
import {Redis} from "ioredis";

const isIdempotent = process.argv[2] !== "wrong";
const consumer = randomUUID();
const redis = new Redis(process.env.REDIS_URL, {socketTimeout: 10_000});
redis.on("error", (error) => console.error(error.message));

async function charge(order) {
    if (isIdempotent) await redis.set(`paid:${order}`, 1);
    else await redis.incr(`paid:${order}`);
}

async function nextMessages() {
    // Messages that a dead worker left pending come first.
    const [, claimed] = await redis.xautoclaim("orders", "billing", consumer, 30_000, "0");
    if (claimed.length > 0) return claimed;
    const streams = await redis.xreadgroup(
        "GROUP", "billing", consumer, "COUNT", 1, "BLOCK", 2000, "STREAMS", "orders", ">");
    return streams ? streams[0][1] : [];
}

async function consume() {
    await redis.xgroup("CREATE", "orders", "billing", "0", "MKSTREAM").catch((error) => {
        if (!error.message.includes("BUSYGROUP")) throw error;
    });
    for (;;) {
        for (const [id, [, order]] of await nextMessages()) {
            await charge(order);
            await redis.xack("orders", "billing", id);
        }
    }
}

for (;;) {
    await consume().catch((error) => console.error(error.message));
    await sleep(1000);
}
