#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/kafka/core/types.h"

namespace redeliver::model::kafka {

/// The commit or abort markers that must be written for a transaction whose result is decided.
struct Markers {
    std::string transactional_id;
    ProducerEpoch producer = {};
    TransactionResult result{};
    std::vector<TopicPartition> partitions = {};
    std::vector<std::string> groups = {};  ///< The groups with offsets in the transaction.
};

/// Manages producer ids and transactions. It follows the protocol before KIP-890 part 2: clients
/// add partitions themselves, and the epoch does not change with each transaction.
class TransactionCoordinator {
public:
    struct Initialized {
        Error error = Error::none;
        ProducerEpoch producer = {};
    };
    /// Handles InitProducerId. An empty `transactional_id` asks for an idempotent producer. For a
    /// known id, this aborts any open transaction and fences the previous producer. `current` is
    /// set by a producer that only wants its own epoch raised. Retry after
    /// `concurrent_transactions`.
    Initialized init_producer(const std::string& transactional_id, Duration timeout,
                              ProducerEpoch current, Instant now);
    Error add_partitions(const std::string& transactional_id, ProducerEpoch producer,
                         const std::vector<TopicPartition>& partitions, Instant now);
    Error add_offsets(const std::string& transactional_id, ProducerEpoch producer,
                      const std::string& group, Instant now);
    /// Checks that the partition or group is in the producer's open transaction. A broker asks this
    /// before it accepts a transactional write (KIP-890 part 1), and passes the error on: a fenced
    /// producer gets `invalid_producer_epoch`, and a partition or group that was not added gets
    /// `invalid_txn_state`.
    Error verify(const std::string& transactional_id, ProducerEpoch producer,
                 TopicPartition partition) const;
    Error verify(const std::string& transactional_id, ProducerEpoch producer,
                 const std::string& group) const;
    Error end_transaction(const std::string& transactional_id, ProducerEpoch producer,
                          TransactionResult result, Instant now);

    /// The committed or aborted transactions that wait for `markers_written`, oldest first.
    const std::vector<Markers>& pending_markers() const { return pending_markers_; }
    void markers_written(const std::string& transactional_id);

    /// The earliest time at which a transaction is aborted for its timeout. Call `expire` then.
    std::optional<Instant> next_deadline() const;
    /// Aborts the transactions that have timed out. Kafka looks for them every ten seconds.
    void expire(Instant now);

private:
    enum class State : std::uint8_t { empty, ongoing, preparing, complete };
    struct Transaction {
        ProducerEpoch producer = {};
        /// The producer id and epoch before the last InitProducerId, kept to recognise a retry of
        /// that request. Kafka forgets the id with the next request that it accepts.
        ProducerId previous_id = no_producer;
        std::int16_t previous_epoch = -1;
        Duration timeout{};
        State state = State::empty;
        TransactionResult result{};  ///< Valid while preparing or complete.
        Instant aborts_at{};         ///< When an ongoing transaction times out.
        std::set<TopicPartition> partitions = {};
        std::set<std::string> groups = {};
    };

    /// Returns `Error::none` if this producer may use its transaction now, or else the reason.
    Error check(const std::string& transactional_id, ProducerEpoch producer) const;
    Error check_addition(const std::string& transactional_id, ProducerEpoch producer) const;
    Error raise_epoch(Transaction& transaction, ProducerEpoch current);
    Transaction& begin(const std::string& transactional_id, Instant now);
    void decide(const std::string& transactional_id, TransactionResult result);
    void fence_and_abort(const std::string& transactional_id);

    ProducerId next_producer_id_ = 0;
    std::map<std::string, Transaction> transactions_;
    std::set<std::pair<Instant, std::string>> deadlines_;
    std::vector<Markers> pending_markers_;
};

}  // namespace redeliver::model::kafka
