// Enqueues one job for each argument: node publish.mjs o-1 o-2

import process from "node:process";
import {Queue} from "bullmq";
import {Redis} from "ioredis";

const connection = new Redis(process.env.REDIS_URL);
const defaultJobOptions = {attempts: 5, backoff: {type: "exponential", delay: 1000}};
const queue = new Queue("payments", {connection, defaultJobOptions});
for (const order of process.argv.slice(2)) await queue.add("pay", {order});
await queue.close();
await connection.quit();
