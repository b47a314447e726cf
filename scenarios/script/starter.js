// A worker charges a card and stores a receipt for each order.

// docs/guides/script.md describes every call, and redeliver.d.ts declares them for your editor.
// Try `--set keys=false`, or move the ack to the front, and `explore` finds what breaks.
settings({keys: true});

// redis, kafka, rabbitmq, sqs, rocketmq or pulsar. Users publish each message to the first queue.
broker("sqs");
queues({orders: {timeout: "30s", attempts: 10}});
workload({runs: 3});
messages((n) => ({cents: 100 * n}));

// With "asynchronous", a failover forgets the newest commits, and `explore` finds a lost receipt.
database({replication: "synchronous"});
schema(`CREATE TABLE receipts (order_id text PRIMARY KEY, cents integer NOT NULL)`);

// Each call is atomic, and the state survives crashes.
service("card", {state: {charged: 0}}, (charge, state) => {
    state.charged += charge.cents;
});

// A fault can come before, during or after each call. If a failed call is not caught, the message is nacked.
consume("orders", {count: 2}, async (m) => {
    await work(m.id, 50);
    await http("card", {cents: m.cents}, {key: cfg.keys ? m.id : undefined});
    await db.query(`INSERT INTO receipts VALUES ($1, $2) ON CONFLICT DO NOTHING`, [m.id, m.cents]);
    await m.ack();
});

promise.exactlyOnce("card");
promise.exactlyOnce("receipts");
promise.always("no receipt without a charge", ({receipts, card}) => {
    const total = receipts.reduce((sum, row) => sum + row.cents, 0);
    if (total > card.charged) return `has receipts for ${total} cents, but only ${card.charged} are charged`;
});
