// A pg-boss worker with default timers: node shop.mjs set-up | work | send ORDER
// With FORM=wrong, a payment has no unique key, so a job that runs again pays twice.

/// <reference path="./packages.d.ts" />
import process from "node:process";
import pg from "pg";
import PgBoss from "pg-boss";

const [task, order] = process.argv.slice(2);
const database = new pg.Pool({connectionString: process.env.DATABASE_URL});
const boss = new PgBoss(process.env.DATABASE_URL);
for (const each of [database, boss]) each.on("error", (error) => console.error(error.message));

async function pay([job]) {
    const key = process.env.FORM === "wrong" ? null : job.data.order;
    await database.query("insert into payments values ($1, $2) on conflict do nothing", [job.data.order, key]);
}

await boss.start();
if (task === "work") {
    await boss.work("payments", pay);
} else if (task === "send") {
    await boss.send("payments", {order});
    process.exit();
} else {
    await database.query("create table payments (order_id text, key text unique)");
    // By default, the three attempts follow each other at once, and would all fall into one outage.
    await boss.createQueue("payments", {retryDelay: 60});
    process.exit();
}
