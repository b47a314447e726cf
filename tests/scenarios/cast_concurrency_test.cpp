// Workers that deal with several entries at a time.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "scenarios/format/codec.h"
#include "scenarios/story/load.h"
#include "tests/explore/trial_worlds.h"

namespace redeliver::scenarios {
namespace cast_concurrency_test {

using namespace explore;
using model::Operation;
using sim::Point;
using testing::HasSubstr;
using worlds::Trial;

constexpr sim::NodeId worker_1{3};  // Of a calm system with one gateway.

/// One worker, all messages at once, each worked on for a second.
Scenario at_once(std::uint32_t concurrency, std::uint32_t messages) {
    Scenario scenario = worlds::calm(1, messages);
    scenario.system.worker.concurrency = concurrency;
    scenario.system.worker.work_time = sim::fixed(1s);
    for (Message& message : scenario.workload.messages) message.at = sim::at(100ms);
    return scenario;
}

std::size_t most_works_at_a_time(const Trial& trial) {
    std::size_t now = 0;
    std::size_t most = 0;
    for (const sim::Step& step : trial.result().recording->steps) {
        if (step.as<model::WorkStarted>() != nullptr) most = std::max(most, ++now);
        if (step.as<model::WorkFinished>() != nullptr) --now;
    }
    return most;
}

/// Requests of worker-1 to the database that are under way together.
std::size_t most_requests_at_a_time(const Trial& trial) {
    std::size_t now = 0;
    std::size_t most = 0;
    for (const sim::Step& step : trial.result().recording->steps) {
        if (step.actor != worker_1) continue;
        const auto* const sent = step.as<sim::Sent>();
        if (sent != nullptr && sent->server == database_node) most = std::max(most, ++now);
        const auto* const arrived = step.as<sim::Arrived>();
        if (arrived != nullptr && arrived->server == database_node) --now;
    }
    return most;
}

std::size_t requests(const Trial& trial, Operation operation) {
    return trial.count<sim::Sent>(
        [&](const sim::Sent& sent) { return sent.operation == model::number(operation); });
}

TEST(Concurrency, IsHowManyEntriesAWorkerDealsWithAtATime) {
    const Trial one(at_once(1, 6));
    EXPECT_EQ(most_works_at_a_time(one), 1u);
    EXPECT_GT(one.result().end, sim::at(6s));
    const Trial three(at_once(3, 6));
    EXPECT_EQ(most_works_at_a_time(three), 3u);
    EXPECT_EQ(three.total("replies"), 6u);
    EXPECT_EQ(three.total("executions"), 6u);
    EXPECT_LT(three.result().end, sim::at(2'500ms));
}

TEST(Concurrency, AsksForNoMoreThanItHasRoomFor) {
    const Trial trial(at_once(2, 5));
    std::size_t held = 0;
    for (const sim::Step& step : trial.result().recording->steps) {
        if (step.as<model::Delivered>() != nullptr) ++held;
        if (step.as<model::Acknowledged>() != nullptr) --held;
        EXPECT_LE(held, 2u);
    }
    EXPECT_EQ(trial.total("replies"), 5u);
}

TEST(Concurrency, EndsWithTheWorkerForAllHandlers) {
    Scenario scenario = at_once(2, 2);
    scenario.faults.pinned = {worlds::crash_at(Operation::work, "run-1", Point::middle)};
    const Trial trial(scenario);
    EXPECT_EQ(trial.reached("crash_during_work"), 2u);
    EXPECT_GT(trial.result().end, sim::at(30s));  // Both are claimed.
    EXPECT_EQ(trial.total("executions"), 4u);
    EXPECT_EQ(trial.total("replies"), 2u);
}

TEST(Concurrency, HasOneLookAtItsHistoryForAllHandlers) {
    Scenario scenario = at_once(3, 3);
    scenario.system.worker.on_start = OnStart::own_history;
    scenario.faults.pinned = {worlds::crash_at(Operation::work, "run-1", Point::middle)};
    const Trial trial(scenario);
    EXPECT_EQ(trial.total("replies"), 3u);
    EXPECT_LT(trial.result().end, sim::at(5s));  // Nothing waited for the idle threshold.
    // At first there is no history, and then one page of it, for three handlers.
    EXPECT_EQ(requests(trial, Operation::xreadgroup_own), 2u);
}

TEST(Concurrency, LetsTheReaderClaimWhatItsOwnHandlersStillWorkOn) {
    Scenario scenario = at_once(2, 1);
    scenario.system.worker.work_time = sim::fixed(20s);
    scenario.system.worker.idle_threshold = 12s;
    scenario.system.worker.block = 1s;
    const Trial trial(scenario);
    EXPECT_EQ(trial.total("executions"), 2u);
    EXPECT_EQ(trial.total("replies"), 1u);
}

TEST(WorkerPool, IsSharedByTheHandlers) {
    Scenario scenario = at_once(4, 4);
    EXPECT_GT(most_requests_at_a_time(Trial(scenario)), 1u);
    scenario.system.worker.pool = 1;
    const Trial trial(scenario);
    EXPECT_EQ(most_requests_at_a_time(trial), 1u);
    EXPECT_EQ(trial.total("replies"), 4u);
    EXPECT_EQ(most_works_at_a_time(trial), 4u);  // Nobody keeps a connection while it works.
}

TEST(WorkerPool, LeavesPendingWhatFoundNoConnectionInTime) {
    Scenario scenario = at_once(2, 2);
    scenario.system.worker.pool = 1;
    scenario.system.worker.pool_timeout = 100ms;
    // The first has the connection until it gives up waiting for the answer, after a second.
    scenario.faults.pinned = {
        worlds::drop_at(Operation::insert_reply, "run-1", Point::before_send)};
    const Trial trial(scenario);
    EXPECT_GE(trial.count<model::Decided>([](const model::Decided& decided) {
        return decided.policy == static_cast<std::uint16_t>(Policy::worker_pool_timeout);
    }),
              1u);
    EXPECT_GT(trial.result().end, sim::at(30s));  // Both are claimed.
    EXPECT_EQ(trial.total("replies"), 2u);
}

std::string refusal(const std::string& worker) {
    try {
        read_scenario(R"({"name": "a", "story": "b", "system": {"worker": )" + worker + "}}", "a");
    } catch (const BadInput& error) {
        return error.what();
    }
    return "nothing";
}

TEST(Concurrency, GoesWithNothingThatIsDoneForAWholeBatch) {
    EXPECT_THAT(refusal(R"({"concurrency": 2, "commit": "batch"})"),
                HasSubstr("/system/worker/commit: found \"batch\", which goes with"));
    EXPECT_THAT(refusal(R"({"concurrency": 2, "acknowledge": "last_of_batch"})"),
                HasSubstr("\"concurrency\": 1 only"));
    EXPECT_THAT(refusal(R"({"concurrency": 0})"), HasSubstr("from 1 to 1000"));
    EXPECT_THAT(refusal(R"({"count": 100, "concurrency": 500})"), HasSubstr("allowed are 30000"));
    EXPECT_EQ(refusal(R"({"concurrency": 1, "commit": "batch"})"), "nothing");
}

// ------------------------------------------------------------------ what workers can do

Scenario busy(const std::string& worker) {
    return read_scenario(R"({"name": "a", "story": "b", "system": {"worker": )" + worker +
                             R"(}, "workload": {"arrivals": {"rate": "40/s", "lasts": "5m"}}})",
                         "a");
}

TEST(Load, IsTooMuchForWorkersThatNeverCatchUp) {
    const Load load = load_of(busy(R"({"count": 4, "work_time": "10s"})"));
    EXPECT_TRUE(load.is_too_much());
    EXPECT_NEAR(std::chrono::duration<double>(load.work).count(), 30'000, 1);  // Four at a time.
    EXPECT_EQ(load.handlers_needed(), 400u);
    EXPECT_FALSE(
        load_of(busy(R"({"count": 4, "work_time": "10s", "concurrency": 100})")).is_too_much());
}

}  // namespace cast_concurrency_test
}  // namespace redeliver::scenarios
