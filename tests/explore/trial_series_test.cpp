#include "explore/trial/trial_series.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "explore/search/enumeration.h"
#include "tests/explore/trial_worlds.h"

namespace redeliver::explore::trial_series_test {

class Checkpoints : public testing::Test {
protected:
    void SetUp() override {
#ifndef REDELIVER_WITHOUT_ARENAS
        ASSERT_TRUE(sim::Arena().serves());
#else
        GTEST_SKIP() << "sanitizers have their own allocator";
#endif
    }
};

TEST_F(Checkpoints, GiveWhatTrialsFromScratchDoInEitherOrder) {
    const auto strategy = enumerate(worlds::calm(2, 3), {});
    std::vector<Attempt> attempts;
    while (auto attempt = strategy->next()) attempts.push_back(*std::move(attempt));
    TrialSeries series(strategy->scenario(), {});
    TrialRunner runner;

    for (int round = 0; round < 2; ++round) {
        for (const Attempt& each : attempts) {
            const auto found = series.run(each.plan, each.seed, Level::ledger);
            const auto wanted =
                runner.run(strategy->scenario(), each.plan, each.seed, Level::ledger);
            ASSERT_EQ(found.fingerprint, wanted.fingerprint);
            ASSERT_EQ(found.effective_faults, wanted.effective_faults);
            for (std::size_t at = 0; at < wanted.verdicts.size(); ++at)
                ASSERT_EQ(found.verdicts[at].verdict.holds, wanted.verdicts[at].verdict.holds);
        }
        std::ranges::reverse(attempts);
    }

    EXPECT_GT(series.events_saved(), attempts.size());
}

TEST_F(Checkpoints, GiveWhatTrialsFromScratchDoForPairs) {
    const auto strategy = enumerate(worlds::calm(1, 1), {.faults = 2, .variants = {}});
    TrialSeries series(strategy->scenario(), {});
    TrialRunner runner;

    std::uint64_t saved_by_singles = 0;
    while (const auto each = strategy->next()) {
        const auto found = series.run(each->plan, each->seed, Level::ledger);
        const auto wanted = runner.run(strategy->scenario(), each->plan, each->seed, Level::ledger);
        ASSERT_EQ(found.fingerprint, wanted.fingerprint);
        ASSERT_EQ(found.effective_faults, wanted.effective_faults);
        for (std::size_t at = 0; at < wanted.verdicts.size(); ++at)
            ASSERT_EQ(found.verdicts[at].verdict.holds, wanted.verdicts[at].verdict.holds);
        strategy->learn(*each, found);
        if (strategy->scope().pairs_tried == 0) saved_by_singles = series.events_saved();
        if (strategy->scope().pairs_tried < 5'000) continue;
        // Otherwise the series has fallen back on a plain runner, and was compared with itself.
        EXPECT_GT(series.events_saved(), saved_by_singles + 5'000);
        return;
    }

    FAIL() << "too few pairs were tried";
}

TEST_F(Checkpoints, RefuseAWrongPlanAsEver) {
    const Scenario story = worlds::calm(1, 1);
    const Plan plan{.messages = {}, .faults = {{sim::AtInstant{}, sim::Crash{}, "nobody"}}};
    TrialSeries series(story, {});

    EXPECT_THROW(series.run(plan, 1, Level::ledger), sim::PlanError);
}

TEST_F(Checkpoints, LeaveStaticsOnTheHeap) {
    sim::Arena arena;
    const std::size_t before = arena.used().size();
    {
        const sim::Arena::Scope inside(&arena);
        static const std::string lasting(1'000, 'x');
        const std::string passing(95, lasting.front());
    }

    EXPECT_EQ(arena.used().size(), before + 96);
}

}  // namespace redeliver::explore::trial_series_test
