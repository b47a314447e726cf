#include <gtest/gtest.h>

#include "tests/model/kafka/groups.h"

namespace redeliver::model::kafka {
namespace kip848_test {

using namespace std::chrono_literals;
using Partitions = std::vector<TopicPartition>;

/// Topic 0 has two partitions, and member `a` owns both in epoch 2.
struct ConsumerProtocol : testing::Test, Groups {
    ConsumerProtocol() {
        coordinator.set_partitions(0, 2);
        enter("a");
        sleep(1s);
    }

    ConsumerHeartbeatAnswer enter(const std::string& id,
                                  const std::optional<std::string>& assignor = {}) {
        return coordinator.heartbeat({.member = {"g", id, ConsumerHeartbeat::joins},
                                      .rebalance_timeout = 20s,
                                      .topics = std::vector<TopicId>{0},
                                      .assignor = assignor,
                                      .owned = Partitions{}},
                                     now);
    }
    ConsumerHeartbeatAnswer beat(const std::string& id, Epoch epoch,
                                 const std::optional<Partitions>& owned = {}) {
        return coordinator.heartbeat({.member = {"g", id, epoch}, .owned = owned}, now);
    }

    const Partitions first = {{0, 0}};
    const Partitions second = {{0, 1}};
    const Partitions both = {{0, 0}, {0, 1}};
};

TEST_F(ConsumerProtocol, HandsOverAPartitionOnlyAfterItsOwnerHasRevokedIt) {
    EXPECT_EQ(enter("b").assignment, Partitions{});
    const ConsumerHeartbeatAnswer revoke = beat("a", 2);
    EXPECT_EQ(revoke.assignment, first);
    EXPECT_EQ(revoke.member_epoch, 2);
    EXPECT_EQ(beat("a", 2, both).member_epoch, 2);
    EXPECT_FALSE(beat("b", 3).assignment);
    EXPECT_EQ(commit({"g", "a", 2}, 7, second[0]), Error::none);

    EXPECT_EQ(beat("a", 2, first).member_epoch, 3);
    EXPECT_EQ(beat("b", 3).assignment, second);
    EXPECT_EQ(group().state, "Stable");
}

TEST_F(ConsumerProtocol, AcceptsAnOldEpochOnlyForPartitionsThatTheMemberHasKept) {
    enter("b");
    beat("a", 2, first);
    EXPECT_EQ(commit({"g", "a", 2}, 7, first[0]), Error::none);
    EXPECT_EQ(commit({"g", "a", 2}, 7, second[0]), Error::stale_member_epoch);
    EXPECT_EQ(beat("a", 2, first).member_epoch, 3);
    EXPECT_EQ(beat("a", 2, both).error, Error::fenced_member_epoch);
}

TEST_F(ConsumerProtocol, DropsAMemberThatDoesNotRevokeInTime) {
    enter("b");
    beat("a", 2);
    sleep(20s - 1us);
    EXPECT_EQ(beat("a", 2).error, Error::none);
    sleep(1us);
    EXPECT_EQ(commit({"g", "a", 2}, 7), Error::unknown_member_id);
    EXPECT_EQ(beat("b", 3).assignment, both);
}

TEST_F(ConsumerProtocol, EndsASessionAfter45Seconds) {
    sleep(44s - 1us);
    EXPECT_EQ(group().members.size(), 1U);
    sleep(1us);
    EXPECT_EQ(beat("a", 2).error, Error::unknown_member_id);
}

TEST_F(ConsumerProtocol, AssignsAnAddedPartitionWithoutAnOffset) {
    coordinator.set_partitions(0, 3);
    EXPECT_EQ(beat("a", 2).assignment, (Partitions{{0, 0}, {0, 1}, {0, 2}}));
    EXPECT_EQ(committed({0, 2}), no_offset);
}

TEST_F(ConsumerProtocol, UsesTheAssignorThatMostMembersName) {
    // With three members, ranges give `b` the second partition, and `uniform` leaves it with `c`.
    enter("c", "uniform");
    beat("a", 2, first);
    EXPECT_EQ(beat("c", 3).assignment, second);
    sleep(1s);
    enter("b", "range");
    EXPECT_FALSE(beat("c", 3).assignment);
    sleep(1s);
    enter("d", "range");
    EXPECT_EQ(beat("c", 4).assignment, Partitions{});
}

TEST_F(ConsumerProtocol, AdmitsClassicMembersOnlyOnceTheGroupIsEmptyAndKeepsTheOffsets) {
    commit({"g", "a", 2}, 7);
    EXPECT_EQ(answer<JoinAnswer>(join()).value().error, Error::inconsistent_group_protocol);
    beat("a", ConsumerHeartbeat::leaves);
    form(1);
    EXPECT_EQ(enter("a").error, Error::group_id_not_found);
    EXPECT_EQ(committed(), 7);
}

TEST_F(ConsumerProtocol, ExpiresOnlyTheOffsetsOfTopicsWithoutASubscriber) {
    coordinator =
        GroupCoordinator{{.offsets_retention = 10s, .offsets_retention_check_interval = 1s}};
    enter("a");
    commit({"g", "a", 2}, 7, {0, 0});
    commit({"g", "a", 2}, 8, {1, 0});
    sleep(10s);
    EXPECT_EQ(coordinator.all_committed("g"), (std::vector<PartitionOffset>{{{0, 0}, 7}}));
}

}  // namespace kip848_test
}  // namespace redeliver::model::kafka
