#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "model/kafka/core/transaction_coordinator.h"
#include "tests/model/kafka/replicated_partition.h"

namespace redeliver::model::kafka {
namespace transactions_test {

using namespace std::chrono_literals;

constexpr auto commit = TransactionResult::commit;
constexpr auto abort = TransactionResult::abort;

class KafkaTransactions : public testing::Test {
protected:
    struct Producer {
        std::string id;
        ProducerEpoch epoch;
        std::int32_t sequence = 0;
    };

    Producer start(const std::string& id) {
        return {id, coordinator.init_producer(id, 60s, {}, partition.now).producer};
    }
    Error add(const Producer& producer) {
        return coordinator.add_partitions(producer.id, producer.epoch, {{0, 0}}, partition.now);
    }
    Error write(Producer& producer, char letter) {
        RecordBatch batch = batch_of_letters({letter});
        batch.producer = producer.epoch;
        batch.base_sequence = producer.sequence++;
        batch.is_transactional = true;
        auto [error, is_needed] = partition[1].start_verification(batch);
        if (is_needed) error = coordinator.verify(producer.id, producer.epoch, TopicPartition{});
        return error == Error::none ? partition[1].append(batch, Acks::all, partition.now).error
                                    : error;
    }
    Error end(const Producer& producer, TransactionResult result) {
        return coordinator.end_transaction(producer.id, producer.epoch, result, partition.now);
    }
    void write_markers() {
        while (!coordinator.pending_markers().empty()) {
            const Markers& markers = coordinator.pending_markers().front();
            partition[1].append({.producer = markers.producer, .marker = markers.result}, Acks::all,
                                partition.now);
            coordinator.markers_written(markers.transactional_id);
        }
    }
    /// What a `read_committed` consumer returns.
    std::string committed() {
        partition.replicate({2});
        FetchResult result = partition[1].read(0, 100, Isolation::read_committed);
        for (const AbortedTransaction& aborted : result.aborted)
            std::erase_if(result.batches, [&](const RecordBatch& batch) {
                return batch.producer.id == aborted.producer &&
                       batch.base_offset >= aborted.first_offset &&
                       batch.base_offset < aborted.marker_offset;
            });
        return letters_in(result.batches);
    }

    ReplicatedPartition partition{{}, {}, 2};
    TransactionCoordinator coordinator;
};

TEST_F(KafkaTransactions, AConsumerStopsAtAnOpenOneAndSkipsAnAbortedOne) {
    Producer slow = start("slow");
    Producer quick = start("quick");
    add(slow);
    add(quick);
    partition.produce("a");
    write(slow, 'b');
    write(quick, 'c');
    end(quick, commit);
    write_markers();
    EXPECT_EQ(committed(), "a");
    EXPECT_EQ(partition.visible(), "abc");
    end(slow, abort);
    write_markers();
    EXPECT_EQ(committed(), "ac");
}

TEST_F(KafkaTransactions, RecordsAppearOnlyWhenTheMarkerIsReplicated) {
    Producer producer = start("payment");
    add(producer);
    write(producer, 'a');
    EXPECT_EQ(end(producer, commit), Error::none);
    EXPECT_EQ(committed(), "");
    EXPECT_EQ(add(producer), Error::concurrent_transactions);
    write_markers();
    EXPECT_EQ(partition[1].log().last_stable_offset(), 0);
    EXPECT_EQ(committed(), "a");
    EXPECT_EQ(end(producer, commit), Error::none);
    EXPECT_EQ(end(producer, abort), Error::invalid_txn_state);
}

TEST_F(KafkaTransactions, ANewProducerAbortsAndFencesAZombie) {
    Producer zombie = start("payment");
    add(zombie);
    coordinator.add_offsets(zombie.id, zombie.epoch, "payment", partition.now);
    EXPECT_EQ(coordinator.verify(zombie.id, zombie.epoch, "payment"), Error::none);
    write(zombie, 'a');
    EXPECT_EQ(coordinator.init_producer("payment", 60s, {}, partition.now).error,
              Error::concurrent_transactions);
    EXPECT_THAT(coordinator.pending_markers().at(0).groups, testing::ElementsAre("payment"));
    write_markers();
    Producer successor = start("payment");
    EXPECT_EQ(write(zombie, 'b'), Error::invalid_producer_epoch);
    EXPECT_EQ(coordinator.verify(zombie.id, zombie.epoch, "payment"),
              Error::invalid_producer_epoch);
    EXPECT_EQ(end(zombie, commit), Error::producer_fenced);
    add(successor);
    write(successor, 'c');
    end(successor, commit);
    write_markers();
    EXPECT_EQ(committed(), "c");
}

TEST_F(KafkaTransactions, ADeadProducerBlocksConsumersUntilTheScanAfterItsTimeout) {
    Producer producer = start("payment");
    add(producer);
    write(producer, 'a');
    partition.produce("b");
    EXPECT_EQ(coordinator.next_deadline(), sim::at(70s));
    coordinator.expire(sim::at(70s - 1us));
    write_markers();
    EXPECT_EQ(committed(), "");
    coordinator.expire(sim::at(70s));
    write_markers();
    EXPECT_EQ(committed(), "b");
    EXPECT_EQ(coordinator.next_deadline(), std::nullopt);
}

TEST_F(KafkaTransactions, ALateWriteCannotOpenAHangingTransaction) {
    Producer producer = start("payment");
    add(producer);
    end(producer, abort);
    write_markers();
    EXPECT_EQ(write(producer, 'a'), Error::invalid_txn_state);
}

TEST_F(KafkaTransactions, ABatchCannotOvertakeOneThatTheCoordinatorHasRefused) {
    Producer producer = start("payment");
    EXPECT_EQ(write(producer, 'a'), Error::invalid_txn_state);
    add(producer);
    EXPECT_EQ(write(producer, 'b'), Error::out_of_order_sequence_number);
}

// Without a new epoch for each transaction, nothing tells the two transactions apart.
TEST_F(KafkaTransactions, ALateCommitTearsTheNextTransaction) {
    Producer producer = start("payment");
    add(producer);
    write(producer, 'a');
    end(producer, commit);
    write_markers();
    add(producer);
    write(producer, 'b');
    EXPECT_EQ(end(producer, commit), Error::none);
    write_markers();
    EXPECT_EQ(write(producer, 'c'), Error::invalid_txn_state);
    EXPECT_EQ(end(producer, abort), Error::invalid_txn_state);
    EXPECT_EQ(committed(), "ab");
}

TEST_F(KafkaTransactions, TheTimeoutIsAtMostFifteenMinutes) {
    EXPECT_EQ(coordinator.init_producer("payment", 15min, {}, {}).error, Error::none);
    EXPECT_EQ(coordinator.init_producer("payment", 15min + 1ms, {}, {}).error,
              Error::invalid_transaction_timeout);
}

}  // namespace transactions_test
}  // namespace redeliver::model::kafka
