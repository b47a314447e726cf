#include <gtest/gtest.h>

#include "tests/model/kafka/groups.h"

namespace redeliver::model::kafka {
namespace group_offsets_test {

using namespace std::chrono_literals;

constexpr ProducerEpoch producer{1, 0};
constexpr auto stable = GroupCoordinator::Stability::stable;
constexpr Duration week = 7 * 24h;

Error commit_in_transaction(Groups& groups, const GroupMember& member, Offset offset) {
    return groups.coordinator.commit(member, {{{}, offset}}, producer, groups.now);
}

TEST(GroupOffsets, ExpireAWeekAfterTheGroupBecameEmpty) {
    Groups groups;
    const GroupMember member = groups.form(1)[0];
    groups.commit(member, 7);
    while (groups.now < Instant{20min}) {
        groups.sleep(3s);
        groups.coordinator.heartbeat(member, groups.now);
    }
    groups.coordinator.leave(member, groups.now);
    groups.sleep(week - 1us);
    EXPECT_EQ(groups.committed(), 7);

    groups.sleep(1us);
    EXPECT_EQ(groups.committed(), no_offset);
    EXPECT_EQ(groups.coordinator.next_deadline(), std::nullopt);
}

TEST(GroupOffsets, ExpireByTheTimeOfTheCommitIfTheGroupNeverHadMembers) {
    Groups groups;
    groups.commit({"g"}, 7, {0, 0});
    groups.sleep(1us);
    groups.commit({"g"}, 8, {0, 1});
    groups.sleep(week);
    EXPECT_EQ(groups.committed({0, 0}), no_offset);
    EXPECT_EQ(groups.committed({0, 1}), 8);
    groups.sleep(10min);
    EXPECT_EQ(groups.committed({0, 1}), no_offset);
}

TEST(GroupOffsets, CanBeResetOnlyWhileTheGroupIsEmpty) {
    Groups groups;
    const GroupMember member = groups.form(1)[0];
    EXPECT_EQ(groups.commit({"g"}, 0), Error::unknown_member_id);
    groups.coordinator.leave(member, groups.now);
    EXPECT_EQ(groups.commit({"g"}, 0), Error::none);
}

TEST(GroupOffsets, OfATransactionCountOnlyOnceItCommits) {
    Groups groups;
    groups.commit({"g"}, 5);
    commit_in_transaction(groups, {"g"}, 6);
    EXPECT_EQ(groups.committed(), 5);
    EXPECT_EQ(groups.coordinator.committed("g", {}, stable).error, Error::unstable_offset_commit);
    groups.coordinator.complete_transaction(producer.id, TransactionResult::abort);
    EXPECT_EQ(groups.coordinator.committed("g", {}, stable).offset, 5);

    commit_in_transaction(groups, {"g"}, 7);
    commit_in_transaction(groups, {"other"}, 8);
    groups.coordinator.fail_over(groups.now);
    groups.coordinator.complete_transaction(producer.id, TransactionResult::commit);
    EXPECT_EQ(groups.committed(), 7);
    EXPECT_EQ(groups.coordinator.committed("other", {}).offset, 8);
}

TEST(GroupOffsets, OfATransactionLoseAgainstACommitThatWasWrittenLater) {
    Groups groups;
    commit_in_transaction(groups, {"g"}, 9);
    groups.commit({"g"}, 5);
    groups.coordinator.complete_transaction(producer.id, TransactionResult::commit);
    EXPECT_EQ(groups.committed(), 5);
}

TEST(GroupOffsets, OfAZombiesTransactionAreRefusedOnlyIfItNamesItsMember) {
    Groups groups;
    const auto members = groups.form(2);
    EXPECT_TRUE(groups.coordinator.expel("g", members[0].member_id, groups.now));
    EXPECT_EQ(commit_in_transaction(groups, members[0], 7), Error::unknown_member_id);
    EXPECT_EQ(commit_in_transaction(groups, {"g"}, 7), Error::none);
}

}  // namespace group_offsets_test
}  // namespace redeliver::model::kafka
