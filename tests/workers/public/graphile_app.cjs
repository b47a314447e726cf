// graphile/worker#185: after an outage of PostgreSQL, the worker no longer polls.
const {run} = require("graphile-worker");

const pay = ({order}, helpers) => helpers.query("insert into payments values ($1) on conflict do nothing", [order]);
run({connectionString: process.env.DATABASE_URL, taskList: {pay}});
