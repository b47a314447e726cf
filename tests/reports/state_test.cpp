#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "explore/trial/trial.h"
#include "model/chat/steps.h"
#include "model/redis/part/tables.h"
#include "reports/steps/state_tables.h"
#include "reports/steps/state_text.h"
#include "reports/steps/table_comparison.h"
#include "scenarios/catalog/catalog.h"
#include "tests/reports/recordings.h"

namespace redeliver::reports {
namespace state_test {

namespace redis = model::redis;
using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Not;

TEST(CompareTables, MarksAddedRemovedAndChangedRowsInPlace) {
    const model::Table before{"t", {{"key"}, {"value"}}, {{"a", "1"}, {"b", "2"}, {"c", "3"}}};
    const model::Table after{"t", {{"key"}, {"value"}}, {{"a", "1"}, {"c", "4"}, {"d", "5"}}};
    const StateTable table = compare_tables({before}, {after}).at(0);

    ASSERT_EQ(table.rows.size(), 4u);
    EXPECT_EQ(table.rows[0].change, Change::same);
    EXPECT_EQ(table.rows[1].change, Change::removed);
    EXPECT_EQ(table.rows[1].cells[0].text, "b");
    EXPECT_EQ(table.rows[2].change, Change::changed);
    EXPECT_EQ(table.rows[2].cells[1].was, "3");
    EXPECT_EQ(table.rows[3].change, Change::added);
}

TEST(CompareTables, TakesAColumnThatDoesNotCountForNoChange) {
    const std::vector<model::Column> columns = {{"id"}, {.name = "idle", .is_compared = false}};
    const StateTable table =
        compare_tables({{"t", columns, {{"1-0", "1s"}}}}, {{"t", columns, {{"1-0", "2s"}}}}).at(0);
    EXPECT_EQ(table.rows[0].change, Change::same);
    EXPECT_EQ(table.rows[0].cells[1].text, "2s");
}

TEST(CompareTables, ShowsATableThatIsNewOrGone) {
    const model::Table table{"t", {{"key"}}, {{"a"}}};
    EXPECT_EQ(compare_tables({}, {table}).at(0).rows[0].change, Change::added);
    EXPECT_EQ(compare_tables({table}, {}).at(0).rows[0].change, Change::removed);
}

redis::StreamSnapshot stream_with(std::vector<redis::PendingSnapshot> pending) {
    redis::StreamSnapshot stream;
    stream.entries = {{.id = {990, 0}, .body = {{"runId", "run-6"}, {"sessionId", "2"}}}};
    stream.last_id = {990, 0};
    stream.groups = {{.name = "workers",
                      .last_delivered_id = {990, 0},
                      .entries_read = 1,
                      .lag = 0,
                      .pending = std::move(pending),
                      .consumers = {{.name = "worker-1", .seen_at = {}, .pending = 1}}}};
    return stream;
}

redis::PendingSnapshot pending_row(std::string consumer, std::uint64_t deliveries) {
    return {.id = {990, 0},
            .consumer = std::move(consumer),
            .delivered_at = redis::to_millis(sim::wall_start + 991ms),
            .idle_time = 5s,
            .delivery_count = deliveries};
}

scenarios::StateSnapshot state_with(redis::PendingSnapshot row, redis::Snapshot data = {}) {
    data.streams["koda:runs"] = stream_with({std::move(row)});
    return {.at = sim::at(5991ms), .tables = tables_of(data)};
}

explore::StateChange claim() {
    explore::StateChange change;
    change.texts = empty_recording();
    change.before = state_with(pending_row("worker-1", 1));
    change.after = state_with(pending_row("worker-2", 2));
    change.step.number = 14;
    change.step.at = sim::at(31002ms);
    change.step.actor = worker_2;
    change.step.subject = model::run_of(6);
    change.step.carry(model::Claimed{.entry = {990, 0, stream_name},
                                     .from = worker_1_name,
                                     .to = worker_2_name,
                                     .delivery_count = 2,
                                     .idle_time_ms = 30000});
    return change;
}

TEST(StateText, MarksTheClaimInThePendingListWithTheOldOwner) {
    const std::string text = state_text(claim(), {.charset = Charset::ascii});
    EXPECT_THAT(text, HasSubstr("after step 14 at 31.002000s: worker-2 XAUTOCLAIM run-6, 990-0 "
                                "from worker-1, idle 30s, delivery 2\n"));
    EXPECT_THAT(text, HasSubstr("pending list of workers in koda:runs\n"
                                "  id     consumer             deliveries  delivered at  idle\n"
                                "~ 990-0  worker-2 [worker-1]  2 [1]       0.991s        5s\n"));
}

/// The state after each step of a chat trial with one message.
std::string states_of_one_run() {
    const scenarios::Scenario story = scenarios::find_story("tiny").value();
    const scenarios::Plan plan{.messages = {{.number = 6}}, .faults = {}};
    explore::TrialRunner runner;
    std::string text;
    for (sim::StepNumber step = 1; const auto change = runner.state_at(story, plan, 1, step);
         ++step)
        text += state_text(*change, {});
    return text;
}

TEST(StateText, ShowsRunsByNameWithTheirStatusAndInstantsOfTheTrial) {
    EXPECT_THAT(states_of_one_run(),
                testing::ContainsRegex("~ run-6 [^\n]* done \\[pending\\] [^\n]* 0\\.[0-9]{6}s"));
}

TEST(StateText, ShowsWhatATransactionHasNotCommittedYet) {
    const std::string text = states_of_one_run();
    EXPECT_THAT(text, HasSubstr("open transactions\n"));
    EXPECT_THAT(text,
                testing::ContainsRegex("session [0-9]+ #1 +open +runs [^\n]*pending[^\n]*done"));
}

TEST(StateText, MakesAStrangersBytesHarmless) {
    redis::Snapshot data;
    data.strings["mark\r"] = {.value = std::string("\0\xff", 2), .expires_at = {}};
    explore::StateChange change = claim();
    change.after = state_with(pending_row("w\x1b[2J", 2), data);
    const std::string text = state_text(change, {});
    EXPECT_THAT(text, Not(HasSubstr("\x1b")));
    EXPECT_THAT(text, Not(HasSubstr("\r")));
    EXPECT_THAT(text, HasSubstr("\\xff"));
}

}  // namespace state_test
}  // namespace redeliver::reports
