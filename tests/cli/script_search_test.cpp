// `explore` finds the bug of each script, and passes its fix.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/script_folder.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace script_search_test {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

using ScriptSearch = ScriptFolder;

std::string example(const std::string& name) {
    return house::source_root() / "examples/scripts" / name;
}

TEST_F(ScriptSearch, ShowsTheGuiltyLineAndTheFixOfEachExample) {
    struct Example {
        std::string call;
        std::string guilty;
        std::string fix;
    };
    for (const auto& [call, guilty, fix] :
         {Example{example("lease-without-token.js"), "SET status = 'done'", "fenced=true"},
          {example("debounce-ack.js"), R"(redis.del("slot"))", "compares=true"},
          {example("refund-totals.js"), "credit = credit - $2", "difference=true"}}) {
        const Finished ran = command("explore " + call);
        EXPECT_EQ(ran.exit_code, 1) << call;
        EXPECT_THAT(on_one_line(ran.out), AllOf(HasSubstr(guilty), HasSubstr("passes set " + fix)));
        const std::string fixed = std::string(call).append(" --set ").append(fix);
        EXPECT_THAT(broken_by(fixed), IsEmpty());
        EXPECT_EQ(command("run " + fixed).exit_code, 0) << call;
    }
}

TEST_F(ScriptSearch, OnlyTheOrderOfTheFourPromisesBreaks) {
    EXPECT_EQ(command("run " + example("four-promises.json")).exit_code, 0);
    EXPECT_THAT(broken_by(example("four-promises.js") + " --only crash"),
                ElementsAre("replies_in_order"));
}

TEST_F(ScriptSearch, AnIdempotencyKeyIsNeededOnEveryBroker) {
    for (const std::string broker : {"redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"}) {
        write("s.js", "broker('" + broker + R"('); queues({q: {}}); workload({runs: 2});
            settings({keys: false}); messages((n) => ({cents: n}));
            service("card", {state: {sum: 0}}, (charge, state) => void (state.sum += charge.cents));
            consume("q", async (m) => {
                await http("card", m, {key: cfg.keys ? m.id : undefined});
                await m.ack();
            });
            promise.each("sum", (m, {card}) => card.sum > 3 && `charges ${card.sum}`);)");
        EXPECT_THAT(broken_by("s.js --only crash"), ElementsAre("sum")) << broker;
        EXPECT_THAT(broken_by("s.js --only crash --set keys=true"), IsEmpty()) << broker;
    }
}

TEST_F(ScriptSearch, MessagesWithDifferentKeysRaceForOneRow) {
    for (const std::string broker : {"kafka", "sqs", "rocketmq", "pulsar"}) {
        write("s.js",
              "broker('" + broker + R"js('); queues({q: {ordered: true}}); workload({runs: 2});
            schema(`CREATE TABLE total (n integer); INSERT INTO total VALUES (0)`);
            consume("q", {count: 2}, async (m) => {
                const {rows: [{n}]} = await db.query(`SELECT n FROM total`);
                await db.query(`UPDATE total SET n = $1`, [n + 1]);
                await m.ack();
            });
            promise.each("counts", (m, {total: [{n}], accepted}) => n < accepted.length && "is lost");)js");
        EXPECT_THAT(broken_by("s.js --only lose_request"), ElementsAre("counts")) << broker;
    }
}

// Reading the token again narrows the race between two keys, but does not close it.
TEST_F(ScriptSearch, AFixIsNotProvenOnOneKeyAlone) {
    write("s.js",
          R"js(settings({reread: false}); broker("rocketmq", {flush: "sync"}); queues({q: {}});
        workload({runs: 2}); database({replication: "synchronous"});
        schema(`CREATE TABLE login (token integer, is_off boolean); INSERT INTO login VALUES (0, false)`);
        service("oauth", {state: {n: 0}}, ({token}, s) => (token === s.n ? {token: ++s.n} : {}));
        const load = async () => (await db.query(`SELECT token FROM login`)).rows[0].token;
        consume("q", {count: 2}, async (m) => {
            const token = await load(), reply = await http("oauth", {token});
            if (reply.token) await db.query(`UPDATE login SET token = $1`, [reply.token]);
            else if (!cfg.reread || (await load()) === token) await db.query(`UPDATE login SET is_off = true`);
            await m.ack();
        });
        promise.always("live", ({login: [row], oauth}) => row.is_off && row.token === oauth.n && "is off");)js");
    EXPECT_THAT(on_one_line(command("explore s.js").out),
                AllOf(HasSubstr("set reread=true"), testing::Not(HasSubstr("passes set"))));
}

TEST_F(ScriptSearch, SerialIdsCommitOutOfOrderWithoutATransaction) {
    const auto with_writers = [&](const std::string& count) {
        write("s.js", "const count = " + count +
                          R"js(; database({replication: "synchronous"}); workload({runs: 3});
            schema(`CREATE TABLE outbox (seq bigserial, id text UNIQUE)`);
            broker("sqs"); queues({q: {}});
            consume("q", {count}, async (m) => {
                await db.query(`INSERT INTO outbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, [m.id]);
                await m.ack();
            });
            let cursor = 0;
            loop("relay", async () => {
                for (const row of (await db.query(`SELECT * FROM outbox WHERE seq > $1 ORDER BY seq`, [cursor])).rows) {
                    note(row.id, "sent");
                    cursor = row.seq;
                }
            });
            promise.noneLost("sent");)js");
        return broken_by("s.js");
    };
    EXPECT_THAT(with_writers("2"), ElementsAre("sent_none_lost"));
    EXPECT_THAT(with_writers("1"), IsEmpty());
    // One process serves requests at once. No single fault fits between this relay's slow polls.
    write("s.js",
          R"js(workload({runs: 2}); schema(`CREATE TABLE outbox (seq serial, id text UNIQUE)`);
        onRequest((m) => db.query(`INSERT INTO outbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, [m.id]));
        let cursor = 0;
        loop("relay", {pause: "20s"}, async () => {
            for (const row of (await db.query(`SELECT * FROM outbox WHERE seq > $1 ORDER BY seq`, [cursor])).rows) {
                note(row.id, "sent");
                cursor = row.seq;
            }
        });
        promise.noneLost("sent");)js");
    EXPECT_THAT(broken_by("s.js --only latency"), ElementsAre("sent_none_lost"));
}

TEST_F(ScriptSearch, APausedHolderWakesUpWhileAnotherMessageHasItsLock) {
    write(
        "s.js",
        R"js(settings({ttl: "5s"}); database({replication: "synchronous"}); workload({runs: 2, sessions: 1});
        schema(`CREATE TABLE locks (owner text, until bigint); INSERT INTO locks VALUES ('', 0); CREATE TABLE done (id text PRIMARY KEY)`);
        onRequest({count: 2}, async (m) => {
            if ((await db.query(`SELECT id FROM done WHERE id = $1`, [m.id])).rowCount) return;
            const token = uuid(), claim = `UPDATE locks SET owner = $1, until = $2 WHERE until < $3`;
            let since;
            while (!(await db.query(claim, [token, (since = now()) + cfg.ttl, since])).rowCount) await sleep(500);
            await work(m.id, "1s");
            await db.query(`INSERT INTO done VALUES ($1) ON CONFLICT DO NOTHING`, [m.id]);
            const {rows: [{owner}]} = await db.query(`SELECT owner FROM locks`);
            note(m.id, owner !== token && now() - since < 3000 ? "robbed" : "ok");
            if (owner === token) await db.query(`UPDATE locks SET owner = '', until = 0`);
        });
        promise.always("kept", ({notes}) => notes.some(({what}) => what === "robbed") && "is robbed");)js");
    EXPECT_THAT(broken_by("s.js --only long_pause"), ElementsAre("kept"));
}

// The second worker finishes within milliseconds, so a pause of a fixed length ends too late.
TEST_F(ScriptSearch, APausedWorkerWakesUpWhileAnotherHasItsMessage) {
    write("s.js", R"js(broker("sqs"); queues({q: {}}); workload({runs: 1});
        schema("CREATE TABLE jobs (id text PRIMARY KEY, owner text, author text)");
        consume("q", {count: 2}, async (m) => {
            const me = uuid();
            await db.query(`INSERT INTO jobs VALUES ($1, $2) ON CONFLICT (id)
                            DO UPDATE SET owner = $2 WHERE jobs.author IS NULL`, [m.id, me]);
            await work(m.id, 20);
            await db.query("UPDATE jobs SET author = $2 WHERE id = $1 AND author IS NULL", [m.id, me]);
            await m.ack();
        });
        promise.each("owner", (m, {jobs: [job]}) => job.owner !== job.author && "has a stale author");)js");
    EXPECT_THAT(broken_by("s.js --only long_pause"), ElementsAre("owner"));
    EXPECT_THAT(on_one_line(command("explore s.js --only long_pause --no-hints").out),
                HasSubstr("trials of races"));
}

// The two calls are a millisecond apart, so three messages would never arrive there by chance.
TEST_F(ScriptSearch, AWriteArrivesBetweenTwoCallsOfALoop) {
    write("s.js", R"js(workload({runs: 3}); settings({by_name: false});
        onRequest((m) => redis.zadd("schedule", now(), m.id));
        loop("scheduler", async () => {
            const time = now();
            for (const id of await redis.zrangebyscore("schedule", 0, time)) {
                note(id, "ran");
                if (cfg.by_name) await redis.zrem("schedule", id);
                else await redis.zremrangebyscore("schedule", 0, time);
            }
        });
        promise.noneLost("ran");)js");
    EXPECT_THAT(broken_by("s.js --only latency"), ElementsAre("ran_none_lost"));
    EXPECT_THAT(
        broken_by("s.js --faults 2 --set workload.runs=2 --without crash --without crash_server "
                  "--without lose_server --without fail_over_server --trials 2000"),
        ElementsAre("ran_none_lost"));
    EXPECT_THAT(broken_by("s.js --only latency --set by_name=true"), IsEmpty());
    EXPECT_THAT(on_one_line(command("explore s.js --only latency --no-hints").out),
                HasSubstr("runs ZREMRANGEBYSCORE"));
}

TEST_F(ScriptSearch, APausedWorkerFinishesBetweenAReapersQueryAndItsUpdate) {
    write("s.js", R"js(settings({stale: "30s", guard: false}); workload({runs: 1});
        schema(`CREATE TABLE tasks (id text PRIMARY KEY, status text, beat timestamptz, result text)`);
        onRequest((m) => db.query(`INSERT INTO tasks VALUES ($1, 'new') ON CONFLICT DO NOTHING`, [m.id]));
        loop("worker", async () => {
            const taken = await db.query(`UPDATE tasks SET status = 'busy', beat = now() WHERE status = 'new' RETURNING id`);
            for (const {id} of taken.rows)
                await db.query(`UPDATE tasks SET status = 'done', result = 'ok' WHERE id = $1 AND status = 'busy'`, [id]);
        });
        loop("reaper", {pause: "5s"}, async () => {
            const stale = await db.query(`SELECT id FROM tasks WHERE status = 'busy' AND beat < now() - $1 * interval '1 ms'`, [cfg.stale]);
            for (const {id} of stale.rows)
                await db.query(`UPDATE tasks SET status = 'new' WHERE id = $1 AND status <> $2`, [id, cfg.guard ? "done" : ""]);
        });
        promise.always("final", ({tasks}) => tasks.some((t) => t.result && t.status !== "done") && "is open again");)js");
    EXPECT_THAT(broken_by("s.js --only long_pause"), ElementsAre("final"));
    EXPECT_THAT(broken_by("s.js --only long_pause --set guard=true"), IsEmpty());
}

TEST_F(ScriptSearch, ACatchBlockGetsACrash) {
    write("s.js", R"js(broker("rabbitmq", {confirms: true}); queues({jobs: {}});
        workload({runs: 1}); service("card"); settings({ack_first: true});
        consume("jobs", async (m) => {
            try { await http("card", {id: m.id}); } catch (error) {
                if (cfg.ack_first) await m.ack();
                await publish("jobs", {id: m.id});
                if (cfg.ack_first) return;
            }
            await m.ack();
        });
        promise.noneLost("card");)js");
    EXPECT_THAT(broken_by("s.js"), ElementsAre("card_none_lost"));
    EXPECT_THAT(broken_by("s.js --set ack_first=false"), IsEmpty());
}

TEST_F(ScriptSearch, ACallInACatchBlockFailsToo) {
    write("s.js", R"js(broker("sqs"); queues({jobs: {}}); workload({runs: 1}); service("card");
        consume("jobs", async (m) => {
            try { await http("card", {id: m.id}); } catch (error) {
                await publish("jobs", {id: m.id}).catch(() => {});
            }
            await m.ack();
        });
        promise.noneLost("card");)js");
    EXPECT_THAT(broken_by("s.js --only error_answer"), ElementsAre("card_none_lost"));
}

TEST_F(ScriptSearch, OnSqsTheRestOfABatchFollowsANack) {
    write("s.js", R"js(broker("sqs"); queues({jobs: {ordered: true}});
        workload({runs: 3, sessions: 1}); service("card", {time: "2s"});
        consume("jobs", {batch: 10}, async (m) => {
            await http("card", {id: m.id});
            await m.ack();
        });
        promise.inOrder("card");)js");
    EXPECT_THAT(broken_by("s.js --only error_answer"), ElementsAre("card_in_order"));
}

TEST_F(ScriptSearch, ALoopThatNeverStopsCallingGetsFaultsInFewRounds) {
    write("s.js", R"js(database({replication: "synchronous"}); workload({runs: 1});
        schema(`CREATE TABLE jobs (id text PRIMARY KEY)`);
        service("status", {}, () => ({}));
        onRequest(async (m) => void (await db.query(`INSERT INTO jobs VALUES ($1)`, [m.id])));
        loop("poller", async () => {
            for (const {id} of (await db.query(`SELECT id FROM jobs`)).rows) await http("status", {id});
        });
        promise.noneLost("status");)js");
    const auto scope =
        nlohmann::json::parse(command("explore s.js --only crash --json").out)["scope"];
    EXPECT_GT(scope.at("operations"), 400);
    EXPECT_LT(scope.at("singles"), 200);
}

TEST_F(ScriptSearch, APublishWithoutAKeyKeepsNoOrder) {
    for (const std::string broker : {"kafka", "rocketmq"}) {
        write("s.js", "broker('" + broker + R"js('); queues({q: {partitions: 3, ordered: true}});
            settings({keys: false}); workload({runs: 3, sessions: 1});
            onRequest((m) => publish("q", m, cfg.keys ? {key: m.key} : {}));
            const seen = (m) => redis.set(m.id, 1, "NX");
            consume("q", {count: 2}, async (m) => { if (await seen(m)) note(m.id, "seen"); await m.ack(); });
            promise.inOrder("seen");)js");
        EXPECT_THAT(broken_by("s.js --only long_pause"), ElementsAre("seen_in_order")) << broker;
        EXPECT_THAT(broken_by("s.js --only crash --set keys=true"), IsEmpty()) << broker;
    }
}

TEST_F(ScriptSearch, WorkThatNeverStartsShowsTheLockThatItsPollsMeet) {
    write("s.js", R"js(workload({runs: 1});
        onRequest((m) => redis.set("job", m.id));
        loop("supervisor", {pause: "5s"}, async () => {
            if (!(await redis.setnx("lock", 1))) return;
            await redis.expire("lock", 60);
            const id = await redis.get("job");
            if (id) { note(id, "done"); await redis.del("job"); }
            await redis.del("lock");
        });
        promise.noneLost("done");)js");
    EXPECT_THAT(on_one_line(command("explore s.js --only crash --no-hints").out),
                HasSubstr("runs SETNX lock 1, and gets 0"));
}

TEST_F(ScriptSearch, AHandlerThatLeavesItsWorkBehindDoesNotPass) {
    write("s.js", R"js(broker("kafka"); queues({q: {partitions: 1}}); workload({runs: 2});
        consume("q", (m) => void sleep("3s").then(() => { note(m.id, "done"); return m.ack(); }));
        promise.noneLost("done");)js");
    const Finished ran = command("explore s.js --only crash");
    EXPECT_EQ(ran.exit_code, 64);
    EXPECT_THAT(ran.err, HasSubstr("after the handler has returned"));
}

}  // namespace script_search_test
}  // namespace redeliver::cli
