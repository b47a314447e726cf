// What no saving of time or memory may cut off in a long trial.

#include <gtest/gtest.h>

#include "tests/explore/trial_worlds.h"

namespace redeliver::explore {
namespace trial_lengths_test {

using model::Operation;
using namespace worlds;

TEST(LongTrial, StrikesAWorkersSevenHundredthIdlePoll) {
    Scenario story = calm(1, 1);
    story.system.worker.block = 1s;
    story.workload.messages.front().at = sim::at(20min);
    story.faults.until = 20min;
    story.faults.pinned = {{step_of(Operation::xreadgroup, "worker-1", Point::before_apply, 700),
                            sim::Crash{.restart_after = 2s}}};

    const Trial trial(story);

    EXPECT_EQ(trial.count<sim::Crashed>(), 1u);
    EXPECT_EQ(trial.count<sim::Cut>([](const sim::Cut& cut) { return cut.occurrence == 700; }), 1u);
}

/// A message, late enough for its rows to be packed, is answered and not acknowledged, and is
/// claimed when all others have passed.
Scenario comes_back_after_an_hour() {
    Scenario story = calm(2, 51'000);
    story.faults.until = 10min;
    story.system.worker.idle_threshold = 85min;
    story.system.worker.on_start = OnStart::nothing;
    story.quiet = 2h;
    story.faults.pinned = {crash_at(Operation::xack, "run-1000", Point::before_send)};
    return story;
}

TEST(LongTrial, KnowsAMessageAsAnsweredFiftyThousandMessagesLater) {
    const Trial trial(comes_back_after_an_hour());

    EXPECT_GT(trial.step<model::ShortCircuited>(model::run_of(1'000)).at,
              trial.step<model::ReplyStored>(model::run_of(51'000)).at);
    EXPECT_TRUE(trial.keeps("exactly_one_reply"));
}

TEST(LongTrial, SeesASecondReplyFiftyThousandMessagesLater) {
    Scenario story = comes_back_after_an_hour();
    story.system.worker.short_circuit = ShortCircuit::always_work;
    story.system.worker.status_changes = StatusChanges::unconditional;
    story.system.database.unique_reply = UniqueKey::absent;

    const Trial trial(story);

    EXPECT_TRUE(trial.breaks("exactly_one_reply"));
    EXPECT_GT(trial.verdict("exactly_one_reply").at, sim::at(85min));
}

}  // namespace trial_lengths_test
}  // namespace redeliver::explore
