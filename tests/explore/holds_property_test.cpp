// Random stories with both `holds` and `breaks`: an exploration is never as expected if one of its
// trials, run again by itself, violates a promise under `holds`.

#include <gtest/gtest.h>

#include <random>

#include "explore/search/enumeration.h"
#include "explore/search/exploration_judgement.h"
#include "explore/search/seeded.h"
#include "explore/shrink/breakage.h"
#include "scenarios/format/codec.h"

namespace redeliver::explore {
namespace holds_property_test {

class RandomStory {
public:
    explicit RandomStory(std::uint32_t seed) : random_(seed) {
        story.name = "random";
        story.story = "A random design.";
        story.workload = {.runs = 2, .sessions = 1, .span = 50ms, .poison = below(3) / 2};
        story.system.worker.count = 2;
        for (const char* const setting :
             {"republisher.republish=never", "worker.short_circuit=always_work",
              "worker.claim=never", "worker.acknowledge=before_work",
              "database.unique_reply=absent", "worker.batch=1", "database.replication=synchronous",
              "expect.excuse=forgotten"})
            if (below(3) == 0) apply_setting(story, setting);
        // Poison that is acknowledged early is republished for ever, which takes minutes.
        if (story.system.worker.acknowledge != Scenario().system.worker.acknowledge)
            story.workload.poison = 0;
        story.faults.random = {{FaultKind::crash_worker, {0, 1}},
                               {FaultKind::crash_gateway, {0, 1}}};
        story.expect.breaks = {below(2) == 0 ? "work_is_executed_once"
                                             : "replies_keep_session_order"};
        story.expect.holds = {below(2) == 0 ? "exactly_one_reply" : "no_run_lost"};
        if (below(2) == 0) story.expect.holds.emplace_back("pending_list_drains");
        const std::array kinds = {FaultVariant::crash, FaultVariant::lose_reply,
                                  FaultVariant::fail_over_server};
        kind_ = kinds.at(below(kinds.size()));
        is_enumerated_ = below(4) > 0;
        if (!is_enumerated_ || below(4) == 0) trials = 10 + below(60);
    }

    std::unique_ptr<Strategy> strategy() const {
        if (!is_enumerated_) return swarm(story, 1);
        return enumerate(story, {.variants = {kind_}, .stops_at_broken_baseline = true});
    }

    Scenario story;
    std::optional<std::uint64_t> trials;

private:
    std::uint32_t below(std::size_t limit) { return static_cast<std::uint32_t>(random_() % limit); }

    std::mt19937 random_;
    FaultVariant kind_ = FaultVariant::crash;
    bool is_enumerated_ = true;
};

/// Runs the trials one by one, without the counting and the judgement of an exploration. An excused
/// violation leaves its verdict at `holds`.
bool some_trial_violates_holds(const RandomStory& random, std::uint64_t trials) {
    const auto strategy = random.strategy();
    TrialRunner runner;
    for (std::uint64_t number = 0; number < trials; ++number) {
        const Attempt attempt = strategy->next().value();
        const TrialResult result =
            runner.run(strategy->scenario(), attempt.plan, attempt.seed, Level::ledger);
        for (const std::string& promise : random.story.expect.holds)
            if (verdict_of(result, promise).holds == properties::Holds::violated) return true;
    }
    return false;
}

TEST(HoldsProperty, AViolationFailsTheExplorationWhateverBreaksAsExpected) {
    int hidden_behind_breaks = 0;
    int passed = 0;
    for (std::uint32_t seed = 1; seed <= 150; ++seed) {
        const RandomStory random(seed);
        const auto strategy = random.strategy();
        const Exploration result = explore(random.story, *strategy, {.trials = random.trials});
        const Conclusion outcome = judge(random.story, result, 0).outcome;
        passed += outcome == Conclusion::as_expected ? 1 : 0;
        if (!some_trial_violates_holds(random, result.tried)) continue;
        EXPECT_EQ(outcome, Conclusion::wrong) << "seed " << seed << "\n"
                                              << write_scenario(random.story);
        hidden_behind_breaks +=
            std::ranges::any_of(result.promises, [](const ExploredPromise& each) {
                return each.expected == Expected::breaks && each.violated > 0;
            });
    }
    // The stories must reach both sides of the rule.
    EXPECT_GE(hidden_behind_breaks, 20);
    EXPECT_GE(passed, 20);
}

}  // namespace holds_property_test
}  // namespace redeliver::explore
