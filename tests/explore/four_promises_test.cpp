// The headline story keeps its promises under every crash, and needs each of its safeguards for
// that.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>

#include "explore/search/enumeration.h"
#include "explore/search/exploration_judgement.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"

namespace redeliver::explore {
namespace four_promises_test {

Exploration with_crashes(const Scenario& story, std::uint64_t seed,
                         std::optional<std::uint64_t> trials = {}) {
    const auto strategy = enumerate(story, {.seed = seed, .variants = {FaultVariant::crash}});
    return explore(story, *strategy, {.trials = trials});
}

std::uint64_t violations_of(const Exploration& result, std::string_view promise) {
    return std::ranges::find(result.promises, promise, &ExploredPromise::name)->violated;
}

TEST(FourPromises, HoldUnderACrashAtEveryStep) {
    const Scenario story = find_story("four-promises").value();
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
        const Exploration result = with_crashes(story, seed);
        EXPECT_GT(result.tried, 300U);
        EXPECT_EQ(judge(story, result, 0).outcome, Conclusion::as_expected) << seed;
    }
}

TEST(FourPromises, NeedEachSafeguardThatTheStoryNames) {
    struct Removal {
        std::string key, setting, breaks;
        std::optional<std::uint64_t> trials = {};
    };
    const std::vector<Removal> removals = {
        // The republisher then repeats the poison message for ever, so each trial is long.
        {"acknowledge", "worker.acknowledge=before_work", "poison_is_isolated", 5},
        {"claim", "worker.claim=never", "no_run_lost"},
        {"judge_poison", "worker.judge_poison=never", "poison_work_is_bounded"},
        {"poison_actions", "worker.poison_actions=add_ack_mark", "poison_is_isolated"},
        {"republisher", "republisher.republish=never", "no_run_lost"},
        {"republisher", "republisher.republish=by_age", "poison_work_is_bounded"},
        {"unique_idempotency_key", "database.unique_idempotency_key=absent",
         "one_run_per_intention"},
        {"unique_reply", "database.unique_reply=absent", "exactly_one_reply"}};

    // The story names a safeguard in the comment above its key.
    const std::string text = find_story_text("four-promises").value();
    const std::regex safeguard("// Safeguard[^\"]*\"(\\w+)\":");
    std::set<std::string> named;
    for (std::sregex_iterator each(text.begin(), text.end(), safeguard), end; each != end; ++each)
        named.insert((*each)[1]);

    std::set<std::string> removed;
    for (const auto& [key, setting, breaks, trials] : removals) {
        Scenario story = find_story("four-promises").value();
        apply_setting(story, setting);
        EXPECT_EQ(expected_of(story, breaks), Expected::holds);
        EXPECT_GT(violations_of(with_crashes(story, 1, trials), breaks), 0U) << setting;
        removed.insert(key);
    }
    EXPECT_EQ(removed, named);
}

}  // namespace four_promises_test
}  // namespace redeliver::explore
