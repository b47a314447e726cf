// A worker prints a label for each order. The printer always refuses the second order, which has no address.

broker("redis");
queues({orders: {timeout: "30s", attempts: 8}});
workload({runs: 2});
messages((n) => ({address: n === 2 ? "" : "1 Main Street"}));
database({replication: "synchronous"});
schema(`CREATE TABLE failed_orders (order_id text PRIMARY KEY, deliveries integer)`);
service("printer", {}, ({address}) => ({ok: Boolean(address)}));

consume("orders", async (m) => {
    // m.attempt counts the deliveries of this order, from 1.
    const {ok} = await http("printer", {id: m.id, address: m.address});
    if (!ok) return m.nack();
    await m.ack();
});

promise.noneLost("printer");
promise.each("Poison is set aside", (m, {failed_orders}) => {
    const dead = failed_orders.find(({order_id}) => order_id === m.id);
    if (m.address) return dead && "has an address, but is in failed_orders";
    if (!dead) return "is never added to failed_orders";
    return dead.deliveries <= 3 && `is given up at delivery ${dead.deliveries}, and not at the fourth`;
});
