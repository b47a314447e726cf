// A worker charges the card for each order, and stores its receipt.

broker("redis");
queues({orders: {timeout: "30s", attempts: 8}});
workload({runs: 2});
database({replication: "synchronous"});
schema(`CREATE TABLE receipts (order_id text PRIMARY KEY)`);
service("card", {}, () => "charged");

consume("orders", async (m) => {
    await http("card", {cents: 500}, {key: uuid()});
    await db.query(`INSERT INTO receipts VALUES ($1)`, [m.id]);
    await m.ack();
});

promise.exactlyOnce("card");
promise.exactlyOnce("receipts");
