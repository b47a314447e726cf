#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "model/kafka/core/records.h"

namespace redeliver::model::kafka {

/// A transaction whose records a `read_committed` consumer must skip.
struct AbortedTransaction {
    ProducerId producer = no_producer;
    Offset first_offset = 0;
    Offset marker_offset = 0;
};

/// One log's state of its idempotent and transactional producers. The state is derived from the
/// batches alone, so a follower that becomes the leader recognises the same duplicates. Producers
/// never expire here, whereas Kafka forgets one after a day without a write.
class ProducerState {
public:
    /// How many batches per producer are remembered to detect duplicates. This limit is why an
    /// idempotent producer may have only five requests in flight.
    static constexpr std::size_t batches_to_retain = 5;

    /// If the batch repeats one of its producer's retained batches, returns the original's offset.
    std::optional<Offset> find_duplicate(const RecordBatch& batch) const;
    /// Checks the producer epoch and the sequence number of a batch that is not a duplicate.
    Error validate(const RecordBatch& batch) const;
    /// Whether the log has seen a later epoch of this producer.
    bool is_fenced(ProducerEpoch producer) const;
    /// Whether this log has an open transaction of this producer id and epoch. If not, the leader
    /// verifies a transactional write with the transaction coordinator.
    bool has_open_transaction(ProducerEpoch producer) const;

    /// The start of the first transaction that is open, or whose marker is not yet replicated.
    std::optional<Offset> first_unstable_offset() const;
    /// The aborted transactions that overlap these offsets, in the order of their markers.
    std::vector<AbortedTransaction> aborted_between(Offset from, Offset to) const;

    /// Updates the state with a batch that the log appends. Its offsets must be set.
    void append(const RecordBatch& batch);
    /// Makes the transactions whose markers are below the high watermark stable, so that
    /// `first_unstable_offset` no longer counts them.
    void stabilize(Offset high_watermark);
    /// Keeps what Kafka writes to a snapshot: open transactions, and each producer's last batch.
    void reduce_to_snapshot();
    /// Forgets the aborted transactions that retention has deleted.
    void forget_aborted_before(Offset start_offset);

private:
    struct Written {
        std::int32_t base_sequence = -1;
        std::int32_t count = 0;
        Offset base_offset = no_offset;
    };
    struct Producer {
        std::int16_t epoch = -1;
        std::int32_t next_sequence = 0;
        std::array<Written, batches_to_retain> written = {};  ///< The newest comes first.
        Offset transaction_start = no_offset;
    };
    struct Unstable {
        Offset first_offset = 0;
        Offset marker_offset = no_offset;
    };
    struct Aborted {
        AbortedTransaction transaction;
        /// Every later entry of `aborted_` starts at or after this offset, so a search can stop
        /// early.
        Offset later_ones_from = 0;
    };

    const Producer* find(ProducerId id) const;
    void end_transaction(Producer& producer, const RecordBatch& marker);

    std::map<ProducerId, Producer> producers_;
    std::vector<Unstable> unstable_;  ///< Sorted by first offset.
    std::vector<Aborted> aborted_;    ///< Sorted by marker offset.
};

}  // namespace redeliver::model::kafka
