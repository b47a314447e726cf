// A worker packs each order, and stores its receipt.

broker("redis");
queues({orders: {timeout: "30s", attempts: 8}});
workload({runs: 2});
database({replication: "synchronous"});
schema(`CREATE TABLE receipts (order_id text PRIMARY KEY)`);

consume("orders", async (m) => {
    await m.ack();
    await work(m.id, "1s");
    await db.query(`INSERT INTO receipts VALUES ($1) ON CONFLICT DO NOTHING`, [m.id]);
});

promise.exactlyOnce("receipts");
