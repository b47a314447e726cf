// What the calls of a script do, and what a script is told about its mistakes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/cli/script_folder.h"

namespace redeliver::cli {
namespace script_test {

using testing::AllOf;
using testing::HasSubstr;

using Scripts = ScriptFolder;

TEST_F(Scripts, PromiseAllRunsCallsAtOnce) {
    EXPECT_EQ(logged_by(R"(const start = now();
        await Promise.all([sleep("3s").then(() => log("slow")), sleep("1s").then(() => log("fast"))]);
        await log(Math.round((now() - start) / 1000));)"),
              "fast slow 3");
}

TEST_F(Scripts, TimersUseTheSimulatedClock) {
    EXPECT_EQ(logged_by(R"(const ticks = setInterval(() => log("tick"), 1000);
        clearTimeout(setTimeout(() => log("cancelled"), 100));
        await new Promise((resolve) => setTimeout(resolve, 2500));
        clearInterval(ticks);
        await sleep("5s");
        await log("end");)"),
              "tick tick end");
}

TEST_F(Scripts, ACallWithoutAwaitGoesOnInTheBackground) {
    EXPECT_EQ(logged_by(R"(sleep(100).then(() => log("later")); await log("first");)"),
              "first later");
}

TEST_F(Scripts, AFailureThatNothingAwaitsCrashesTheProcess) {
    const Finished ran = replay(R"(service("down", () => {throw new Error("no")});
        onRequest(async () => {http("down"); await sleep(100)});
        promise.atMostOnce("down");)");
    EXPECT_EQ(ran.exit_code, 1);
    EXPECT_THAT(on_one_line(ran.out), HasSubstr("nothing awaits or catches that (s.js:2)"));
}

TEST_F(Scripts, AnAtomicFunctionTakesATimestamp) {
    EXPECT_EQ(logged_by(R"js(const due = now() + 5000;
        await log(await redis.atomic((r) => r.zadd("z", due, m.id) + r.zcount("z", 0, due)));)js"),
              "2");
}

TEST_F(Scripts, ALoopThatWritesForEverLetsTheTrialEnd) {
    const Finished ran = replay(
        R"js(schema("CREATE TABLE beat (id text, n integer); INSERT INTO beat VALUES ('a', 0)");
        loop("heart", () => db.query("UPDATE beat SET n = n + 1"));
        promise.always("few", ({beat: [{n}]}) => n > 5000 && "beats on");)js");
    EXPECT_EQ(ran.exit_code, 0) << ran.out;
}

TEST_F(Scripts, TheFirstRowsAreWrittenAtTheStartOfTheTrial) {
    EXPECT_EQ(
        logged_by(R"js(const {rows: [row]} = await db.query("SELECT * FROM t");
        await log([row.made.toISOString(), row.ends - row.made].join());)js",
                  R"js(schema(`CREATE TABLE t (made timestamptz DEFAULT now(), ends timestamptz);
        INSERT INTO t (ends) VALUES (now() + interval '1 s')`);)js"),
        "2026-01-01T00:00:00.000Z,1000");
}

TEST_F(Scripts, APollerThatSeesAMessageAgainIsNoRetryLoop) {
    write("s.js", R"js(workload({runs: 1}); schema("CREATE TABLE seen (id text PRIMARY KEY)");
        onRequest((m) => redis.sadd("events", m.id));
        loop("poller", {pause: "5s"}, async () => {
            for (const id of await redis.smembers("events"))
                await db.query("INSERT INTO seen VALUES ($1) ON CONFLICT DO NOTHING", [id]);
        });
        promise.exactlyOnce("seen");)js");
    const Finished ran = command("explore s.js --only crash");
    EXPECT_EQ(ran.exit_code, 0);
    EXPECT_THAT(on_one_line(ran.out), testing::Not(HasSubstr("retried")));
}

TEST_F(Scripts, ANoteInEveryRoundLetsTheTrialEnd) {
    const Finished ran = replay(R"js(onRequest((m) => redis.set("last", m.id));
        loop("job", {pause: "5s"}, async () => { const id = await redis.get("last"); if (id) note(id, "ran"); });
        promise.always("few", ({notes}) => notes.length > 1000 && "goes on");)js");
    EXPECT_EQ(ran.exit_code, 0) << ran.err;
}

TEST_F(Scripts, DatesAreInUtc) {
    EXPECT_EQ(logged_by("await log([new Date(0).getHours(), new Date().getTimezoneOffset(), "
                        "Date.now() === now()].join());"),
              "0,0,true");
}

TEST_F(Scripts, TwoHundredCallsCanBeNested) {
    EXPECT_EQ(
        logged_by("const depth = (n) => n && 1 + [n - 1].map(depth)[0]; await log(depth(200));"),
        "200");
}

TEST_F(Scripts, AFailedCallSaysHowItFailed) {
    EXPECT_EQ(
        logged_by(
            R"js(await db.query("INSERT INTO t VALUES (1)").catch((e) => log(e.kind + e.code));
        await http("slow", {}, {timeout: 5}).catch((e) => log(e.kind));)js",
            R"js(schema("CREATE TABLE t (a integer PRIMARY KEY); INSERT INTO t VALUES (1)");
        service("slow", {time: "1s"});)js"),
        "error23505 no_answer");
}

TEST_F(Scripts, EachMistakeGetsOneLineWithItsPlace) {
    const auto handler = [](const std::string& body) {
        return "onRequest(async (m) => {\n" + body + "\n});\nschema('CREATE TABLE t (a text)');";
    };
    const std::vector<std::pair<std::string, std::string>> mistakes = {
        {handler("let a = ;"), "unexpected token"},
        {"\nimport pg from 'pg';", "no Node and no npm"},
        {"\nconst pg = require('pg');", "no Node and no npm"},
        {handler("await publsh('q');"), "did you mean publish?"},
        {handler("await db.qeury('');"), "did you mean query?"},
        {handler("await redis.eval('');"), "redis.atomic"},
        {handler("await redis.lmove('a', 'b');"), "the Redis command lmove"},
        {handler("await db.query('SELECT a FROM t GROUP BY a');"), "found 'group'"},
        {handler("await db.query(`SELECT a FROM t WHERE a NOT LIKE 'x'`);"), "found 'like'"},
        {handler("await db.query('SELECT pg_advisory_xact_lock(1)');"), "no advisory locks"},
        {handler("while (true) try {String(1)} catch {}"), "endless loop"},
        {handler("const f = () => f() + 1; try {f()} catch {}"), "endless recursion"},
        {handler("for (const all = []; ; ) all.push('x'.repeat(9999) + all.length);"),
         "too much memory"},
        {handler("await db.query('INSERT INTO t VALUES ($1)', [redis.get('a')]);"),
         "an await is missing"},
        {"\ndb.query('SELECT 1');", "outside all handlers"},
        {"onRequest(() => {});\npromise.each('p', (m) => { m.id && 'is lost'; });",
         "never returns a value"},
        {"broker('sqs');\nqueues({q: {partitions: 2}});", "partitions"},
        {"onRequest(() => {});\nloop('l', () => db.query(`INSERT INTO t VALUES ('x')`));\n"
         "schema('CREATE TABLE t (a text)'); promise.atMostOnce('t');",
         "belongs to no message"},
    };
    for (const auto& [script, said] : mistakes) {
        const Finished ran = replay(script);
        EXPECT_EQ(ran.exit_code, 64) << script;
        EXPECT_THAT(ran.err, AllOf(HasSubstr("s.js:2"), HasSubstr(said))) << script;
        EXPECT_EQ(std::ranges::count(ran.err, '\n'), 1) << ran.err;
    }
}

TEST_F(Scripts, WhatWasNotCheckedIsUnproven) {
    const auto explored = [&](const std::string& call, const std::string& promise) {
        write("s.js",
              "settings({other: false}); workload({runs: 1}); service('card');\n"
              "onRequest(async (m) => {await http('card', {}, {key: m.id});\n" +
                  call + "});\n" + promise);
        return command("explore s.js");
    };
    const std::string once = "promise.atMostOnce('card');";
    EXPECT_EQ(explored("", once).exit_code, 0);
    EXPECT_EQ(explored("if (cfg.other) await work(m.id, 1);", once).exit_code, 0);
    for (const auto& [ran, said] :
         {std::pair{explored("", ""), "declares no promise"},
          {explored("", "promise.each('blind', () => false);"), "blind"},
          {explored("if (m.id === 'none') await work(m.id, 1);", once), "s.js:3 never ran"},
          {explored("if (m.id === 'none') await pay('card');", "const pay = http;" + once),
           "s.js:3 never ran"}}) {
        EXPECT_EQ(ran.exit_code, 2);
        EXPECT_THAT(on_one_line(ran.out), AllOf(HasSubstr("UNPROVEN"), HasSubstr(said)));
    }
}

TEST_F(Scripts, AnExplanationShowsTheLineOfEachWriteInATransaction) {
    write("s.js", R"js(workload({runs: 1});
        schema(`CREATE TABLE a (id text); CREATE TABLE b (n integer); INSERT INTO b VALUES (0)`);
        onRequest((m) => db.transaction(async () => {
            await db.query(`INSERT INTO a VALUES ($1)`, [m.id]);
            await db.query(`UPDATE b SET n = n + 1`);
        }));
        loop("reaper", () => db.transaction(async () => {
            const {rowCount} = await db.query(`DELETE FROM a`);
            if (rowCount) await db.query(`UPDATE b SET n = n - 2`);
        }));
        promise.always("Adds up", ({a, b: [{n}]}) => n !== a.length && `n is ${n}`);)js");
    EXPECT_THAT(on_one_line(command("explore s.js").out),
                AllOf(HasSubstr("(id=message-1) [line 8]"), HasSubstr("(n=-1) [line 9]"),
                      HasSubstr("leads to the finding 'n is -1'")));
}

TEST_F(Scripts, RepeatedStepsDoNotClaimTheSameValues) {
    write("s.js", R"js(workload({runs: 1});
        onRequest(async (m) => { for (let n = 1; n < 40; ++n) await redis.set(m.id, n); });
        promise.each("small", (m, {redis}) => redis[m.id] > 4 && "is too large");)js");
    EXPECT_THAT(on_one_line(command("explore s.js").out),
                HasSubstr("more times, with other numbers"));
}

TEST_F(Scripts, AKafkaRecordHasTheLineOfItsPublish) {
    write("s.js", R"js(broker("kafka"); queues({q: {}}); workload({runs: 1}); service("audit");
        onRequest(async (m) => { await http("audit");
            await publish("q", m); });
        consume("q", (m) => m.ack());
        promise.noneLost("audit");)js");
    ASSERT_EQ(command("report s.js --set faults={} --out out").exit_code, 0);
    std::istringstream steps(text("out/trace.jsonl"));
    std::vector<int> lines;
    for (std::string each; std::getline(steps, each);)
        if (const auto step = nlohmann::json::parse(each); step.value("kind", "") == "Appended")
            lines.push_back(step.value("script_line", 0));
    EXPECT_THAT(lines, testing::ElementsAre(3));
}

TEST_F(Scripts, AnExplanationShowsTheReadBeforeAWrite) {
    write(
        "s.js",
        R"js(schema(`CREATE TABLE due (id text); CREATE TABLE runs (id text); INSERT INTO due VALUES ('a')`);
        loop("cron", {count: 2}, async () => {
            for (const {id} of (await db.query(`SELECT id FROM due`)).rows) {
                await db.query(`INSERT INTO runs VALUES ($1)`, [id]);
                await db.query(`DELETE FROM due`);
            }
        });
        promise.always("once", ({runs}) => runs.length > 1 && "runs twice");)js");
    EXPECT_THAT(on_one_line(command("explore s.js --no-hints").out),
                HasSubstr("finds (id=a) [line 3]"));
}

TEST_F(Scripts, AnExplanationShowsTheCursorThatSkipsAMessage) {
    write("s.js", R"js(workload({runs: 1});
        schema(`CREATE TABLE done (id text); CREATE TABLE place (at integer); INSERT INTO place VALUES (0)`);
        onRequest((m) => redis.set("job", m.id));
        loop("poller", async () => {
            if ((await db.query(`SELECT at FROM place`)).rows[0].at > 0) return;
            await db.query(`UPDATE place SET at = 1`);
            const id = await redis.get("job");
            if (id) await db.query(`INSERT INTO done VALUES ($1)`, [id]);
        });
        promise.noneLost("done");)js");
    EXPECT_THAT(on_one_line(command("explore s.js --no-hints").out),
                AllOf(HasSubstr("(at=1) [line 6]"), HasSubstr("finds (at=1) [line 5]")));
}

TEST_F(Scripts, ACaseContainsItsScript) {
    ASSERT_EQ(command("init script s.js").exit_code, 0);
    EXPECT_EQ(command("run s.js").exit_code, 0);
    ASSERT_EQ(command("run s.js --set keys=false --out out").exit_code, 1);
    std::filesystem::remove(path("s.js"));
    const std::vector<std::string> written = files();
    const auto saved = std::ranges::find_if(
        written, [](const std::string& each) { return each.ends_with("case.json"); });
    ASSERT_NE(saved, written.end());
    EXPECT_THAT(command("explain " + *saved).out,
                AllOf(HasSubstr("s.js:25"), HasSubstr(R"(await http("card")")));
}

TEST_F(Scripts, AStoryAddsFaultsToAScriptAndSweepsIt) {
    ASSERT_EQ(command("init script s.js").exit_code, 0);
    write("story.json", R"({"name": "late", "story": "A crash before the ack.", "seeds": 2,
        "system": {"kind": "script", "file": "s.js"},
        "faults": {"pinned": [{"before": "line 27", "in": "orders_worker", "crash": {}}]}})");
    EXPECT_EQ(command("run story.json").exit_code, 0);
    EXPECT_EQ(command("run story.json --set keys=false").exit_code, 1);
    const Finished swept = command("sweep story.json --vary keys=false,true");
    EXPECT_THAT(on_one_line(swept.out),
                AllOf(HasSubstr("keys lost twice"), HasSubstr("false 0 2"), HasSubstr("true 0 0")));
}

}  // namespace script_test
}  // namespace redeliver::cli
