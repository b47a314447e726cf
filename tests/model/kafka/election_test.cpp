#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/model/kafka/replicated_partition.h"

namespace redeliver::model::kafka {
namespace election_test {

using namespace std::chrono_literals;
using testing::ElementsAre;

TEST(KafkaController, FencesABrokerJustAfterItsSessionTimeout) {
    Controller controller{{}, 2, {}};
    controller.create_topic("orders", {}, {{1, 2}});
    controller.heartbeat(2, 2, sim::at(5s));
    EXPECT_EQ(controller.next_deadline(), sim::at(9s + 1us));
    controller.expire(sim::at(9s));
    EXPECT_EQ(controller.metadata().partition({}).leader, 1);
    EXPECT_EQ(controller.register_broker(1, 77, sim::at(9s)).error,
              Error::duplicate_broker_registration);
    controller.expire(sim::at(9s + 1us));
    EXPECT_EQ(controller.metadata().partition({}).leader, 2);
    controller.fail_over(sim::at(13s));
    EXPECT_EQ(controller.next_deadline(), sim::at(22s + 1us));
}

TEST(KafkaController, RefusesAnIsrChangeThatMakesNoSense) {
    Controller controller{{}, 3, {}};
    controller.create_topic("orders", {}, {{1, 2}});
    const auto ask = [&](BrokerId leader, TopicPartition partition,
                         std::vector<IsrChange::Member> isr) {
        return controller.alter_partition(leader, leader, partition, {0, 0, std::move(isr)}).error;
    };
    EXPECT_EQ(ask(4, {}, {{1, 1}}), Error::stale_broker_epoch);
    EXPECT_EQ(ask(1, {0, 1}, {{1, 1}}), Error::unknown_topic_or_partition);
    EXPECT_EQ(ask(2, {}, {{2, 2}}), Error::invalid_request);
    EXPECT_EQ(ask(1, {}, {{2, 2}}), Error::invalid_request);
    EXPECT_EQ(ask(1, {}, {{1, 1}, {3, 3}}), Error::invalid_request);
    EXPECT_EQ(ask(1, {}, {{1, 1}}), Error::none);
    EXPECT_EQ(ask(1, {}, {{1, 1}}), Error::invalid_update_version);
}

TEST(KafkaController, LeavesFencedBrokersOutOfANewPartition) {
    ReplicatedPartition partition;
    partition.kill(2);
    partition.controller.add_partitions(0, {{2, 3}, {2}});
    const Metadata& metadata = partition.controller.metadata();
    EXPECT_THAT(metadata.partition({0, 1}).isr, ElementsAre(3));
    EXPECT_EQ(metadata.partition({0, 2}).leader, no_broker);
    partition.restart(2);
    EXPECT_EQ(metadata.partition({0, 2}).leader, 2);
}

TEST(KafkaElection, SurvivesTwoFailuresOfThreeWithoutAMajority) {
    ReplicatedPartition partition;
    partition.produce("a");
    partition.replicate({2, 3});
    partition.power_off(1);
    partition.power_off(2);
    EXPECT_EQ(partition[3].acknowledgement(partition.produce("b").end_offset), Error::none);
    EXPECT_EQ(partition.visible(), "ab");
}

TEST(KafkaElection, LosesWhatOnlyTheLeaderHadEvenIfItWasFlushed) {
    ReplicatedPartition partition{{.flush_messages = 1}};
    partition.produce("a", Acks::leader);
    partition.kill(1);
    partition.restart(1);
    partition.replicate({1});
    EXPECT_EQ(partition.stored_on(1), "");
    const std::vector<RemovedBatch> removed = partition[1].take_removed();
    ASSERT_EQ(removed.size(), 1);
    EXPECT_EQ(removed[0].cause, RemovedBatch::Cause::truncation);
}

/// Broker 3 misses the second record, and is the first to come back after all have died.
void return_with_half_the_log(ReplicatedPartition& partition) {
    partition.produce("a");
    partition.replicate({2, 3});
    partition.kill(3);
    partition.produce("b");
    partition.replicate({2});
    EXPECT_EQ(partition.visible(), "ab");
    partition.kill(2);
    partition.kill(1);
    partition.restart(3);
}

TEST(KafkaElection, AnUncleanOneLosesRecordsThatConsumersHaveRead) {
    ReplicatedPartition partition{{.min_insync_replicas = 2, .allows_unclean_election = true}};
    return_with_half_the_log(partition);
    EXPECT_EQ(partition.state().leader, 3);
    partition.restart(1);
    partition.replicate({1});
    EXPECT_EQ(partition.stored_on(1), "a");
}

TEST(KafkaElection, WithoutAnUncleanOneThePartitionWaits) {
    ReplicatedPartition partition{{.min_insync_replicas = 2}};
    return_with_half_the_log(partition);
    EXPECT_EQ(partition.state().leader, no_broker);
    partition.restart(2);
    EXPECT_EQ(partition.state().leader, no_broker);
    partition.restart(1);
    partition.replicate({2, 3});
    EXPECT_EQ(partition.visible(), "ab");
}

std::string after_the_last_replica_loses_power(const ClusterConfig& cluster) {
    ReplicatedPartition partition{{.min_insync_replicas = 2}, cluster};
    partition.isolate(3);
    partition.produce("a");
    partition.replicate({2});
    partition.isolate(2);
    partition.power_off(1);
    partition.restart(1);
    partition.resume(2);
    partition.replicate({partition.state().leader == 1 ? 2 : 1});
    return partition.visible();
}

TEST(KafkaElection, EligibleLeaderReplicasOutliveTheLastReplicaStanding) {
    EXPECT_EQ(after_the_last_replica_loses_power({.has_eligible_leader_replicas = false}), "");
    EXPECT_EQ(after_the_last_replica_loses_power({}), "a");
}

TEST(KafkaElection, TwoPowerLossesLoseRecordsIfTheIsrHadTwoMembers) {
    ReplicatedPartition partition{{.min_insync_replicas = 2}};
    partition.isolate(3);
    const Offset end = partition.produce("a").end_offset;
    partition.replicate({2});
    EXPECT_EQ(partition[1].acknowledgement(end), Error::none);
    for (const BrokerId id : {2, 1}) partition.power_off(id);
    for (const BrokerId id : {2, 1}) partition.restart(id);
    EXPECT_EQ(partition.leader().log().end_offset(), 0);
}

TEST(KafkaElection, AcksAllWithAMinimumOfOneCanMeanTheLeaderAlone) {
    ReplicatedPartition partition;
    partition.isolate(2);
    partition.isolate(3);
    EXPECT_EQ(partition[1].acknowledgement(partition.produce("a").end_offset), Error::none);
    partition.power_off(1);
    partition.restart(1);
    EXPECT_EQ(partition.visible(), "");
}

}  // namespace election_test
}  // namespace redeliver::model::kafka
