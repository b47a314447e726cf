// A BullMQ worker with default timers. It marks each order as paid.
// With FORM=wrong it increments a counter, so a job that runs again pays twice.
//
// ioredis is pinned to version 5 so that this worker also shows a bug of BullMQ 6.1.2, which stops
// taking jobs after a Redis outage of 10 s. ioredis 6.2 hides that bug.

/// <reference path="./packages.d.ts" />
import process from "node:process";
import {Worker} from "bullmq";
import {Redis} from "ioredis";

// BullMQ requires this setting: commands wait for Redis to come back instead of failing.
const connection = new Redis(process.env.REDIS_URL, {maxRetriesPerRequest: null});
connection.on("error", (error) => console.error(error.message));

async function pay(job) {
    const key = `paid:${job.data.order}`;
    if (process.env.FORM === "wrong") await connection.incr(key);
    else await connection.set(key, 1);
}

// The check for stalled jobs is on by default. It requeues the job of a dead worker once.
const worker = new Worker("payments", pay, {connection});
worker.on("error", (error) => console.error(error.message));

process.on("SIGTERM", async () => {
    await worker.close();
    process.exit();
});
