// Each webhook carries the total that is refunded so far. Webhooks come in any order, and may repeat.

// From https://github.com/anomalyco/opencode/issues/28398. The fix is `--set difference=true`.
settings({difference: false});
workload({runs: 3});
messages((n) => ({total: 10 * n}));
database({replication: "synchronous"});
schema(`
    CREATE TABLE payments (id text PRIMARY KEY, amount integer, refunded integer DEFAULT 0, credit integer);
    INSERT INTO payments (id, amount, credit) VALUES ('p', 100, 100)`);

onRequest((m) =>
    db.transaction(async () => {
        const {rows: [payment]} = await db.query(`SELECT amount, refunded FROM payments WHERE id = 'p' FOR UPDATE`);
        const amount = cfg.difference ? m.total - payment.refunded : payment.amount;
        if (amount > 0) await db.query(`UPDATE payments SET refunded = $1, credit = credit - $2 WHERE id = 'p'`, [m.total, amount]);
    }),
);

promise.each("The credit is right", (m, {accepted, abandoned, payments: [{credit}]}) => {
    // A webhook that was abandoned may have been applied all the same.
    const highest = Math.max(...accepted.map(({total}) => total));
    const allowed = [highest, ...abandoned.map(({total}) => Math.max(total, highest))].map((total) => 100 - total);
    if (!allowed.includes(credit)) return `leaves a credit of ${credit}, and not ${allowed[0]}`;
});
