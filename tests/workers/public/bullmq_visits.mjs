// Counts visits in a job. The request does not wait for the job to be stored, and the job has one attempt.
import { createServer } from "node:http";
import { Queue, Worker } from "bullmq";
import pg from "pg";

const url = new URL(process.env.REDIS_URL);
const connection = { host: url.hostname, port: Number(url.port) };
const queue = new Queue("visits", { connection });
const pool = new pg.Pool({ idleTimeoutMillis: 0 }).on("error", console.error);

async function count({ data }) {
  const results = await Promise.allSettled([
    pool.query("update links set hits = hits + 1"),
    pool.query("select 1").then(() => pool.query("insert into visits values ($1)", [data.path])),
  ]);
  for (const { reason } of results) if (reason) throw reason;
}

new Worker("visits", count, { connection }).on("error", console.error);
createServer((request, response) => {
  response.end();
  setTimeout(() => queue.add("visit", { path: request.url }), 100);
}).listen(process.env.PORT);
