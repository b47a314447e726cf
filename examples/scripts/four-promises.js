// A gateway stores chat messages and adds them to a Redis stream. A group of workers answers them.

// This is the design of the story four-promises. As there, only the order of the replies breaks.
workload({
    runs: 0,
    messages: [
        // The first takes longer, so the second overtakes it.
        {number: 1, at: "100ms"},
        {number: 2, at: "200ms"},
        {number: 3, at: "300ms"},
        {number: 4, at: "400ms", content: "poison"},
        {number: 5, at: "500ms"},
    ],
});
messages((n) => ({time: n === 1 ? 2000 : 80}));
database({replication: "synchronous"});
schema(`
    CREATE TABLE runs (id text PRIMARY KEY, time integer, status text DEFAULT 'queued', published timestamptz DEFAULT now());
    CREATE TABLE replies (run text PRIMARY KEY)`);

onRequest(async (m) => {
    await db.query(`INSERT INTO runs (id, time) VALUES ($1, $2) ON CONFLICT DO NOTHING`, [m.id, m.time]);
    await redis.xadd("runs", "*", "run", m.id, "time", m.time);
});

async function nextEntry(me) {
    const [, [claimed]] = await redis.xautoclaim("runs", "workers", me, 30_000, "0", "COUNT", 1);
    if (claimed) return claimed;
    const read = await redis.xreadgroup("GROUP", "workers", me, "COUNT", 1, "BLOCK", 5000, "STREAMS", "runs", ">");
    return read?.[0][1][0];
}

loop("worker", {count: 3, pause: 0}, async (me) => {
    const found = await nextEntry(me).catch((error) => {
        if (!error.message.startsWith("NOGROUP")) throw error;
        return redis.xgroup("CREATE", "runs", "workers", "0", "MKSTREAM").then(() => null);
    });
    if (!found) return;
    const [entry, [, run, , time]] = found;
    about(run);
    const [pending] = await redis.xpending("runs", "workers", entry, entry, 1);
    if (pending?.[3] > 3) {
        await db.query(`UPDATE runs SET status = 'failed' WHERE id = $1 AND status = 'queued'`, [run]);
        return redis.multi().xadd("dead", "*", "run", run).xack("runs", "workers", entry).exec();
    }
    await work(run, Number(time));
    await db.transaction(async () => {
        const {rowCount} = await db.query(`UPDATE runs SET status = 'done' WHERE id = $1 AND status = 'queued'`, [run]);
        if (rowCount) await db.query(`INSERT INTO replies VALUES ($1)`, [run]);
    });
    await redis.xack("runs", "workers", entry);
});

// Redis can lose an entry, and a gateway can die before its XADD.
loop("republisher", {pause: "30s"}, async () => {
    const {rows} = await db.query(
        `UPDATE runs SET published = now() WHERE status = 'queued' AND published < now() - interval '3 minutes' RETURNING id, time`);
    for (const {id, time} of rows) await redis.xadd("runs", "*", "run", id, "time", time);
});

const statusOf = (m, state) => state.runs.find(({id}) => id === m.id)?.status;

promise.each("Exactly one reply", (m, state) => {
    const count = state.replies.filter(({run}) => run === m.id).length;
    if (count !== (statusOf(m, state) === "done" ? 1 : 0)) return `has ${count} replies`;
});
promise.each("No run lost", (m, state) => !["done", "failed"].includes(statusOf(m, state)) && "is neither answered nor failed");
promise.each("Poison is isolated", (m, state) => m.id === "message-4" && statusOf(m, state) !== "failed" && "is not dead-lettered");
promise.inOrder("replies");
