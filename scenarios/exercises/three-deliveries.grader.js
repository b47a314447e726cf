// What the grader puts around a student's handlers. A message's number decides how the printer treats it.

broker("redis");
queues({orders: {timeout: "30s", attempts: 8}});
const healthy = {address: "7 Station Road"};
const poison = {address: ""};
// Only a trial without faults can count calls, so it has messages of its own.
const kinds = [poison, healthy, {...healthy, isCounted: true}, {...poison, isCounted: true}];
messages((n) => kinds[(n - 1) % kinds.length]);
database({replication: "synchronous"});
schema(`CREATE TABLE failed_orders (order_id text PRIMARY KEY, deliveries integer)`);
service("printer", {state: {calls: {}, printed: {}}}, ({id, address}, {calls, printed}) => {
    calls[id] = (calls[id] ?? 0) + 1;
    const isJammed = id === "message-3" && calls[id] < 3;
    const ok = Boolean(address) && !isJammed;
    printed[id] ||= ok;
    return {ok};
});

promise.each("Poison is set aside", (m, {printer, failed_orders}) => {
    const isDead = failed_orders.some(({order_id}) => order_id === m.id);
    if (m.address) return (isDead || !printer.printed[m.id]) && "has an address, but is given up";
    if (!isDead) return "is never added to failed_orders";
    return m.isCounted && printer.calls[m.id] !== 3 && `is sent to the printer ${printer.calls[m.id]} times`;
});
