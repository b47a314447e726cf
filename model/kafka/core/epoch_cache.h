#pragma once

#include <vector>

#include "model/kafka/core/types.h"

namespace redeliver::model::kafka {

/// A leader epoch, and the offset after its last record.
struct EpochEnd {
    Epoch epoch = no_epoch;
    Offset end_offset = no_offset;
};

/// The offset at which each leader began to write a log (KIP-101).
class EpochCache {
public:
    struct Entry {
        Epoch epoch = no_epoch;
        Offset start_offset = 0;
    };

    /// The entries, in ascending order of both epoch and offset.
    const std::vector<Entry>& entries() const { return entries_; }
    Epoch latest() const { return entries_.empty() ? no_epoch : entries_.back().epoch; }
    /// The largest known epoch that is at most `epoch`, and its end offset. Both are unset if
    /// `epoch` is later than the latest known epoch. If `epoch` is earlier than all known epochs,
    /// returns `epoch` itself and the start offset of the first known one.
    EpochEnd end_of(Epoch epoch, Offset log_end_offset) const;

    void assign(Epoch epoch, Offset start_offset);
    /// Forgets the epochs that start at this offset or later.
    void truncate_from_end(Offset end_offset);
    /// Forgets the epochs that end at this offset or earlier.
    void truncate_from_start(Offset start_offset);

private:
    std::vector<Entry> entries_;
};

}  // namespace redeliver::model::kafka
