// A replica's role changes, follower logic and disk. Leader logic is in replica_leader.cpp.

#include "model/kafka/core/replica.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace redeliver::model::kafka {

namespace {

/// The part of a batch from this offset on. A follower needs this only if its log has diverged from
/// the leader's unnoticed, so that their batch boundaries differ.
RecordBatch tail_of_batch(RecordBatch batch, Offset offset) {
    const auto skipped = static_cast<std::int32_t>(offset - batch.base_offset);
    batch.base_offset = offset;
    batch.count -= skipped;
    if (batch.producer.id != no_producer)
        batch.base_sequence = sequence_after(batch.base_sequence, skipped);
    if (batch.records)
        batch.records = std::make_shared<const std::vector<Record>>(
            batch.records->begin() + skipped, batch.records->end());
    return batch;
}

}  // namespace

Replica::Replica(BrokerId self, const ClusterConfig& cluster, const TopicConfig& topic)
    : self_(self), cluster_(cluster), topic_(topic) {
    forget_state();
}

void Replica::forget_state() {
    state_.leader = no_broker;
    state_.leader_epoch = state_.partition_epoch = partition_epoch_in_metadata_ = no_epoch;
    state_.isr.clear();
    followers_.clear();
    proposal_.reset();
}

void Replica::apply(const PartitionState& state, const Metadata& metadata, Instant now) {
    note_registrations(metadata);
    if (state.partition_epoch == partition_epoch_in_metadata_ ||
        state.partition_epoch < state_.partition_epoch)
        return;
    const bool was_leader = is_leader();
    const bool is_new_epoch = state.leader_epoch > state_.leader_epoch;
    state_ = state;
    partition_epoch_in_metadata_ = state.partition_epoch;
    proposal_.reset();

    if (is_leader()) {
        if (is_new_epoch) begin_leader_epoch(was_leader, now);
        note_registrations(metadata);
        advance_high_watermark(now);
        return;
    }
    followers_.clear();
    if (cluster_.truncation == Truncation::high_watermark && is_new_epoch &&
        state.leader != no_broker)
        log_.truncate(log_.high_watermark(), RemovedBatch::Cause::truncation);
}

void Replica::write(RecordBatch batch) {
    if (batch.is_transactional || batch.marker) unverified_.erase(batch.producer.id);
    log_.append(std::move(batch));
}

void Replica::flush_if_due() {
    if (topic_.flush_messages > 0 &&
        log_.end_offset() - log_.flushed_offset() >= topic_.flush_messages)
        log_.flush();
}

FollowerFetch Replica::next_fetch(std::int64_t broker_epoch) const {
    const bool has_epochs = cluster_.truncation == Truncation::leader_epoch;
    return {.follower = self_,
            .broker_epoch = broker_epoch,
            .leader_epoch = state_.leader_epoch,
            .offset = log_.end_offset(),
            .last_fetched_epoch = has_epochs ? log_.epochs().latest() : no_epoch};
}

void Replica::fetched(const FollowerFetch& fetch, const FetchResult& result) {
    const FollowerFetch current = next_fetch(fetch.broker_epoch);
    if (is_leader() || state_.leader == no_broker || fetch.leader_epoch != current.leader_epoch ||
        fetch.offset != current.offset || fetch.last_fetched_epoch != current.last_fetched_epoch)
        return;

    if (result.error == Error::offset_out_of_range) {
        if (result.end_offset < log_.end_offset())
            log_.truncate(result.end_offset, RemovedBatch::Cause::truncation);
        else if (result.start_offset > log_.end_offset())
            log_.restart_at(result.start_offset, RemovedBatch::Cause::retention);
        return;
    }
    if (result.error != Error::none) return;
    if (result.divergence) return truncate_to(*result.divergence);

    for (const RecordBatch& batch : result.batches)
        write(batch.base_offset < fetch.offset ? tail_of_batch(batch, fetch.offset) : batch);
    flush_if_due();
    log_.set_high_watermark(result.high_watermark);
    log_.delete_before(result.start_offset);
}

void Replica::truncate_to(EpochEnd leaders) {
    const EpochEnd own = log_.epochs().end_of(leaders.epoch, log_.end_offset());
    Offset agreed = leaders.end_offset;
    if (own.epoch == leaders.epoch) {
        agreed = std::min(own.end_offset, leaders.end_offset);
    } else if (own.epoch != no_epoch) {
        // This log has no entry for the epoch in the leader's answer. The next fetch asks about an
        // earlier one (KIP-279).
        agreed = own.end_offset;
    }
    log_.truncate(agreed, RemovedBatch::Cause::truncation);
}

void Replica::apply_retention(Instant now) {
    Offset start = log_.start_offset();
    for (const RecordBatch& batch : log_.batches()) {
        if (batch.end_offset() > log_.high_watermark()) break;
        if (now - batch.appended_at <= topic_.retention) break;
        start = batch.end_offset();
    }
    log_.delete_before(start);
}

void Replica::crash() {
    forget_state();
    unverified_.clear();
    log_.recover(checkpointed_high_watermark_);
}

void Replica::lose_power() {
    log_.truncate(log_.flushed_offset(), RemovedBatch::Cause::power_loss);
    crash();
}

}  // namespace redeliver::model::kafka
