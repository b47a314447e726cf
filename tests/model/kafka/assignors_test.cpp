#include "model/kafka/core/assignors.h"

#include <algorithm>
#include <cstddef>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

namespace redeliver::model::kafka {
namespace assignors_test {

std::vector<std::size_t> sizes(const Assignment& assignment) {
    std::vector<std::size_t> all;
    for (const auto& partitions : assignment) all.push_back(partitions.size());
    return all;
}

std::size_t total(const Assignment& assignment) {
    std::size_t sum = 0;
    for (const auto& partitions : assignment) sum += partitions.size();
    return sum;
}

void adopt(std::vector<Subscription>& members, const Assignment& assignment) {
    for (std::size_t member = 0; member < members.size(); ++member)
        members[member].owned = assignment[member];
}

TEST(RangeAssignor, GivesWhatIsLeftOfEveryTopicToTheSmallestId) {
    EXPECT_EQ(assign_range({{"b", {0, 1}, {}}, {"a", {1, 0}, {}}}, {3, 1}),
              (Assignment{{{0, 2}}, {{0, 0}, {0, 1}, {1, 0}}}));
}

TEST(Assignors, LeaveAMemberIdleIfThereAreTooFewPartitions) {
    const std::vector<Subscription> members = {{"a", {0}, {}}, {"b", {0}, {}}, {"c", {0}, {}}};
    for (const auto assign : {assign_range, assign_cooperative_sticky, assign_uniform})
        EXPECT_THAT(sizes(assign(members, {2})), testing::UnorderedElementsAre(1U, 1U, 0U));
}

TEST(Assignors, IgnoreTopicsAndPartitionsThatDoNotExist) {
    for (const auto assign : {assign_range, assign_cooperative_sticky, assign_uniform}) {
        EXPECT_EQ(assign({{"a", {0, 0, 7}, {{0, 5}, {0, -1}, {7, 0}}}}, {1}),
                  (Assignment{{{0, 0}}}));
        EXPECT_EQ(assign({}, {1}), Assignment{});
    }
}

TEST(CooperativeStickyAssignor, MovesAPartitionInTwoRebalances) {
    std::vector<Subscription> members = {{"a", {0}, {{0, 0}, {0, 1}, {0, 2}}}, {"b", {0}, {}}};
    const Assignment first = assign_cooperative_sticky(members, {3});
    EXPECT_EQ(first, (Assignment{{{0, 0}, {0, 1}}, {}}));

    adopt(members, first);
    EXPECT_EQ(assign_cooperative_sticky(members, {3}), (Assignment{{{0, 0}, {0, 1}}, {{0, 2}}}));
}

TEST(CooperativeStickyAssignor, TakesAPartitionFromBothMembersThatClaimIt) {
    EXPECT_EQ(assign_cooperative_sticky({{"a", {0}, {{0, 0}}}, {"b", {0}, {{0, 0}}}}, {1}),
              (Assignment{{}, {}}));
}

TEST(CooperativeStickyAssignor, SpreadsEachTopicOverTheMembers) {
    EXPECT_EQ(assign_cooperative_sticky({{"a", {0, 1}, {}}, {"b", {0, 1}, {}}}, {2, 2}),
              (Assignment{{{0, 0}, {1, 0}}, {{0, 1}, {1, 1}}}));
}

struct RandomGroup {
    std::vector<Subscription> members;
    std::vector<std::int32_t> partitions;
    std::size_t subscribed = 0;  ///< How many partitions have a subscriber.
};

RandomGroup random_group(bool has_equal_subscriptions) {
    const auto below = [](std::size_t limit) {
        return *rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, limit));
    };
    RandomGroup group;
    group.members.resize(1 + below(6));
    for (Subscription& member : group.members) member.member_id = std::to_string(below(1000));
    for (TopicId topic = 0; topic < 3; ++topic) {
        const auto count = static_cast<std::int32_t>(below(9));
        group.partitions.push_back(count);
        bool has_subscriber = false;
        for (Subscription& member : group.members) {
            if (!has_equal_subscriptions && below(2) == 0) continue;
            member.topics.push_back(topic);
            has_subscriber = true;
        }
        if (has_subscriber) group.subscribed += static_cast<std::size_t>(count);
        for (std::int32_t partition = 0; partition < count; ++partition)
            if (const std::size_t owner = below(7); owner < group.members.size())
                group.members[owner].owned.push_back({topic, partition});
    }
    return group;
}

/// Each subscribed partition is with one subscriber, and none could move to a member with two less.
void assert_complete_and_balanced(const RandomGroup& group, const Assignment& assignment) {
    std::set<TopicPartition> seen;
    for (std::size_t member = 0; member < assignment.size(); ++member) {
        RC_ASSERT(std::ranges::is_sorted(assignment[member]));
        for (const TopicPartition partition : assignment[member]) {
            RC_ASSERT(seen.insert(partition).second);
            RC_ASSERT(std::ranges::count(group.members[member].topics, partition.topic) == 1);
            for (std::size_t other = 0; other < assignment.size(); ++other)
                if (std::ranges::count(group.members[other].topics, partition.topic) == 1)
                    RC_ASSERT(assignment[member].size() <= assignment[other].size() + 1);
        }
    }
    RC_ASSERT(seen.size() == group.subscribed);
}

RC_GTEST_PROP(UniformAssignor, IsCompleteAndBalancedAndThenMovesNothing, (bool is_equal)) {
    RandomGroup group = random_group(is_equal);
    const Assignment assignment = assign_uniform(group.members, group.partitions);
    assert_complete_and_balanced(group, assignment);
    adopt(group.members, assignment);
    RC_ASSERT(assign_uniform(group.members, group.partitions) == assignment);
}

RC_GTEST_PROP(CooperativeStickyAssignor, SettlesWithoutEverSharingAPartition, (bool is_equal)) {
    RandomGroup group = random_group(is_equal);
    // Different subscriptions can take more than two rebalances.
    for (int rebalances_left = is_equal ? 2 : 10; rebalances_left > 0; --rebalances_left) {
        const Assignment assignment = assign_cooperative_sticky(group.members, group.partitions);
        for (std::size_t member = 0; member < assignment.size(); ++member)
            for (const TopicPartition partition : group.members[member].owned)
                for (std::size_t other = 0; other < assignment.size(); ++other)
                    RC_ASSERT(other == member ||
                              std::ranges::count(assignment[other], partition) == 0);
        if (total(assignment) == group.subscribed)
            return assert_complete_and_balanced(group, assignment);
        adopt(group.members, assignment);
    }
    RC_FAIL("some partitions are still unassigned");
}

TEST(CooperativeStickyAssignor, TakesOnlyTheShareOfANewMember) {
    std::vector<Subscription> members;
    for (char id = 'a'; id < 'l'; ++id) members.push_back({{id}, {0}, {}});
    adopt(members, assign_cooperative_sticky(members, {12}));
    members.push_back({"l", {0}, {}});
    EXPECT_EQ(total(assign_cooperative_sticky(members, {12})), 11U);
}

}  // namespace assignors_test
}  // namespace redeliver::model::kafka
