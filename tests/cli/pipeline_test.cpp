// The system `pipeline`: its file, and designs whose answers were worked out by hand.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace pipeline_test {

using Json = nlohmann::ordered_json;
using testing::HasSubstr;

constexpr std::array brokers = {"redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"};

/// One message, one worker and no fault, with these changes.
Json story_with(const std::string& changes) {
    Json story = Json::parse(R"({
        "name": "mine", "story": "A test.",
        "system": {
            "kind": "pipeline", "broker": "sqs", "queues": {"jobs": {}},
            "tables": {"results": "plain"}, "services": {"mail": {}},
            "handlers": {"worker": {"on": "jobs", "steps": ["work 1s", "insert results", "ack"]}},
            "promises": {"results": "exactly_once"}},
        "workload": {"runs": 0, "messages": [{"number": 1, "at": "1s"}]}, "seeds": 1})");
    story.merge_patch(Json::parse(changes));
    return story;
}

Finished command(const char* name, const Json& story, std::vector<std::string> options = {}) {
    const TemporaryFolder folder;
    folder.write("mine.json", story.dump(1));
    options.insert(options.begin(), {name, "mine.json"});
    return run_program({.arguments = std::move(options), .folder = folder.path()});
}

void expect_as_expected(const std::string& changes, const std::vector<std::string>& options = {}) {
    const Finished ran = command("run", story_with(changes), options);
    EXPECT_EQ(ran.exit_code, 0) << changes << '\n' << ran.out << ran.err;
}

Json swept_row(const std::vector<std::string>& arguments) {
    std::vector<std::string> all = {"sweep", "--json", "--vary", "quiet=2m"};
    all.insert(all.end(), arguments.begin(), arguments.end());
    return Json::parse(run_program({.arguments = all}).out)["rows"][0];
}

TEST(Pipeline, InitWritesAFileThatPassesOnEveryBroker) {
    const TemporaryFolder folder;
    ASSERT_EQ(run_program({.arguments = {"init", "pipeline", "mine.json"}, .folder = folder.path()})
                  .exit_code,
              0);
    for (const std::string broker : brokers) {
        const Finished ran = run_program(
            {.arguments = {"run", "mine.json", "--seeds", "10", "--set", "broker=" + broker},
             .folder = folder.path()});
        EXPECT_EQ(ran.exit_code, 0) << broker << ran.out << ran.err;
    }
}

TEST(Pipeline, SaysWhereAStepCannotWork) {
    for (const auto& [steps, says] : std::vector<std::pair<std::string, std::string>>{
             {R"(["insert results", "commit", "ack"])", "steps/1: found 'commit' without 'begin'"},
             {R"(["begin", "insert results", "ack"])", "steps: found 'begin' without 'commit'"},
             {R"(["begin", "begin"])", "steps/1: found 'begin' inside a transaction"},
             {R"(["insert result", "ack"])", "no table of this pipeline; it has results"},
             {R"(["isnert results"])", "which is no step; nearest is 'insert'"},
             {R"(["insert", "ack"])", "steps/0: found 'insert' alone"},
             {R"(["insert results"])", "found no 'ack'"},
             {R"(["ack", "nack"])", "steps/1: found 'nack', but an earlier step has answered"},
             {R"(["reply"])", "steps/0: found 'reply', which needs a handler with"},
             {R"([{"insert": "results", "if_exists": ["ack"]}, "ack"])", "results is plain"},
             {R"([{"call": "mail", "kye": "message"}, "ack"])", "steps/0/kye: unknown key"},
             {R"([{"publish": "jobs", "after": "16m"}, "ack"])", "a delay that SQS refuses"},
             {R"(["begin", {"insert": "results", "on_error": ["commit"]}])", "after a failure"},
             {R"([{"insert": "results", "status": "x'); --"}, "ack"])", "allowed is a name"},
             {R"([7])", "steps/0: found 7"}}) {
        const Finished ran = command(
            "run", story_with(R"({"system": {"handlers": {"worker": {"steps": )" + steps + "}}}}"));
        EXPECT_EQ(ran.exit_code, 64) << steps;
        EXPECT_THAT(ran.err, testing::ContainsRegex("^redeliver: mine.json:[0-9]+: /system/"));
        EXPECT_THAT(ran.err, HasSubstr(says));
        EXPECT_EQ(ran.err.find('\n'), ran.err.size() - 1) << ran.err;
    }
}

TEST(Pipeline, SaysWhichKeysChangeNothing) {
    const Finished ran = command("run", story_with(R"({
        "system": {"queues": {"jobs": {"partitions": 5}},
                   "handlers": {"worker": {"steps": ["insert results", "ack"]}}},
        "workload": {"messages": [{"number": 1, "content": "poison"}]}})"));
    EXPECT_THAT(ran.out, HasSubstr("queues.jobs.partitions is ignored"));
    EXPECT_THAT(ran.out, HasSubstr("content \"poison\" is ignored"));
}

TEST(Pipeline, RunsItsCaseWithoutNotesOnGeneratedKeys) {
    const TemporaryFolder folder;
    run_program({.arguments = {"report", "pipeline", "--out", "page"}, .folder = folder.path()});
    const Finished ran =
        run_program({.arguments = {"run", "page/case.json"}, .folder = folder.path()});
    EXPECT_EQ(ran.exit_code, 0) << ran.err;
    EXPECT_THAT(ran.out, testing::Not(HasSubstr("is ignored")));
}

TEST(Pipeline, TakesSqlKeywordsAsNames) {
    expect_as_expected(
        R"({"system": {"tables": {"results": null, "order": "unique", "select": "plain"},
        "handlers": {"worker": {"steps": ["insert order", "insert select", "read select", "ack"]}},
        "promises": {"results": null, "order": "exactly_once"}}})");
}

TEST(Pipeline, DeadLettersPoisonAfterItsAttemptsOnEveryBroker) {
    for (const std::string broker : brokers)
        expect_as_expected(R"({"system": {"queues": {"jobs": {"attempts": 3}}},
            "workload": {"messages": [{"number": 1, "content": "poison"}, {"number": 2, "at": "5s"}]},
            "expect": {"totals": {"failed_steps": 3}}})",
                           {"--set", "broker=" + broker});
}

TEST(Pipeline, GivesEndlessRetriesAVerdict) {
    for (const char* const content : {"poison", "killer"})
        for (const std::string broker : {"redis", "kafka", "sqs", "pulsar"})
            expect_as_expected(R"({"expect": {"breaks": ["results_exactly_once"]}})",
                               {"--set", "broker=" + broker, "--set",
                                std::string("workload.messages.0.content=") + content});
}

TEST(Pipeline, ExtendsALeaseOnRedis) {
    const std::string slow = R"({"system": {"broker": "redis", "handlers": {"worker":
        {"count": 2, "steps": ["work 50s", "insert results", "ack"]}}}})";
    expect_as_expected(slow, {"--set", "handlers.worker.extend=10s"});
    expect_as_expected(slow, {"--set", R"(expect.breaks=["results_exactly_once"])"});
}

TEST(Pipeline, ServesRequestsBeyondTheCapacityLater) {
    // Six calls of 1 s on two slots end after 1, 1, 2, 2, 3 and 3 s.
    const std::string six = R"({"system": {"services": {"mail": {"time": "1s", "capacity": 2}},
        "handlers": {"worker": {"count": 6, "steps": ["call mail", "ack"]}},
        "promises": {"results": null, "mail": {"between": ["1s", "3100ms"]}}},
        "workload": {"runs": 6, "span": "1ms", "messages": null}})";
    expect_as_expected(six);
    expect_as_expected(six, {"--set", "promises.mail.between.1=2900ms", "--set",
                             R"(expect.breaks=["mail_between"])"});
    expect_as_expected(six, {"--set", "services.mail.overload=refuse", "--set",
                             R"(expect={"breaks": ["mail_between"],
                                        "totals": {"overload_refusals": 6}})"});
}

TEST(Pipeline, RunsADelayedRowWhenItIsDue) {
    expect_as_expected(R"({"system": {"broker": null, "queues": null, "tables": {"tasks": "unique"},
        "handlers": {
            "worker": {"on": {"rows": "tasks", "where": "new", "every": "5s", "lock": true}, "count": 3,
                       "steps": ["work 1s", "insert results", {"update": "tasks", "to": "done"}]},
            "api": {"on": "request", "steps": [{"insert": "tasks", "after": "30m"}, "reply"]}},
        "promises": {"results": ["exactly_once", {"between": ["30m", "1807s"]}]}}})");
}

TEST(Pipeline, KeepsALaterTopicApartOnKafka) {
    // Each topic has its own group, and a trial must wait for both.
    expect_as_expected(R"({"system": {"broker": "kafka", "queues": {"next": {}}, "handlers": {
        "worker": {"steps": ["publish next", "ack"]},
        "last": {"on": "next", "steps": [{"pause": "6m"}, "insert results", "ack"]}}}})");
}

TEST(PipelineDesigns, ShopDrainsInAboutSevenMinutes) {
    // 1,500 orders of 0.8 s on three consumers take 400 s, and the crash adds up to 45 s. The
    // busiest consumer has a few percent more than a third.
    const Json row = swept_row({"shop-on-kafka"});
    EXPECT_GE(row["drain_us"], 400'000'000);
    EXPECT_LE(row["drain_us"], 490'000'000);
    EXPECT_GE(row["rebalances"], 1);
}

TEST(PipelineDesigns, SqsRepeatsAndDeadLettersTheJobsThatOutlastTheTimeout) {
    // Of times from 5 to 200 s, 87 % exceed 30 s. Here are 400 jobs. Each delete of such a job has
    // an outdated receipt handle, or comes after the dead letter.
    const Json row = swept_row(
        {"long-jobs-outlast-visibility", "--seeds", "20", "--set", "handlers.encoder.count=60"});
    EXPECT_NEAR(row["answered_twice"].get<double>(), 349, 20);
    EXPECT_NEAR(row["dead_letters"].get<double>(), 349, 20);
}

TEST(PipelineDesigns, DoubledPartitionsDrainAtHalfTheSpareRate) {
    // The lag of the eight old partitions falls by 5 - 4 = 1 message a second.
    const Json row =
        swept_row({"doubled-partitions-drain-slowly", "--partitions", "--set",
                   "workload.arrivals.rate=80/s", "--set", "handlers.worker.steps.0=work 155ms"});
    const auto old_lag_at = [&](std::int64_t seconds) {
        double sum = 0;
        for (int number = 0; number < 8; ++number) {
            const Json& lag = row["partition_lags"]["events-" + std::to_string(number)];
            sum += lag["peaks"][seconds * 1'000'000 / lag["bucket_us"].get<std::int64_t>()]
                       .get<double>();
        }
        return sum;
    };
    EXPECT_NEAR(old_lag_at(60), 1800, 150);
    EXPECT_NEAR((old_lag_at(70) - old_lag_at(150)) / 80, 10, 1.5);
}

}  // namespace pipeline_test
}  // namespace redeliver::cli
