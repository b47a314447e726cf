#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/kafka/core/types.h"

namespace redeliver::model::kafka {

/// The end of a transaction that has been decided, and whose markers must now be written.
struct Markers {
    std::string transactional_id;
    ProducerEpoch producer = {};
    TransactionResult result{};
    std::vector<TopicPartition> partitions = {};
    std::vector<std::string> groups = {};  ///< Those whose offsets are in the transaction.
};

/// Producer ids and transactions, in the protocol before KIP-890's second part: clients add
/// partitions themselves, and the epoch does not change with each transaction.
class TransactionCoordinator {
public:
    struct Initialized {
        Error error = Error::none;
        ProducerEpoch producer = {};
    };
    /// InitProducerId. An empty id asks for an idempotent producer. A known id fences its previous
    /// producer, and aborts its open transaction first. `current` is set by a producer that only
    /// wants its own epoch raised.
    Initialized init_producer(const std::string& transactional_id, Duration timeout,
                              ProducerEpoch current, Instant now);
    Error add_partitions(const std::string& transactional_id, ProducerEpoch producer,
                         const std::vector<TopicPartition>& partitions, Instant now);
    Error add_offsets(const std::string& transactional_id, ProducerEpoch producer,
                      const std::string& group, Instant now);
    /// What a broker asks before it accepts a write into a transaction (KIP-890, first part).
    Error verify(const std::string& transactional_id, ProducerEpoch producer,
                 TopicPartition partition) const;
    Error verify(const std::string& transactional_id, ProducerEpoch producer,
                 const std::string& group) const;
    Error end_transaction(const std::string& transactional_id, ProducerEpoch producer,
                          TransactionResult result, Instant now);

    /// All transactions that wait for `markers_written`, in the order in which they were decided.
    const std::vector<Markers>& pending_markers() const;
    void markers_written(const std::string& transactional_id);

    /// The first instant at which `expire` has something to do.
    std::optional<Instant> next_deadline() const;
    /// Aborts the transactions that have timed out. Kafka looks for them every ten seconds.
    void expire(Instant now);
};

}  // namespace redeliver::model::kafka
