// A Bee-Queue worker with default timers. It marks each order as paid.
// With FORM=wrong it increments a counter, so a job that runs again pays twice.

/// <reference path="./packages.d.ts" />
import process from "node:process";
import Queue from "bee-queue";
import {Redis} from "ioredis";

const url = process.env.REDIS_URL;
const report = (error) => console.error(error.message);

// Commands wait for Redis to come back, so an outage does not use up the retries of a job.
const redis = new Redis(url, {maxRetriesPerRequest: null});
redis.on("error", report);

// By default, Bee-Queue's client stops reconnecting after an hour, and the worker stays idle for good.
// It notices a silent connection only by its keepalive.
const connection = {url, connect_timeout: 2 ** 31 - 1, socket_initial_delay: 60_000};
const queue = new Queue("payments", {redis: connection, getEvents: false, sendEvents: false});
queue.on("error", report);
queue.process(async (job) => {
    const key = `paid:${job.data.order}`;
    if (process.env.FORM === "wrong") await redis.incr(key);
    else await redis.set(key, 1);
});

// Without this call, the job of a dead worker can stay active forever. Bee-Queue recommends half
// of stallInterval, which is 5 s by default.
queue.checkStalledJobs(2500).catch(report);

process.on("SIGTERM", async () => {
    await queue.close().catch(report);
    process.exit();
});
