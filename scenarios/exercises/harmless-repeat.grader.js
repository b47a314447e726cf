// What the grader puts around a student's handlers.

broker("redis");
queues({orders: {timeout: "30s", attempts: 8}});
database({replication: "synchronous"});
schema(`CREATE TABLE receipts (order_id text PRIMARY KEY)`);
service("card", {}, () => "charged");

promise.exactlyOnce("card");
promise.exactlyOnce("receipts");
