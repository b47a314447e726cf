#include <gtest/gtest.h>

#include "tests/model/kafka/groups.h"

namespace redeliver::model::kafka {
namespace classic_group_test {

using namespace std::chrono_literals;

/// Sends heartbeats every 3 s, and returns the last answer.
Error keep_alive(Groups& groups, const std::vector<GroupMember>& members, Duration time) {
    Error last = Error::none;
    for (; time > 0s; time -= 3s) {
        groups.sleep(3s);
        for (const GroupMember& member : members)
            last = groups.coordinator.heartbeat(member, groups.now);
    }
    return last;
}

TEST(ClassicGroup, WaitsAgainIfAMemberArrivesDuringTheInitialDelay) {
    Groups groups;
    const RequestId first = groups.join();
    groups.sleep(2s);
    const RequestId second = groups.join();
    groups.sleep(4s - 1us);
    EXPECT_FALSE(groups.answer<JoinAnswer>(first));

    groups.sleep(1us);
    const JoinAnswer leader = groups.answer<JoinAnswer>(first).value();
    EXPECT_EQ(leader.member_id, "c-1");
    EXPECT_EQ(leader.leader, "c-1");
    EXPECT_EQ(leader.generation, 1);
    EXPECT_EQ(leader.members.size(), 2U);
    EXPECT_TRUE(groups.answer<JoinAnswer>(second).value().members.empty());
}

TEST(ClassicGroup, HoldsASyncUntilTheLeaderHasAssigned) {
    Groups groups;
    groups.join();
    groups.join();
    groups.sleep(6s);
    const RequestId follower = groups.sync({{"g", "c-2", 1}});
    EXPECT_FALSE(groups.answer<SyncAnswer>(follower));
    EXPECT_EQ(groups.commit({"g", "c-2", 1}, 5), Error::rebalance_in_progress);

    groups.sync({{"g", "c-1", 1}, {{"c-2", "partition 0"}}});
    EXPECT_EQ(groups.answer<SyncAnswer>(follower).value().assignment, "partition 0");
}

TEST(ClassicGroup, RefusesTheCommitOfAMemberThatPausedPastItsSession) {
    Groups groups;
    const auto members = groups.form(2);
    EXPECT_EQ(keep_alive(groups, {members[1]}, 42s), Error::none);
    EXPECT_EQ(keep_alive(groups, {members[1]}, 3s), Error::rebalance_in_progress);

    EXPECT_EQ(groups.commit(members[0], 100), Error::unknown_member_id);
    EXPECT_EQ(groups.committed(), no_offset);
}

TEST(ClassicGroup, DropsAMemberThatSendsHeartbeatsButDoesNotJoinInTime) {
    Groups groups;
    const auto members = groups.form(2);
    const RequestId waiting = groups.join(Groups::join_request(members[0].member_id));
    EXPECT_EQ(keep_alive(groups, {members[1]}, 297s), Error::rebalance_in_progress);
    EXPECT_FALSE(groups.answer<JoinAnswer>(waiting));

    EXPECT_EQ(keep_alive(groups, {members[1]}, 3s), Error::unknown_member_id);
    EXPECT_EQ(groups.answer<JoinAnswer>(waiting).value().members.size(), 1U);
}

TEST(ClassicGroup, DropsALeaderThatSendsHeartbeatsButNeverSyncs) {
    Groups groups;
    groups.join();
    groups.sleep(3s);
    EXPECT_EQ(keep_alive(groups, {{"g", "c-1", 1}}, 297s), Error::none);
    EXPECT_EQ(keep_alive(groups, {{"g", "c-1", 1}}, 3s), Error::unknown_member_id);
}

TEST(ClassicGroup, AcceptsCommitsOfAGenerationUntilTheNextOneBegins) {
    Groups groups;
    const GroupMember member = groups.form(1)[0];
    groups.join();
    EXPECT_EQ(groups.commit(member, 10), Error::none);

    groups.join(Groups::join_request(member.member_id));
    EXPECT_EQ(groups.commit(member, 20), Error::illegal_generation);
    EXPECT_EQ(groups.committed(), 10);
}

TEST(ClassicGroup, AcceptsACommitForAPartitionOfAnotherMemberAndOneThatGoesBack) {
    Groups groups;
    const auto members = groups.form(2);
    EXPECT_EQ(groups.commit(members[0], 20), Error::none);
    EXPECT_EQ(groups.commit(members[1], 10), Error::none);
    EXPECT_EQ(groups.committed(), 10);
}

TEST(ClassicGroup, LetsAStaticMemberRestartWithoutARebalanceAndFencesItsOldId) {
    Groups groups;
    JoinGroup request = Groups::join_request();
    request.instance_id = "pod-0";
    groups.join(request);
    groups.sleep(3s);
    const GroupMember old{"g", "c-1", 1, "pod-0"};
    groups.sync({old, {{"c-1", "all"}}});

    EXPECT_EQ(groups.answer<JoinAnswer>(groups.join(request)).value().generation, 1);
    const RequestId sync = groups.sync({{"g", "c-2", 1, "pod-0"}});
    EXPECT_EQ(groups.answer<SyncAnswer>(sync).value().assignment, "all");
    EXPECT_EQ(groups.commit(old, 5), Error::fenced_instance_id);
}

TEST(ClassicGroup, ForgetsARebalanceAndRestartsSessionsAtAFailOver) {
    Groups groups;
    const GroupMember member = groups.form(1)[0];
    groups.sleep(40s);
    const RequestId lost = groups.join();
    groups.coordinator.fail_over(groups.now);
    groups.sleep(44s);

    EXPECT_EQ(groups.coordinator.heartbeat(member, groups.now), Error::none);
    EXPECT_FALSE(groups.answer<JoinAnswer>(lost));
}

TEST(ClassicGroup, RefusesAJoinWithoutAGroupOrWithASessionTimeoutOutOfBounds) {
    Groups groups;
    const auto error_of = [&](const std::string& group, Duration session_timeout) {
        JoinGroup request = Groups::join_request();
        request.group = group;
        request.session_timeout = session_timeout;
        return groups.answer<JoinAnswer>(groups.join(request)).value_or(JoinAnswer{}).error;
    };
    EXPECT_EQ(error_of("", 6s), Error::invalid_group_id);
    EXPECT_EQ(error_of("g", 6s - 1ms), Error::invalid_session_timeout);
    EXPECT_EQ(error_of("g", 6s), Error::none);
    EXPECT_EQ(error_of("g", 30min), Error::none);
    EXPECT_EQ(error_of("g", 30min + 1ms), Error::invalid_session_timeout);
}

}  // namespace classic_group_test
}  // namespace redeliver::model::kafka
