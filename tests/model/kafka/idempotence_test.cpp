#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <limits>

#include "tests/model/kafka/replicated_partition.h"

namespace redeliver::model::kafka {
namespace idempotence_test {

using namespace std::chrono_literals;

AppendResult send(ReplicatedPartition& partition, std::int32_t sequence, std::int16_t epoch = 0) {
    return partition.leader().append({.producer = {7, epoch}, .base_sequence = sequence}, Acks::all,
                                     partition.now);
}

TEST(KafkaIdempotence, RecognisesTheLastFiveBatches) {
    ReplicatedPartition partition;
    for (std::int32_t sequence = 0; sequence < 6; ++sequence) send(partition, sequence);
    const AppendResult again = send(partition, 1);
    EXPECT_TRUE(again.is_duplicate);
    EXPECT_EQ(again.base_offset, 1);
    EXPECT_EQ(send(partition, 0).error, Error::out_of_order_sequence_number);
    EXPECT_EQ(partition[1].log().end_offset(), 6);
}

TEST(KafkaIdempotence, RefusesABatchThatOvertakesAnother) {
    ReplicatedPartition partition;
    send(partition, 0);
    EXPECT_EQ(send(partition, 2).error, Error::out_of_order_sequence_number);
    EXPECT_EQ(send(partition, 1).base_offset, 1);
    EXPECT_EQ(send(partition, 2).base_offset, 2);
}

TEST(KafkaIdempotence, AcceptsAnySequenceFromAnUnknownProducerAndWrapsAround) {
    ReplicatedPartition partition;
    EXPECT_EQ(send(partition, std::numeric_limits<std::int32_t>::max()).error, Error::none);
    EXPECT_EQ(send(partition, 0).base_offset, 1);
}

TEST(KafkaIdempotence, ANewEpochStartsAtZeroAndFencesTheOldOne) {
    ReplicatedPartition partition;
    send(partition, 0);
    EXPECT_EQ(send(partition, 1, 1).error, Error::out_of_order_sequence_number);
    EXPECT_EQ(send(partition, 0, 1).base_offset, 1);
    EXPECT_EQ(send(partition, 1).error, Error::invalid_producer_epoch);
}

TEST(KafkaIdempotence, ANewLeaderKnowsWhatItHasCopiedAndNotWhatItHasTruncated) {
    ReplicatedPartition partition{{}, {}, 2};
    send(partition, 0);
    partition.replicate({2});
    send(partition, 1);
    partition.isolate(1);
    EXPECT_TRUE(send(partition, 0).is_duplicate);
    partition.produce("x");
    partition.resume(1);
    partition.replicate({1});
    partition.kill(2);
    EXPECT_TRUE(send(partition, 0).is_duplicate);
    EXPECT_EQ(send(partition, 1).base_offset, 2);
}

TEST(KafkaIdempotence, ARestartedBrokerRecognisesOnlyTheLastBatch) {
    ReplicatedPartition partition{{}, {}, 1};
    send(partition, 0);
    send(partition, 1);
    partition.kill(1);
    partition.restart(1);
    EXPECT_TRUE(send(partition, 1).is_duplicate);
    EXPECT_EQ(send(partition, 0).error, Error::out_of_order_sequence_number);
}

TEST(KafkaIdempotence, AProducerOutlivesTheRetentionOfItsRecords) {
    ReplicatedPartition partition{{.retention = 1h}, {}, 1};
    send(partition, 0);
    partition[1].apply_retention(partition.now + 2h);
    EXPECT_TRUE(partition[1].log().batches().empty());
    EXPECT_TRUE(send(partition, 0).is_duplicate);
}

}  // namespace idempotence_test
}  // namespace redeliver::model::kafka
