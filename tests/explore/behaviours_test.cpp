#include "explore/search/behaviours.h"

#include <gtest/gtest.h>

#include <array>

#include "explore/search/journal.h"

namespace redeliver::explore {
namespace {

TEST(Behaviours, AreCountedExactlyUpToTheLimit) {
    Behaviours behaviours(100);
    for (std::uint64_t trial = 1; trial <= 300; ++trial) behaviours.add(trial % 100, trial);
    EXPECT_EQ(behaviours.count(), 100u);
    EXPECT_EQ(behaviours.weight(), 1u);
    EXPECT_EQ(behaviours.first_trials().at(7), 7u);
}

TEST(Behaviours, BeyondTheLimitShardsGiveTheSameEstimateAsOneLoop) {
    constexpr std::size_t limit = 1000;
    Behaviours alone(limit);
    std::array shards{Behaviours(limit), Behaviours(limit), Behaviours(limit)};
    for (std::uint64_t trial = 1; trial <= 60'000; ++trial) {
        alone.add(trial % 50'000, trial);
        shards.at(trial < 500 ? 0 : 1 + trial % 2).add(trial % 50'000, trial);
    }
    Behaviours merged(limit);
    for (Behaviours& shard : shards) {
        JournalEntry written;
        written.sum(shard);
        JournalEntry(written.numbers()).sum(merged);
    }
    EXPECT_LE(alone.first_trials().size(), limit);
    EXPECT_NEAR(static_cast<double>(alone.count()), 50'000, 7'000);
    EXPECT_EQ(merged.weight(), alone.weight());
    EXPECT_EQ(merged.first_trials(), alone.first_trials());
}

}  // namespace
}  // namespace redeliver::explore
