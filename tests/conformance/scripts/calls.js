// Calls whose answers must be the same in a script as in Node.js, with node-postgres, ioredis and real servers.
// compare.mjs runs this file in both. The calls run in order, and share the tables and the keys.

var tables = `
    CREATE TABLE accounts (
        id serial PRIMARY KEY, name text NOT NULL UNIQUE, balance integer DEFAULT 10 CHECK (balance >= 0),
        big bigint, is_open boolean DEFAULT true, due timestamptz, extra jsonb);
    CREATE TABLE entries (
        id bigserial PRIMARY KEY, account text, amount integer NOT NULL, kind varchar(5) DEFAULT 'in',
        CONSTRAINT small CHECK (amount < 1000 AND amount <> 13));
    CREATE TABLE pairs (a integer, b integer, n integer DEFAULT 0, PRIMARY KEY (a, b));
    INSERT INTO pairs (a, b) VALUES (1, 1), (1, 2)`;

const answer = ({command, rowCount, rows}) => ({command, rowCount, rows});
const sql = (text, ...values) => [text, () => db.query(text, values).then(answer)];
const command = (name, ...words) => [`${name} ${words.join(" ")}`, () => redis[name](...words)];
const codeOf = (sent) => sent.then(answer, (error) => error.code);

/** Sends `second` while the transaction of `first` is open, and then ends that transaction. */
const race = (first, second, end = "COMMIT") => [
    `${first} | ${second} | ${end}`,
    async () => {
        const [one, two] = [await db.connect(), await db.connect()];
        await one.query("BEGIN");
        await one.query(first);
        let hasWaited = true;
        const pending = codeOf(two.query(second)).finally(() => (hasWaited = false));
        await sleep(200);
        const waits = hasWaited;
        await one.query(end);
        const result = await pending;
        one.release();
        two.release();
        return {waits, result};
    },
];

const transaction = (...texts) => [
    texts.join("; "),
    async () => {
        const client = await db.connect();
        const results = [];
        for (const text of texts) results.push(await codeOf(client.query(text)));
        client.release();
        return results;
    },
];

const day = "2030-01-01T00:00:00.000Z";

var calls = [
    // Defaults, serial ids and RETURNING.
    sql(`INSERT INTO accounts (name) VALUES ('a') RETURNING *`),
    sql(`INSERT INTO accounts (name, balance) VALUES ($1, $2), ('c', DEFAULT) RETURNING id, balance AS kept`, "b", 5),
    sql(`INSERT INTO accounts (name) VALUES ('a')`),
    sql(`INSERT INTO accounts (name) VALUES ('a') ON CONFLICT DO NOTHING RETURNING id`),
    sql(`INSERT INTO accounts (name) VALUES ('d') RETURNING id`),
    sql(`INSERT INTO accounts (name) VALUES (NULL)`),
    sql(`INSERT INTO accounts (name) VALUES ('e'), ('e')`),
    sql(`UPDATE accounts SET balance = balance * 2 + 1 WHERE name = 'b' RETURNING balance, balance - 1 AS less`),
    sql(`DELETE FROM accounts WHERE name = 'd' RETURNING name, is_open`),
    sql(`UPDATE accounts SET balance = 1 WHERE name = 'nobody' RETURNING id`),
    sql(`INSERT INTO entries (account, amount) VALUES ('a', 3), ('a', 4), ('b', -2) RETURNING id, kind`),

    // Types and parameters.
    sql(`UPDATE accounts SET big = $1, is_open = $2, due = $3, extra = $4 WHERE id = 1 RETURNING *`, "9007199254740993", false, new Date(day), {a: [1, "x"]}),
    sql(`SELECT name FROM accounts WHERE is_open ORDER BY id`),
    sql(`SELECT name FROM accounts WHERE NOT is_open OR big IS NOT NULL ORDER BY id`),
    sql(`SELECT name FROM accounts WHERE big = $1`, null),
    sql(`SELECT name FROM accounts WHERE id = $1`, "2"),
    sql(`SELECT name FROM accounts WHERE big = $1`, undefined),
    sql(`UPDATE accounts SET balance = balance + 2147483647 WHERE id = 1`),
    sql(`INSERT INTO entries (account, amount, kind) VALUES ('a', 1, 'too long')`),

    // CHECK.
    sql(`UPDATE accounts SET balance = balance - 11 WHERE id = 1`),
    sql(`UPDATE accounts SET balance = balance - 11`),
    sql(`SELECT id, balance FROM accounts ORDER BY id`),
    sql(`UPDATE accounts SET balance = NULL WHERE id = 3 RETURNING balance`),
    sql(`INSERT INTO entries (amount) VALUES (13)`),

    // ON CONFLICT DO UPDATE.
    sql(`INSERT INTO pairs VALUES (1, 1, 5) ON CONFLICT (a, b) DO UPDATE SET n = pairs.n + excluded.n RETURNING n`),
    sql(`INSERT INTO pairs VALUES (2, 1, 5) ON CONFLICT (a, b) DO UPDATE SET n = pairs.n + excluded.n RETURNING n`),
    sql(`INSERT INTO pairs VALUES (1, 1, 4) ON CONFLICT (a, b) DO UPDATE SET n = excluded.n WHERE pairs.n < excluded.n RETURNING n`),
    sql(`INSERT INTO pairs VALUES (1, 1, 9) ON CONFLICT (a, b) DO UPDATE SET n = excluded.n WHERE pairs.n < excluded.n RETURNING n`),
    sql(`INSERT INTO pairs VALUES (3, 3, 1), (3, 3, 2) ON CONFLICT (a, b) DO UPDATE SET n = excluded.n`),
    sql(`INSERT INTO pairs VALUES (3, 3, 1), (3, 3, 2) ON CONFLICT DO NOTHING RETURNING n`),
    sql(`INSERT INTO accounts (name, balance) VALUES ('a', 1) ON CONFLICT (name) DO UPDATE SET balance = accounts.balance - 99`),
    sql(`INSERT INTO accounts (name, balance) VALUES ('a', -1) ON CONFLICT (name) DO UPDATE SET balance = 1`),
    sql(`INSERT INTO accounts (id, name) VALUES (1, 'z') ON CONFLICT (name) DO UPDATE SET balance = 1`),
    race(`INSERT INTO pairs VALUES (4, 4, 1)`, `INSERT INTO pairs VALUES (4, 4, 1) ON CONFLICT (a, b) DO UPDATE SET n = pairs.n + 1 RETURNING n`),
    race(`INSERT INTO pairs VALUES (5, 5, 1)`, `INSERT INTO pairs VALUES (5, 5, 7) ON CONFLICT (a, b) DO UPDATE SET n = pairs.n + 1 RETURNING n`, "ROLLBACK"),
    race(`UPDATE pairs SET n = 50 WHERE a = 4`, `INSERT INTO pairs VALUES (4, 4, 9) ON CONFLICT (a, b) DO UPDATE SET n = excluded.n WHERE pairs.n < excluded.n RETURNING n`),
    race(`DELETE FROM pairs WHERE a = 5`, `INSERT INTO pairs VALUES (5, 5, 2) ON CONFLICT (a, b) DO UPDATE SET n = pairs.n + 1 RETURNING n`),
    race(`INSERT INTO pairs VALUES (4, 4, 0) ON CONFLICT (a, b) DO UPDATE SET n = 0 WHERE pairs.n < 0`, `UPDATE pairs SET n = n + 1 WHERE a = 4 RETURNING n`),

    // Aggregates and arithmetic.
    sql(`SELECT count(*), sum(amount), min(amount), max(amount) FROM entries`),
    sql(`SELECT sum(amount) AS total, count(account) AS named FROM entries WHERE account = 'nobody'`),
    sql(`SELECT coalesce(sum(amount), 0)::integer AS total FROM entries WHERE account = $1`, "a"),
    sql(`SELECT count(*) FROM entries LIMIT $1`, 1),
    sql(`SELECT count(*) FROM entries LIMIT $1`, 0),
    sql(`SELECT amount / 2 AS half, amount % 3 AS rest, -amount AS other, greatest(amount, 0, NULL) AS most FROM entries ORDER BY id`),
    sql(`SELECT amount / (amount - 3) AS x FROM entries`),

    // Times.
    sql(`SELECT due + interval '90 seconds' AS later, due - $1 * interval '1 ms' AS earlier FROM accounts WHERE id = 1`, 1500),
    sql(`SELECT due + $1::interval AS later FROM accounts WHERE id = 1`, "2 hours"),
    sql(`SELECT id FROM accounts WHERE due > $1 AND due < $2::timestamptz + interval '1 day'`, "2029-12-31T23:59:59Z", day),
    sql(`UPDATE accounts SET due = now() + interval '1 minute' WHERE id = 2 RETURNING due > now() AS is_ahead, due - now() = interval '60 s' AS is_exact`),

    // Subqueries.
    sql(`SELECT name FROM accounts WHERE name IN (SELECT account FROM entries WHERE amount > 0)`),
    sql(`SELECT name FROM accounts WHERE name NOT IN (SELECT account FROM entries) ORDER BY id`),
    sql(`SELECT name FROM accounts WHERE id NOT IN (1, NULL)`),
    sql(`UPDATE accounts SET balance = (SELECT sum(amount) FROM entries WHERE account = 'a') WHERE id = 1 RETURNING balance`),
    sql(`SELECT name FROM accounts WHERE name = (SELECT account FROM entries)`),
    sql(`DELETE FROM entries WHERE id IN (SELECT id FROM entries ORDER BY amount LIMIT 1) RETURNING amount`),
    race(`UPDATE pairs SET n = 100 WHERE a = 1 AND b = 1`, `UPDATE pairs SET n = -1 WHERE a = 1 AND b IN (SELECT b FROM pairs WHERE a = 1 ORDER BY b LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING b`),
    race(`UPDATE entries SET kind = 'out' WHERE id = 1`, `UPDATE entries SET kind = 'mine' WHERE id IN (SELECT id FROM entries WHERE kind = 'in' ORDER BY id LIMIT 1) RETURNING id`),
    race(`UPDATE entries SET kind = 'out' WHERE id = 2`, `UPDATE entries SET kind = 'mine' WHERE id IN (SELECT id FROM entries WHERE kind = 'in' ORDER BY id LIMIT 1 FOR UPDATE) RETURNING id`),
    race(`UPDATE accounts SET balance = 1 WHERE id = 1`, `UPDATE accounts SET balance = balance - 5 WHERE id = 1 RETURNING balance`),

    // Transactions.
    transaction("BEGIN", `INSERT INTO accounts (name) VALUES ('f') RETURNING id`, "ROLLBACK", `INSERT INTO accounts (name) VALUES ('f') RETURNING id`),
    transaction("BEGIN", `UPDATE accounts SET balance = -1`, `SELECT id FROM accounts`, "COMMIT"),

    // Redis.
    command("set", "a", 1),
    command("set", "a", 2, "NX", "PX", 60_000),
    command("set", "a", 3, "GET"),
    command("set", "nothing", null),
    command("mget", ["a", "none", "nothing"]),
    command("incrby", "a", 4),
    command("incr", "nothing"),
    command("del", "a", "none"),
    command("setex", "t", 100, "x"),
    command("ttl", "t"),
    command("hset", "h", {f: 1, g: "two"}),
    command("hset", "h", new Map([["m", 3]])),
    command("hgetall", "h"),
    command("hgetall", "none"),
    command("hmget", "h", "f", "none"),
    command("get", "h"),
    command("zadd", "z", 1.5, "a", 2, "b"),
    command("zscore", "z", "a"),
    command("zrangebyscore", "z", "-inf", 5, "WITHSCORES", "LIMIT", 0, 1),
    command("zpopmin", "z"),
    command("rpush", "l", ["x", "y"]),
    command("lpop", "l", 2),
    command("lpop", "l"),
    command("sadd", "s", "x"),
    command("sismember", "s", "x"),
    command("smembers", "s"),
    command("xreadgroup", "GROUP", "g", "me", "STREAMS", "x", ">"),
    command("xgroup", "CREATE", "x", "g", "0", "MKSTREAM"),
    command("xgroup", "CREATE", "x", "g", "0"),
    command("xadd", "x", "1-1", "f", 1),
    command("xreadgroup", "GROUP", "g", "me", "COUNT", 1, "BLOCK", 20, "STREAMS", "x", ">"),
    command("xreadgroup", "GROUP", "g", "me", "BLOCK", 20, "STREAMS", "x", ">"),
    command("xread", "STREAMS", "x", "0"),
    command("xpending", "x", "g"),
    command("xautoclaim", "x", "g", "you", 0, "0"),
    command("xinfo", "GROUPS", "x"),
    command("xack", "x", "g", "1-1"),
    command("call", "XLEN", "x"),
    ["multi", () => redis.multi().set("m", "x").incr("m").hgetall("h").exec()],
    ["multi with a list", () => redis.multi([["set", "m", 1], ["incr", "m"]]).exec()],
    ["multi with a wrong command", () => redis.multi().set("m").incr("m").exec()],
    ["pipeline", () => redis.pipeline().get("h").get("m").exec()],
    ["watch", () => redis.watch("m").then(() => redis.incr("m")).then(() => redis.multi().get("m").exec())],
];

/** The answer to a call as text. An error of PostgreSQL is its code and constraint, and one of Redis is its message. */
var answerTo = async ([, call]) =>
    JSON.stringify(await call().catch((error) => error), (_, each) => {
        if (!(each instanceof Error)) return each;
        return /^\d\w{4}$/.test(each.code) ? {code: each.code, constraint: each.constraint} : {message: each.message};
    });
