// Jobs with one id share a slot, so a new job replaces the waiting one. The last job must run.

// From https://github.com/triggerdotdev/trigger.dev/pull/1966. The fix is `--set compares=true`.
settings({compares: false});
workload({runs: 3, span: "3s"});

// Replies can overtake each other, and an abandoned job may be stored. So `last` tells the promise which job came last.
onRequest((m) => redis.multi().set("slot", JSON.stringify({id: m.id, token: uuid()})).set("last", m.id).exec());

loop("worker", {pause: "1s"}, async () => {
    const job = await redis.get("slot");
    if (!job) return;
    const {id} = JSON.parse(job);
    await work(id, "2s");
    note(id, "ran");
    if (cfg.compares) await redis.atomic((r) => r.get("slot") === job && r.del("slot"));
    else await redis.del("slot");
});

promise.each("The last job runs", (m, {redis, notes}) => {
    if (m.id === redis.last && !notes.some(({message}) => message === m.id)) return "is the last job, and never runs";
});
