#include "model/kafka/core/epoch_cache.h"

#include <algorithm>
#include <iterator>

namespace redeliver::model::kafka {

EpochEnd EpochCache::end_of(Epoch epoch, Offset log_end_offset) const {
    if (epoch == no_epoch || epoch > latest()) return {};
    if (epoch == latest()) return {epoch, log_end_offset};
    const auto next = std::ranges::upper_bound(entries_, epoch, {}, &Entry::epoch);
    return {next == entries_.begin() ? epoch : std::prev(next)->epoch, next->start_offset};
}

void EpochCache::assign(Epoch epoch, Offset start_offset) {
    if (epoch == latest() && start_offset >= entries_.back().start_offset) return;
    // Drop entries that conflict with the new one. For example, a leader that wrote nothing leaves
    // an entry with the same start offset as the next epoch.
    std::erase_if(entries_, [&](const Entry& entry) {
        return entry.epoch >= epoch || entry.start_offset >= start_offset;
    });
    entries_.push_back({epoch, start_offset});
}

void EpochCache::truncate_from_end(Offset end_offset) {
    while (!entries_.empty() && entries_.back().start_offset >= end_offset) entries_.pop_back();
}

void EpochCache::truncate_from_start(Offset start_offset) {
    const auto next = std::ranges::upper_bound(entries_, start_offset, {}, &Entry::start_offset);
    if (next == entries_.begin()) return;
    entries_.erase(entries_.begin(), std::prev(next));
    entries_.front().start_offset = start_offset;
}

}  // namespace redeliver::model::kafka
