// A graphile-worker worker with default timers.
// With FORM=wrong, a payment has no unique key, so a job that runs again pays twice.

/// <reference path="./packages.d.ts" />
import process from "node:process";
import {run} from "graphile-worker";

async function pay({order}, helpers) {
    const key = process.env.FORM === "wrong" ? null : order;
    await helpers.query("insert into payments values ($1, $2) on conflict do nothing", [order, key]);
}

const runner = await run({connectionString: process.env.DATABASE_URL, taskList: {pay}});
// If it cannot record a job's end, this version stops working and stays alive. A supervisor restarts the process.
runner.events.on("worker:fatalError", () => process.exit(1));
await runner.promise;
