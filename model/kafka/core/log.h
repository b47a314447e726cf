#pragma once

#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "model/kafka/core/epoch_cache.h"
#include "model/kafka/core/producer_state.h"
#include "model/kafka/core/records.h"

namespace redeliver::model::kafka {

/// A batch that a replica no longer has.
struct RemovedBatch {
    enum class Cause : std::uint8_t { truncation, power_loss, retention };
    Cause cause{};
    RecordBatch batch;
};

/// One replica's copy of a partition, with its leader epochs and the state of its producers.
/// It has no segments: retention deletes single batches.
class Log {
public:
    Offset start_offset() const { return start_offset_; }
    /// The next offset to write.
    Offset end_offset() const { return end_offset_; }
    /// Consumers can read only the records below this offset.
    Offset high_watermark() const { return high_watermark_; }
    /// `read_committed` consumers can read only below this offset. It is the high watermark, or
    /// less while a transaction is open or its commit or abort marker is not yet replicated.
    Offset last_stable_offset() const;
    /// The records below this offset are on disk, and survive a power loss.
    Offset flushed_offset() const { return flushed_offset_; }

    const std::deque<RecordBatch>& batches() const { return batches_; }
    /// The batch that holds this offset, or the first one after it.
    std::deque<RecordBatch>::const_iterator find(Offset offset) const;
    /// Returns whole batches, starting with the one that holds `from`. No batch extends past `to`.
    /// Reading stops after the batch that reaches `max_records`.
    std::vector<RecordBatch> read(Offset from, Offset to, std::int32_t max_records) const;

    const EpochCache& epochs() const { return epochs_; }
    const ProducerState& producers() const { return producers_; }

    /// Appends a batch, whose base offset must be `end_offset()`.
    void append(RecordBatch batch);
    void begin_epoch(Epoch epoch) { epochs_.assign(epoch, end_offset_); }
    /// Clamps the offset to the start and end of the log. The high watermark may move backwards.
    void set_high_watermark(Offset offset);
    void flush() { flushed_offset_ = end_offset_; }
    /// Removes the batch that holds this offset, and all later ones.
    void truncate(Offset offset, RemovedBatch::Cause cause);
    /// Removes everything. The next batch will have this offset.
    void restart_at(Offset offset, RemovedBatch::Cause cause);
    /// Moves the start of the log up to this offset, which must not pass the high watermark.
    void delete_before(Offset offset);
    /// Loads the log after a crash, with the high watermark of the last checkpoint. Of the batches
    /// that a producer wrote before the crash, only the last is still detected as a duplicate.
    void recover(Offset high_watermark);
    std::vector<RemovedBatch> take_removed() { return std::exchange(removed_, {}); }

private:
    void rebuild_producers();

    std::deque<RecordBatch> batches_;
    Offset start_offset_ = 0;
    Offset end_offset_ = 0;
    Offset high_watermark_ = 0;
    Offset flushed_offset_ = 0;
    EpochCache epochs_;
    ProducerState producers_;
    /// The producer state at the start of the log, built from the batches that retention deleted.
    /// After a truncation, the log is replayed on top of this state.
    ProducerState producers_at_start_;
    /// The offsets at which Kafka would have taken a producer snapshot, after a restart or a
    /// truncation. A snapshot keeps only each producer's last batch.
    std::vector<Offset> snapshot_offsets_;
    std::vector<RemovedBatch> removed_;
};

}  // namespace redeliver::model::kafka
