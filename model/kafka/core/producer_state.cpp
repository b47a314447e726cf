#include "model/kafka/core/producer_state.h"

#include <algorithm>

namespace redeliver::model::kafka {

const ProducerState::Producer* ProducerState::find(ProducerId id) const {
    const auto found = producers_.find(id);
    return found == producers_.end() ? nullptr : &found->second;
}

std::optional<Offset> ProducerState::find_duplicate(const RecordBatch& batch) const {
    const Producer* producer = find(batch.producer.id);
    if (!producer || batch.marker || producer->epoch != batch.producer.epoch) return std::nullopt;
    for (const Written& written : producer->written)
        if (written.base_sequence == batch.base_sequence && written.count == batch.count)
            return written.base_offset;
    return std::nullopt;
}

Error ProducerState::validate(const RecordBatch& batch) const {
    const Producer* producer = find(batch.producer.id);
    // The log may have lost an unknown producer's earlier batches, so any sequence is accepted.
    if (!producer) return Error::none;
    if (batch.producer.epoch < producer->epoch) return Error::invalid_producer_epoch;
    if (batch.marker) return Error::none;
    const std::int32_t expected =
        batch.producer.epoch == producer->epoch ? producer->next_sequence : 0;
    if (batch.base_sequence != expected) return Error::out_of_order_sequence_number;
    if (producer->transaction_start != no_offset && !batch.is_transactional)
        return Error::invalid_txn_state;
    return Error::none;
}

bool ProducerState::is_fenced(ProducerEpoch producer) const {
    const Producer* known = find(producer.id);
    return known && producer.epoch < known->epoch;
}

bool ProducerState::has_open_transaction(ProducerEpoch producer) const {
    const Producer* known = find(producer.id);
    return known && known->epoch == producer.epoch && known->transaction_start != no_offset;
}

std::optional<Offset> ProducerState::first_unstable_offset() const {
    if (unstable_.empty()) return std::nullopt;
    return unstable_.front().first_offset;
}

std::vector<AbortedTransaction> ProducerState::aborted_between(Offset from, Offset to) const {
    std::vector<AbortedTransaction> overlapping;
    auto next = std::ranges::partition_point(
        aborted_, [&](const Aborted& each) { return each.transaction.marker_offset < from; });
    for (; next != aborted_.end(); ++next) {
        if (next->transaction.first_offset < to) overlapping.push_back(next->transaction);
        if (next->later_ones_from >= to) break;
    }
    return overlapping;
}

void ProducerState::append(const RecordBatch& batch) {
    if (batch.producer.id == no_producer) return;
    Producer& producer = producers_[batch.producer.id];
    if (producer.epoch != batch.producer.epoch)
        producer = {.epoch = batch.producer.epoch, .transaction_start = producer.transaction_start};
    if (batch.marker) return end_transaction(producer, batch);

    std::shift_right(producer.written.begin(), producer.written.end(), 1);
    producer.written.front() = {batch.base_sequence, batch.count, batch.base_offset};
    producer.next_sequence = sequence_after(batch.base_sequence, batch.count);
    if (batch.is_transactional && producer.transaction_start == no_offset) {
        producer.transaction_start = batch.base_offset;
        unstable_.push_back({.first_offset = batch.base_offset});
    }
}

void ProducerState::end_transaction(Producer& producer, const RecordBatch& marker) {
    const Offset first = std::exchange(producer.transaction_start, no_offset);
    // The transaction wrote nothing here, or the coordinator has sent the marker again.
    if (first == no_offset) return;
    std::ranges::lower_bound(unstable_, first, {}, &Unstable::first_offset)->marker_offset =
        marker.base_offset;
    if (marker.marker != TransactionResult::abort) return;
    const auto open = std::ranges::find(unstable_, no_offset, &Unstable::marker_offset);
    aborted_.push_back({{marker.producer.id, first, marker.base_offset},
                        open == unstable_.end() ? marker.end_offset() : open->first_offset});
}

void ProducerState::stabilize(Offset high_watermark) {
    std::erase_if(unstable_, [&](const Unstable& each) {
        return each.marker_offset != no_offset && each.marker_offset < high_watermark;
    });
}

void ProducerState::reduce_to_snapshot() {
    for (auto& [id, producer] : producers_) producer.written = {producer.written.front()};
    std::erase_if(unstable_, [](const Unstable& each) { return each.marker_offset != no_offset; });
}

void ProducerState::forget_aborted_before(Offset start_offset) {
    const auto kept = std::ranges::partition_point(aborted_, [&](const Aborted& each) {
        return each.transaction.marker_offset < start_offset;
    });
    aborted_.erase(aborted_.begin(), kept);
}

}  // namespace redeliver::model::kafka
