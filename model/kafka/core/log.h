#pragma once

#include <deque>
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

/// One replica's copy of a partition, with its leader epochs and the state of its producers.
class Log {
public:
    Offset start_offset() const;
    /// The next offset to write.
    Offset end_offset() const;
    /// Consumers read below it.
    Offset high_watermark() const;
    /// The high watermark, or the start of the first transaction that is still open if that is
    /// less.
    Offset last_stable_offset() const;
    /// A power loss keeps what is below it.
    Offset flushed_offset() const;

    const std::deque<RecordBatch>& batches() const;
    /// The batch that holds this offset, or the first one after it.
    std::deque<RecordBatch>::const_iterator find(Offset offset) const;
};

}  // namespace redeliver::model::kafka
