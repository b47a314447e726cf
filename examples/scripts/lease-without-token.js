// A run is claimed with a lease. Only its current owner may finish it.

// From https://github.com/aegra/aegra/issues/502. The fix is `--set fenced=true`.
settings({lease: "30s", fenced: false});
workload({runs: 3});
database({replication: "synchronous"});
schema(`CREATE TABLE runs (id text PRIMARY KEY, status text DEFAULT 'pending', token text, ends timestamptz, author text)`);

onRequest((m) => db.query(`INSERT INTO runs (id) VALUES ($1) ON CONFLICT DO NOTHING`, [m.id]));

loop("worker", {count: 2, pause: "2s"}, async () => {
    const token = uuid();
    const {rows: [run]} = await db.query(
        `UPDATE runs SET status = 'running', token = $1, ends = now() + $2 * interval '1 ms'
         WHERE id IN (SELECT id FROM runs WHERE status = 'pending' LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id`,
        [token, cfg.lease]);
    if (!run) return;
    await work(run.id, "20s");
    const fence = cfg.fenced ? "AND token = $2" : "";
    await db.query(`UPDATE runs SET status = 'done', author = $2 WHERE id = $1 AND status = 'running' ${fence}`, [run.id, token]);
});

loop("reaper", {pause: "5s"}, () => db.query(`UPDATE runs SET status = 'pending' WHERE status = 'running' AND ends < now()`));

promise.each("The owner finishes its run", (m, {runs}) => {
    const run = runs.find((row) => row.id === m.id);
    if (run?.status !== "done") return "is never finished";
    if (run.author !== run.token) return `is finished by ${run.author}, but ${run.token} owns it`;
});
