// Enqueues one job for each argument: node publish.mjs o-1 o-2

import process from "node:process";
import Queue from "bee-queue";

const redis = {url: process.env.REDIS_URL};
const queue = new Queue("payments", {redis, isWorker: false, getEvents: false});
for (const order of process.argv.slice(2)) await queue.createJob({order}).retries(5).save();
await queue.close();
