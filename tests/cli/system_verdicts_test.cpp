// Stories whose answer is known, for the code that all systems but chat share.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <regex>
#include <string>
#include <vector>

#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace system_verdicts_test {

using testing::HasSubstr;
using testing::Not;

/// Runs in tests/cli/stories. The output comes back on one line, because it wraps anywhere.
std::string output_of(std::vector<std::string> arguments, int exit_code = 0) {
    const Finished finished = run_program(
        {.arguments = std::move(arguments), .folder = house::source_root() / "tests/cli/stories"});
    EXPECT_EQ(finished.exit_code, exit_code) << finished.out << finished.err;
    return std::regex_replace(finished.out + finished.err, std::regex("\\s+"), " ");
}

/// A story of each system that holds, with these settings in place of its faults and its load.
std::string output_of_each(const char* workload, const std::string& setting) {
    std::string all;
    for (const char* const story : {"six-orders", "manual-ack", "two-short-delays",
                                    "three-checkouts", "users-on-shards", "burst-into-a-stream"})
        all += output_of({"run", story, "--seeds", "2", "--set", "faults={}", "--set",
                          std::string("workload=") + workload, "--set", setting, "--set",
                          R"(expect={"holds": ["nobody_throws"]})"});
    return all;
}

/// How often the text has these words.
std::ptrdiff_t count_of(const std::string& text, const char* words) {
    const std::regex wanted(words);
    return std::distance(std::sregex_iterator(text.begin(), text.end(), wanted), {});
}

TEST(EndOfTrial, WaitsForAPollerThatIsCutOff) {
    output_of({"run", "relay-cut-off.json", "table-queue-cut-off.json"});
    output_of({"run", "table-queue-cut-off.json", "--set", "faults.pinned.0.partition.lasts=4s"});
}

TEST(EndOfTrial, WaitsForWorkThatOutlastsTheQuietTime) {
    const std::string output = output_of_each(
        R"({"runs": 0, "messages": [{"number": 1, "work_time": "20s"}]})", "quiet=1s");
    // A row has the seeds, and then the lost messages. The median wait includes the work.
    EXPECT_EQ(count_of(output, R"( 2 0 0 \d+ \d{2,}s )"), 6) << output;
}

TEST(EndOfTrial, GivesACrashLoopAVerdict) {
    output_of({"run", "killer-order.json"});
    EXPECT_THAT(output_of({"replay", "killer-order.json"}), HasSubstr("still in a crash loop"));
}

TEST(Content, PoisonNeverCuresItself) {
    output_of({"run", "poison-blocks-group.json"});
    // A limit above that of the loop detection still gets its turn.
    output_of({"run", "poison-blocks-group.json", "--set", "maxReceiveCount=400", "--set",
               R"(expect={"holds": ["done_none_lost"], "totals": {"attempts": 401}})"});
}

TEST(Content, HasItsEffectInEverySystem) {
    output_of({"run", "poison-update.json"});
    const std::string output = output_of_each(R"({"runs": 3, "flaky": 1})", "stream_bound=5");
    EXPECT_EQ(count_of(output, "stream_bound is ignored"), 6) << output;
    EXPECT_THAT(output, Not(HasSubstr("flaky is ignored")));
    EXPECT_THAT(output_of({"run", "auto-ack", "--set", "workload.messages.0.content=flaky", "--set",
                           "workload.messages.0.failures=1"}),
                Not(HasSubstr("is ignored")));
}

TEST(WorkTime, OfAMessageCounts) { output_of({"run", "long-job.json"}); }

TEST(WorkTime, TakesADistribution) {
    output_of({"run", "mixed-jobs.json"});
    // Half of the jobs take longer than this.
    output_of({"run", "mixed-jobs.json", "--set", "timeout=100s", "--set", "deduplication=false",
               "--set", R"(expect={"breaks": ["done_at_most_once"]})"});
    output_of_each(R"({"runs": 3})", R"(work_time={"from": "5ms", "to": "80ms"})");
}

TEST(Promises, AreUnprovenWithNothingToCheck) {
    const std::string output = output_of({"run", "no-second-group.json"}, 2);
    EXPECT_THAT(output, HasSubstr("paid_orders_are_shipped"));
    EXPECT_THAT(output, HasSubstr("rejected_orders_are_not_paid"));
    output_of({"run", "no-second-group.json", "--set", "workload.poison=12", "--set",
               R"(expect={"holds": ["p99_under_2s"]})"},
              2);
}

TEST(Promises, CoverAnOrderThatIsOnlyInTheOutbox) {
    // The row is committed and confirmed, and the failover removes it before the relay reads it.
    output_of({"run", "no-second-group.json", "--set", "publish=outbox", "--set",
               R"(workload={"runs": 0, "messages": [{"number": 1, "at": "1s"}]})", "--set",
               R"(faults={"pinned": [{"operation": "INSERT outbox", "subject": "order-1",
                  "point": "after_reply", "target": "postgres", "failover": {"lag": "500ms"}}]})",
               "--set", R"(expect={"breaks": ["charged_none_lost"]})"});
}

TEST(Settings, RetentionOfDeduplicationWorksWithoutAReplay) {
    output_of({"run", "crash-absorbed", "--set", "deduplication_retention=1s", "--set",
               "charge=ledger", "--set", R"(expect={"breaks": ["charged_at_most_once"]})"});
}

TEST(Notes, NameTheDefaultsThatAStoryDependsOn) {
    const std::vector<std::string> crash = {
        "run",     "redis-fails-over.json",
        "--seeds", "40",
        "--set",   R"(faults={"random": {"crash_worker": [1, 2]}})"};
    EXPECT_THAT(output_of(crash), HasSubstr("it breaks with --set deduplication=false"));
}

TEST(Notes, WarnOfOverload) {
    EXPECT_THAT(output_of({"run", "mixed-jobs.json", "--seeds", "1", "--set", "workers=1", "--set",
                           "work_time=5s", "--set",
                           R"(workload={"arrivals": {"rate": "5/s", "lasts": "1m"}})"}),
                HasSubstr("your workers manage 0.2 a second, 5 arrive"));
}

TEST(Sentences, ShowNoTypeNames) {
    const std::string output = output_of({"replay", "killer-order.json"});
    EXPECT_THAT(output, HasSubstr("has no charge"));
    EXPECT_THAT(output, Not(HasSubstr("no Charged")));
}

TEST(Sweep, CountsDeadLettersAndRepeatedDeliveries) {
    // Each of 3 jobs is delivered at 0, 30 and 60 s, and dead-lettered at 90 s.
    const std::string output = output_of({"sweep", "long-jobs.json", "--vary", "timeout=30s,5m",
                                          "--set", "workers=9", "--seeds", "1", "--csv"});
    EXPECT_THAT(output, HasSubstr(R"("dead_letters","repeated_deliveries","rebalances")"));
    EXPECT_THAT(output, HasSubstr(R"("3","6","0" "5m")"));
}

}  // namespace system_verdicts_test
}  // namespace redeliver::cli
