#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/model/kafka/replicated_partition.h"

namespace redeliver::model::kafka {
namespace log_test {

using namespace std::chrono_literals;

constexpr ClusterConfig before_epochs{.truncation = Truncation::high_watermark};

TEST(KafkaDisk, ACrashKeepsWhatAPowerLossDrops) {
    ReplicatedPartition partition{{.flush_messages = 3}, {}, 1};
    for (const char* letters : {"ab", "c", "de"}) partition.produce(letters);
    partition[1].crash();
    EXPECT_EQ(partition.stored_on(1), "abcde");
    partition[1].lose_power();
    EXPECT_EQ(partition.stored_on(1), "abc");
    const std::vector<RemovedBatch> removed = partition[1].take_removed();
    ASSERT_EQ(removed.size(), 1);
    EXPECT_EQ(removed[0].cause, RemovedBatch::Cause::power_loss);
    EXPECT_TRUE(partition[1].take_removed().empty());
}

TEST(KafkaDisk, ACrashSetsTheHighWatermarkBackToItsCheckpoint) {
    ReplicatedPartition partition{{}, {}, 1};
    partition.produce("a");
    partition[1].checkpoint();
    partition.produce("b");
    partition[1].crash();
    EXPECT_EQ(partition[1].log().high_watermark(), 1);
    EXPECT_FALSE(partition[1].is_leader());
}

TEST(KafkaRead, ReturnsWholeBatchesUntilItHasEnoughRecords) {
    ReplicatedPartition partition{{}, {}, 1};
    for (const char* letters : {"abc", "de", "f"}) partition.produce(letters);
    EXPECT_EQ(letters_in(partition[1].read(1, 2, Isolation::read_uncommitted).batches), "abc");
    EXPECT_EQ(letters_in(partition[1].read(1, 3, Isolation::read_uncommitted).batches), "abcde");
}

/// A follower changes its leader while its high watermark is one fetch behind, and then leads.
std::string after_two_quick_elections(const ClusterConfig& cluster) {
    ReplicatedPartition partition{{}, cluster};
    const Offset end = partition.produce("a").end_offset;
    for (const BrokerId id : {2, 3, 2, 3}) partition.fetch(id);
    EXPECT_EQ(partition[1].acknowledgement(end), Error::none);
    partition.kill(1);
    partition.kill(2);
    return partition.visible();
}

TEST(KafkaTruncation, ByHighWatermarkLosesAnAcknowledgedRecord) {
    EXPECT_EQ(after_two_quick_elections(before_epochs), "");
    EXPECT_EQ(after_two_quick_elections({}), "a");
}

/// Broker 2 loses `b` with its power, leads, and writes other records. Broker 1 then follows it.
std::string old_leader_after_a_power_loss(const ClusterConfig& cluster) {
    ReplicatedPartition partition{{.allows_unclean_election = true}, cluster, 2};
    partition.produce("a");
    partition.replicate({2});
    partition[2].flush();
    partition.produce("b");
    partition.replicate({2});
    partition[1].checkpoint();
    partition.power_off(2);
    partition.kill(1);
    partition.restart(2);
    partition.produce("xy");
    partition.restart(1);
    partition.replicate({1});
    return partition.stored_on(1);
}

TEST(KafkaTruncation, ByHighWatermarkLetsLogsDiverge) {
    EXPECT_EQ(old_leader_after_a_power_loss(before_epochs), "aby");
    EXPECT_EQ(old_leader_after_a_power_loss({}), "axy");
}

TEST(KafkaTruncation, FindsTheCommonEpochAfterTwoUncleanElections) {
    ReplicatedPartition partition{{.allows_unclean_election = true}, {}, 2};
    partition.produce("a");
    partition.replicate({2});
    partition.produce("bcd");
    partition.kill(1);
    partition.produce("x");
    partition.kill(2);
    partition.restart(1);
    partition.restart(2);
    // The leader never saw the follower's epoch, and answers with the end of the one before.
    const FetchResult answer = partition.fetch(2);
    ASSERT_TRUE(answer.divergence);
    EXPECT_EQ(answer.divergence->epoch, 0);
    EXPECT_EQ(answer.divergence->end_offset, 4);
    EXPECT_EQ(partition.stored_on(2), "a");
    partition.replicate({2});
    EXPECT_EQ(partition.stored_on(2), "abcd");
}

TEST(KafkaFollower, IgnoresAnAnswerThatIsLateOrRepeated) {
    ReplicatedPartition partition;
    partition.produce("a");
    const FollowerFetch fetch = partition[2].next_fetch(2);
    const FetchResult answer = partition[1].read(fetch);
    partition[2].fetched(fetch, answer);
    partition[2].fetched(fetch, answer);
    EXPECT_EQ(partition.stored_on(2), "a");

    const FollowerFetch from_old_leader = partition[3].next_fetch(3);
    partition.kill(1);
    partition[3].fetched(from_old_leader, answer);
    EXPECT_EQ(partition.stored_on(3), "");
}

TEST(KafkaRetention, DeletesOnlyOldBatchesBelowTheHighWatermark) {
    ReplicatedPartition partition{{.retention = 1h}};
    partition.produce("a");
    partition.replicate({2, 3});
    partition.produce("b");
    partition[1].apply_retention(partition.now + 1h);
    EXPECT_EQ(partition.stored_on(1), "ab");
    partition[1].apply_retention(partition.now + 1h + 1ms);
    EXPECT_EQ(partition.stored_on(1), "b");
    const FetchResult result = partition[1].read(0, 10, Isolation::read_uncommitted);
    EXPECT_EQ(result.error, Error::offset_out_of_range);
    EXPECT_EQ(result.start_offset, 1);
}

TEST(KafkaRetention, AFollowerBehindTheStartOfTheLogStartsAgain) {
    ReplicatedPartition partition{{.retention = 1h}, {}, 2};
    partition.produce("a");
    partition.replicate({2});
    partition.kill(2);
    partition.produce("b");
    partition.pass(2h);
    partition.produce("c");
    partition[1].apply_retention(partition.now);
    partition.restart(2);
    partition.replicate({2});
    EXPECT_EQ(partition.stored_on(2), "c");
    EXPECT_EQ(partition[2].log().start_offset(), 2);
    EXPECT_THAT(partition.state().isr, testing::ElementsAre(1, 2));
}

}  // namespace log_test
}  // namespace redeliver::model::kafka
