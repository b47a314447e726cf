#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/model/kafka/replicated_partition.h"

namespace redeliver::model::kafka {
namespace isr_test {

using namespace std::chrono_literals;
using testing::ElementsAre;

TEST(KafkaHighWatermark, IsTheLeastEndInTheIsrAndBoundsConsumers) {
    ReplicatedPartition partition;
    partition.produce("abcde");
    partition.replicate({2, 3});
    partition.produce("f");
    partition.replicate({2});
    partition.produce("g");
    EXPECT_EQ(partition[1].log().high_watermark(), 5);
    EXPECT_EQ(partition.visible(), "abcde");
    EXPECT_EQ(partition[1].log().flushed_offset(), 0);
    EXPECT_EQ(partition[1].read(7, 10, Isolation::read_uncommitted).error, Error::none);
    EXPECT_EQ(partition[1].read(8, 10, Isolation::read_uncommitted).error,
              Error::offset_out_of_range);
    EXPECT_EQ(partition[2].read(0, 10, Isolation::read_uncommitted).error,
              Error::not_leader_or_follower);
}

TEST(KafkaHighWatermark, ReachesAFollowerOneFetchLater) {
    ReplicatedPartition partition{{}, {}, 2};
    partition.produce("a");
    partition.fetch(2);
    EXPECT_EQ(partition[1].log().high_watermark(), 0);
    partition.fetch(2);
    EXPECT_EQ(partition[1].log().high_watermark(), 1);
    EXPECT_EQ(partition[2].log().high_watermark(), 0);
    partition.fetch(2);
    EXPECT_EQ(partition[2].log().high_watermark(), 1);
}

TEST(KafkaHighWatermark, StandsStillBelowTheMinimumIsr) {
    ReplicatedPartition partition{{.min_insync_replicas = 2}};
    partition.kill(2);
    partition.kill(3);
    EXPECT_EQ(partition.produce("x").error, Error::not_enough_replicas);
    EXPECT_EQ(partition.produce("a", Acks::leader).error, Error::none);
    EXPECT_EQ(partition.visible(), "");
    partition.restart(2);
    partition.replicate({2});
    EXPECT_EQ(partition.visible(), "a");
}

TEST(KafkaHighWatermark, MovesAsSoonAsAFollowerIsFenced) {
    ReplicatedPartition partition;
    partition.replicate({2, 3});
    partition.produce("a");
    partition.replicate({2});
    EXPECT_EQ(partition.visible(), "");
    partition.kill(3);
    EXPECT_EQ(partition.visible(), "a");
}

TEST(KafkaAcksAll, WaitsForTheWholeIsrAndNotForTheMinimum) {
    ReplicatedPartition partition{{.min_insync_replicas = 2}};
    const Offset end = partition.produce("a").end_offset;
    partition.replicate({2});
    partition.pass(30s);
    partition.check_lag();
    EXPECT_EQ(partition[1].acknowledgement(end), std::nullopt);
    partition.pass(1ms);
    partition.check_lag();
    EXPECT_THAT(partition.state().isr, ElementsAre(1, 2));
    EXPECT_EQ(partition[1].acknowledgement(end), Error::none);
}

TEST(KafkaAcksAll, CanFailAfterTheAppendAndBeDeliveredAnyway) {
    ReplicatedPartition partition{{.min_insync_replicas = 3}};
    const Offset end = partition.produce("a").end_offset;
    partition.replicate({2, 3});
    partition.kill(3);
    EXPECT_EQ(partition[1].acknowledgement(end), Error::not_enough_replicas_after_append);
    EXPECT_EQ(partition.visible(), "a");
}

TEST(KafkaAcksAll, NeedsNoMoreReplicasThanThePartitionHas) {
    ReplicatedPartition partition{{.min_insync_replicas = 3}, {}, 1};
    EXPECT_EQ(partition[1].acknowledgement(partition.produce("a").end_offset), Error::none);
}

TEST(KafkaIsr, KeepsASilentFollowerThatHasEverything) {
    ReplicatedPartition partition;
    partition.produce("a");
    partition.replicate({2, 3});
    partition.pass(1h);
    partition.check_lag();
    EXPECT_THAT(partition.state().isr, ElementsAre(1, 2, 3));
}

TEST(KafkaIsr, KeepsAFollowerThatIsAlwaysOneFetchBehind) {
    ReplicatedPartition partition;
    for (int round = 0; round < 10; ++round) {
        partition.produce("a");
        partition.fetch(2);
        partition.pass(10s);
        partition.check_lag();
    }
    EXPECT_THAT(partition.state().isr, ElementsAre(1, 2));
}

TEST(KafkaIsr, TakesBackAFollowerAtTheHighWatermarkAndNotAtTheEnd) {
    ReplicatedPartition partition;
    partition.kill(3);
    partition.produce("a");
    partition.replicate({2});
    partition.restart(3);
    partition.fetch(3);
    EXPECT_EQ(partition[1].pending_isr_change(), nullptr);
    partition.produce("b");
    partition.fetch(3);
    partition.alter_partition();
    EXPECT_THAT(partition.state().isr, ElementsAre(1, 2, 3));
}

TEST(KafkaIsr, CountsAFollowerUntilTheControllerHasRemovedIt) {
    ReplicatedPartition partition{{}, {}, 2};
    partition.produce("a");
    partition.pass(31s);
    partition[1].check_lag(partition.controller.metadata(), partition.now);
    partition.produce("b");
    EXPECT_EQ(partition.visible(), "");
    partition.alter_partition();
    EXPECT_EQ(partition.visible(), "ab");
}

TEST(KafkaIsr, CountsAFollowerFromWhenItIsProposed) {
    ReplicatedPartition partition{{}, {}, 2};
    partition.kill(2);
    partition.restart(2);
    partition.fetch(2);
    partition.pass(31s);
    partition.produce("a");
    EXPECT_EQ(partition.visible(), "");
}

TEST(KafkaIsr, RefusesAFollowerThatHasRestartedSinceItsFetch) {
    ReplicatedPartition partition{{}, {}, 2};
    partition.isolate(2);
    partition.produce("a");
    partition.resume(2);
    partition.fetch(2);
    partition.fetch(2);
    partition.power_off(2);
    partition.restart(2);
    EXPECT_EQ(partition.alter_partition(), Error::ineligible_replica);
    EXPECT_THAT(partition.state().isr, ElementsAre(1));
    EXPECT_EQ(partition[1].pending_isr_change(), nullptr);
}

TEST(KafkaIsr, ADeposedLeaderAppendsButNeverAcknowledges) {
    ReplicatedPartition partition;
    partition.isolate(1);
    const AppendResult result =
        partition[1].append(batch_of_letters("a"), Acks::all, partition.now);
    partition.pass(30s);
    partition[1].check_lag(partition.controller.metadata(), partition.now);
    const IsrChange change = *partition[1].pending_isr_change();
    const IsrAnswer answer = partition.controller.alter_partition(1, 1, {}, change);
    EXPECT_EQ(answer.error, Error::fenced_leader_epoch);
    partition[1].isr_change_answered(change, answer, partition.now);
    EXPECT_EQ(partition[1].acknowledgement(result.end_offset), std::nullopt);
    partition.resume(1);
    EXPECT_EQ(partition[1].acknowledgement(result.end_offset), Error::not_leader_or_follower);
}

}  // namespace isr_test
}  // namespace redeliver::model::kafka
