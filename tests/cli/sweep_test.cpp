// `redeliver sweep` as it is called.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace sweep_test {

using Json = nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

std::string text_of(const std::filesystem::path& path) {
    std::ifstream file(path);
    return {std::istreambuf_iterator<char>(file), {}};
}

Call sweep_of(std::vector<std::string> more) {
    std::vector<std::string> arguments = {"sweep", "crash-before-xack", "--vary",
                                          "worker.idle_threshold=5s,40s"};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return {.arguments = std::move(arguments)};
}

TEST(SweepCommand, SaysFirstHowManyTrialsItTakesAndThenALineForEachValue) {
    const Finished finished = run_program(sweep_of({"--seeds", "5"}));
    EXPECT_EQ(finished.exit_code, 0) << finished.err;
    EXPECT_THAT(finished.out,
                StartsWith("crash-before-xack: 2 combinations × 5 seeds = 10 trials of 3 messages\n"
                           "idle_threshold  lost  twice  redone"));
    EXPECT_THAT(finished.out, AllOf(HasSubstr("\n            5s     0      0       5"),
                                    HasSubstr("\n           40s     0      0       5")));
}

TEST(SweepCommand, TriesFewerSeedsWhereItVariesHowManyMessagesThereAre) {
    // 200,000 messages take half a minute, and 1,000 seeds of these have 2 million.
    Call call{.arguments = {"sweep", "standard", "--vary", "workload.runs=12,2000"}};
    call.signal = SIGINT;
    call.signal_after = " messages\n";
    EXPECT_THAT(
        run_program(call).out,
        StartsWith("standard: 2 combinations × 99 seeds = 198 trials of 12 to 2,000 messages\n"));
}

TEST(SweepCommand, PrintsTheSameBytesWhateverTheJobs) {
    const std::vector<std::string> wanted = {"--seeds",   "40",
                                             "--want",    "answered_twice=0, wait_p99<1m",
                                             "--without", "fail_over_server",
                                             "--set",     "republisher.republish=by_age",
                                             "--jobs"};
    std::vector<std::string> one = wanted;
    one.emplace_back("1");
    std::vector<std::string> two = wanted;
    two.emplace_back("2");
    const Finished first = run_program(sweep_of(one));
    EXPECT_EQ(first.exit_code, 0) << first.out;
    EXPECT_THAT(first.out, HasSubstr("\ntake       worker.idle_threshold="));
    EXPECT_EQ(first.out, run_program(sweep_of(two)).out);
}

TEST(SweepCommand, FailsIfASingleFaultBreaksAPromiseWithEveryValue) {
    // This story has no republisher, so a crash of its gateway loses a message with any threshold.
    const Finished finished = run_program(sweep_of({"--seeds", "2", "--want", "wait_p99<1m"}));
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(finished.out,
                AllOf(HasSubstr("exactly_one_reply breaks"), HasSubstr("redeliver explore "),
                      HasSubstr("\nbut        it does not survive crash")));
}

TEST(SweepCommand, ChecksThePromisesOfAPipelineWhenItsWorkFails) {
    const TemporaryFolder folder;
    const std::string story = folder.write("pay.json", R"({"name": "pay", "story": "It drops work.",
        "system": {"kind": "pipeline", "broker": "sqs", "queues": {"jobs": {}},
            "services": {"card": {"honours_keys": true}},
            "handlers": {"pay": {"on": "jobs", "steps": [
                {"work": "50ms", "on_error": ["ack"]}, {"call": "card", "key": "message"}, "ack"]}},
            "promises": {"card": "exactly_once"}},
        "workload": {"runs": 1}, "seeds": 2})");
    Call call{
        .arguments = {"sweep", story, "--vary", "handlers.pay.count=1", "--want", "wait_p99<1m"}};
    const Finished drops = run_program(call);
    EXPECT_EQ(drops.exit_code, 1) << drops.err;
    EXPECT_THAT(drops.out, AllOf(HasSubstr("card_exactly_once breaks"), HasSubstr("failed_work")));

    call.arguments.insert(call.arguments.end(),
                          {"--want", "lost=0", "--set", "handlers.pay.steps.0=work 50ms"});
    const Finished retries = run_program(call);
    EXPECT_EQ(retries.exit_code, 0) << retries.out << retries.err;
}

TEST(SweepCommand, TriesNoCombinationWhoseWorkersCannotKeepUp) {
    const TemporaryFolder folder;
    const std::string story = folder.write("busy.json", R"({"name": "busy", "story": "Too much.",
        "system": {"worker": {"count": 4, "work_time": "10s"}}, "seeds": 40,
        "workload": {"arrivals": {"rate": "40/s", "lasts": "10s"}}})");
    const Finished finished = run_program(
        {.arguments = {"sweep", story, "--vary", "worker.concurrency=1,120", "--json"}});
    EXPECT_EQ(finished.exit_code, 0) << finished.err;
    EXPECT_THAT(
        finished.err,
        StartsWith("busy: 1 of 2 combinations × 40 seeds = 40 trials of 400 messages\n"
                   "worker.concurrency=1: not tried, because your workers manage 0.4 a second, "
                   "40 arrive;"));
    const Json document = Json::parse(finished.out);
    EXPECT_EQ(document["rows"].size(), 1u);
    EXPECT_EQ(document["rows"][0]["values"]["worker.concurrency"], "120");
    EXPECT_EQ(document["not_tried"][0]["values"]["worker.concurrency"], "1");
}

TEST(SweepCommand, SaysWhereARepublisherHidesTheIdleThreshold) {
    const TemporaryFolder folder;
    const std::string story = folder.write("long.json", R"({"name": "long", "story": "Long calls.",
        "system": {"worker": {"work_time": {"from": "10s", "to": "50s"}}}, "seeds": 2})");
    const std::string hint = "the republisher publishes again what has no answer after 30s";
    const auto said = [&](std::vector<std::string> more) {
        std::vector<std::string> arguments = {"sweep", story, "--vary",
                                              "worker.idle_threshold=1m,2m"};
        arguments.insert(arguments.end(), more.begin(), more.end());
        return run_program({.arguments = std::move(arguments)}).out;
    };
    EXPECT_THAT(said({}), AllOf(HasSubstr(hint), HasSubstr("50 % of the work")));
    EXPECT_THAT(said({"--set", "republisher.republish=never"}), Not(HasSubstr(hint)));
    EXPECT_THAT(said({"--set", "republisher.age=50s"}), Not(HasSubstr(hint)));
}

TEST(SweepCommand, EndsWith1AndNamesTheNearestWhereNothingDoesWhatIsWanted) {
    const Finished finished =
        run_program(sweep_of({"--seeds", "5", "--want", "worked_twice=0, wait_p99<1m"}));
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(finished.out, HasSubstr("none       The nearest is worker.idle_threshold=5s: "
                                        "worked_twice=0 is missed: it is 5\n"));
}

TEST(SweepCommand, WritesATableForSpreadsheetsADocumentAndAPicture) {
    const TemporaryFolder folder;
    Call call = sweep_of({"--seeds", "5", "--csv", "--out", "swept"});
    call.folder = folder.path();
    const Finished finished = run_program(call);
    EXPECT_THAT(finished.err, StartsWith("crash-before-xack: 2 combinations"));
    EXPECT_THAT(finished.out,
                StartsWith("\"worker.idle_threshold\",\"seeds\",\"messages\",\"lost\","));
    EXPECT_EQ(finished.out, text_of(folder.path() / "swept" / "sweep.csv"));
    const Json document = Json::parse(text_of(folder.path() / "swept" / "sweep.json"));
    EXPECT_EQ(document["rows"][1]["values"]["worker.idle_threshold"], "40s");
    EXPECT_EQ(document["rows"][1]["worked_twice"], 5);
    EXPECT_THAT(text_of(folder.path() / "swept" / "sweep.svg"),
                AllOf(StartsWith("<svg "), HasSubstr(">40s</text>")));
}

/// 24 messages arrive at once, and each takes a worker for one second.
Call sweep_of_a_burst(const TemporaryFolder& folder, const std::string& varied) {
    const std::string story = folder.write("burst.json", R"({"name": "burst", "story": "At once.",
        "system": {"worker": {"work_time": "1s", "batch": 1}}, "seeds": 1,
        "workload": {"runs": 24, "sessions": 24, "span": "1ms"}})");
    return {.arguments = {"sweep", story, "--vary", varied}, .folder = folder.path()};
}

TEST(SweepCommand, PlotsTheLagOfEachValueOnOneScale) {
    const TemporaryFolder folder;
    Call call = sweep_of_a_burst(folder, "worker.count=1,2");
    EXPECT_THAT(run_program(call).out, HasSubstr(R"(
lag over time (1 seed); ▁▂▃▄▅▆▇█ is 1 to 24 messages
count  0s                                           25s  peak  drain
    1  ██████▇▇▇▇▇▇▆▆▆▆▆▆▅▅▅▅▅▅▄▄▄▄▄▄▃▃▃▃▃▃▂▂▂▂▂▂▁▁▁▁▁     24    25s
    2  ████▇▇▆▆▆▆▅▅▄▄▄▄▃▃▂▂▂▂▁▁                            24    13s
)"));
    call.environment = {"LC_ALL=C"};
    const std::string ascii = run_program(call).out;
    EXPECT_THAT(ascii, HasSubstr("\n    2  ####**++++==----::....__  "));
    EXPECT_TRUE(std::ranges::all_of(ascii, [](unsigned char each) { return each < 128; }));
}

TEST(SweepCommand, PlotsASampleOfManyCombinationsAndHasAllDrainTimesInTheTable) {
    const TemporaryFolder folder;
    const Call call = sweep_of_a_burst(folder, "worker.count=1,2,3,4,5,6,7,8,12,24");
    const std::string out = run_program(call).out;
    const std::size_t plot = out.find("\nlag over time (8 of 10 combinations, 1 seed)");
    ASSERT_NE(plot, std::string::npos) << out;
    EXPECT_THAT(out.substr(0, plot), HasSubstr("stream  drain\n"));
    EXPECT_THAT(out.substr(plot), AllOf(HasSubstr("\n    1  █"), HasSubstr("\n   24  █")));
}

TEST(SweepCommand, LeavesOutTheLagOfAFewMessagesUnlessTheDrainTimeIsWanted) {
    EXPECT_THAT(run_program(sweep_of({"--seeds", "2"})).out,
                AllOf(Not(HasSubstr("lag")), Not(HasSubstr("drain"))));
    EXPECT_THAT(run_program(sweep_of({"--seeds", "2", "--want", "drain<20s"})).out,
                AllOf(HasSubstr("stream  drain "), HasSubstr("drain<20s: 1 of 2 combinations")));
}

TEST(SweepCommand, WritesTheLagAsJsonCsvAndSvg) {
    const TemporaryFolder folder;
    Call call = sweep_of_a_burst(folder, "worker.count=2");
    call.arguments.insert(call.arguments.end(), {"--out", "."});
    EXPECT_THAT(run_program(call).out, HasSubstr("lag.svg\n"));
    const Json row = Json::parse(text_of(folder.path() / "sweep.json"))["rows"][0];
    EXPECT_EQ(row["drain_us"], 13'000'000);  // 12 s and the requests, rounded up.
    EXPECT_EQ(row["lag"]["bucket_us"], 64'000);
    EXPECT_EQ(row["lag"]["peaks"][100], 12);  // After 6.4 s, each worker has finished six.
    EXPECT_THAT(
        text_of(folder.path() / "lag.csv"),
        AllOf(StartsWith(R"("worker.count","time_s","lag")"), HasSubstr(R"("2","6.4","12")")));
    EXPECT_THAT(text_of(folder.path() / "lag.svg"), HasSubstr(">13s</text>"));
}

TEST(SweepCommand, LeavesWhatItHasWhenInterrupted) {
    const TemporaryFolder folder;
    Call call = sweep_of({"--seeds", "100000000", "--out", "swept"});
    call.folder = folder.path();
    call.signal = SIGINT;
    call.signal_after = " trials of 3 messages\n";
    const Finished finished = run_program(call);
    EXPECT_EQ(finished.exit_code, 130);
    const Json document = Json::parse(text_of(folder.path() / "swept" / "sweep.json"));
    std::uint64_t seeds = 0;
    for (const Json& row : document["rows"]) seeds += row["seeds"].get<std::uint64_t>();
    EXPECT_THAT(finished.err, HasSubstr("redeliver: interrupted after "));
    EXPECT_LT(seeds, 200'000'000u);
}

}  // namespace sweep_test
}  // namespace redeliver::cli
