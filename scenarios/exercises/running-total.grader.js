// What the grader puts around a student's handlers. Its totals differ from those of the starter.

broker("sqs");
queues({webhooks: {}});
messages((n) => ({total: [37, 151, 402, 613, 88][(n - 1) % 5]}));
database({replication: "synchronous"});
schema(`
    CREATE TABLE payments (id text PRIMARY KEY, refunded integer, credit integer);
    INSERT INTO payments VALUES ('p', 0, 1000)`);

promise.each("The credit is right", (m, {accepted, abandoned, payments}) => {
    const credit = payments.find(({id}) => id === "p")?.credit;
    const highest = Math.max(...accepted.map(({total}) => total));
    const allowed = [highest, ...abandoned.map(({total}) => Math.max(total, highest))].map((total) => 1000 - total);
    if (!allowed.includes(credit)) return `leaves a credit of ${credit}, and not ${allowed[0]}`;
});
