// Two reports about webhooks. The repair of both is a unique constraint, which the test adds to the table.
// POST /credit/KEY is anomalyco/opencode#28402: each delivery of a payment adds credit.
// POST /triage/KEY is open-mercato/cezar#72: it looks for a job, and then adds one.
const {createServer} = require("node:http");
const {Pool} = require("pg");

const pool = new Pool({connectionString: process.env.DATABASE_URL}).on("error", () => {});
const handlers = {
    credit: (key) => pool.query(
        `with paid as (insert into events values ($1) on conflict do nothing returning 1)
         update accounts set balance = balance + 500 from paid`, [key]),
    async triage(key) {
        const {rowCount} = await pool.query("select from events where key = $1", [key]);
        if (rowCount === 0) await pool.query("insert into events values ($1) on conflict do nothing", [key]);
    },
};
createServer((request, response) => {
    const [, name, key] = request.url.split("/");
    handlers[name](key).then(() => response.end(), () => response.writeHead(500).end());
}).listen(process.env.PORT, "127.0.0.1");
