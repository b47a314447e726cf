#include "model/kafka/core/log.h"

#include <algorithm>
#include <iterator>

#include "sim/ensure.h"

namespace redeliver::model::kafka {

Offset Log::last_stable_offset() const {
    return std::clamp(producers_.first_unstable_offset().value_or(high_watermark_), start_offset_,
                      high_watermark_);
}

std::deque<RecordBatch>::const_iterator Log::find(Offset offset) const {
    // Most readers are at the end of the log, or one batch behind.
    if (batches_.empty() || offset >= end_offset_) return batches_.end();
    if (offset >= batches_.back().base_offset) return std::prev(batches_.end());
    return std::ranges::upper_bound(batches_, offset, {}, &RecordBatch::end_offset);
}

std::vector<RecordBatch> Log::read(Offset from, Offset to, std::int32_t max_records) const {
    if (from >= to) return {};
    const auto first = find(from);
    auto last = first;
    while (last != batches_.end() && last->end_offset() <= to)
        if ((last++)->end_offset() - from >= max_records) break;
    return {first, last};
}

void Log::append(RecordBatch batch) {
    sim::ensure(batch.base_offset == end_offset_ && batch.count > 0 && batch.leader_epoch >= 0,
                "a batch has records and an epoch, and starts at the end of the log");
    epochs_.assign(batch.leader_epoch, batch.base_offset);
    producers_.append(batch);
    end_offset_ = batch.end_offset();
    batches_.push_back(std::move(batch));
}

void Log::set_high_watermark(Offset offset) {
    high_watermark_ = std::clamp(offset, start_offset_, end_offset_);
    producers_.stabilize(high_watermark_);
}

void Log::truncate(Offset offset, RemovedBatch::Cause cause) {
    if (offset < start_offset_) return restart_at(offset, cause);
    const auto first = find(offset);
    if (first != batches_.end()) {
        end_offset_ = first->base_offset;
        for (auto each = first; each != batches_.end(); ++each) removed_.push_back({cause, *each});
        batches_.erase(first, batches_.end());
        start_offset_ = std::min(start_offset_, end_offset_);
        flushed_offset_ = std::min(flushed_offset_, end_offset_);
        high_watermark_ = std::min(high_watermark_, end_offset_);
        rebuild_producers();
    }
    // Truncate the epochs even if no batch was removed: this replica may have led an epoch in which
    // it wrote nothing.
    epochs_.truncate_from_end(end_offset_);
}

void Log::restart_at(Offset offset, RemovedBatch::Cause cause) {
    for (RecordBatch& batch : batches_) removed_.push_back({cause, std::move(batch)});
    batches_.clear();
    start_offset_ = end_offset_ = high_watermark_ = flushed_offset_ = offset;
    epochs_ = {};
    producers_ = producers_at_start_ = {};
    snapshot_offsets_.clear();
}

void Log::delete_before(Offset offset) {
    if (offset <= start_offset_) return;
    sim::ensure(offset <= high_watermark_, "only replicated records are deleted");
    for (; !batches_.empty() && batches_.front().end_offset() <= offset; batches_.pop_front()) {
        producers_at_start_.append(batches_.front());
        if (batches_.front().marker) producers_at_start_.stabilize(offset);
        removed_.push_back({RemovedBatch::Cause::retention, std::move(batches_.front())});
    }
    start_offset_ = offset;
    flushed_offset_ = std::max(flushed_offset_, offset);
    epochs_.truncate_from_start(offset);
    producers_.forget_aborted_before(offset);
    producers_at_start_.forget_aborted_before(offset);
}

void Log::recover(Offset high_watermark) {
    set_high_watermark(high_watermark);
    epochs_.truncate_from_end(end_offset_);
    producers_.reduce_to_snapshot();
    snapshot_offsets_ = {end_offset_};
}

void Log::rebuild_producers() {
    std::erase_if(snapshot_offsets_, [&](Offset offset) { return offset > end_offset_; });
    const Offset snapshot = snapshot_offsets_.empty() ? no_offset : snapshot_offsets_.back();
    producers_ = producers_at_start_;
    for (const RecordBatch& batch : batches_) {
        producers_.append(batch);
        if (batch.marker) producers_.stabilize(high_watermark_);
        if (batch.end_offset() == snapshot) producers_.reduce_to_snapshot();
    }
    snapshot_offsets_.push_back(end_offset_);
}

}  // namespace redeliver::model::kafka
