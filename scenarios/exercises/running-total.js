// Each webhook carries the total that is refunded so far. Two workers keep the customer's credit.

broker("sqs");
queues({webhooks: {}});
workload({runs: 3});
messages((n) => ({total: 10 * n}));
database({replication: "synchronous"});
schema(`
    CREATE TABLE payments (id text PRIMARY KEY, refunded integer, credit integer);
    INSERT INTO payments VALUES ('p', 0, 1000)`);

consume("webhooks", {count: 2}, async (m) => {
    await db.query(`UPDATE payments SET credit = credit - $1 WHERE id = 'p'`, [m.total]);
    await m.ack();
});

promise.each("The credit is right", (m, {accepted, abandoned, payments: [{credit}]}) => {
    // A webhook that was abandoned may have been applied all the same.
    const highest = Math.max(...accepted.map(({total}) => total));
    const allowed = [highest, ...abandoned.map(({total}) => Math.max(total, highest))].map((total) => 1000 - total);
    if (!allowed.includes(credit)) return `leaves a credit of ${credit}, and not ${allowed[0]}`;
});
