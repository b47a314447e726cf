// A replica as the leader: appends, fetches, the high watermark and the ISR.

#include <algorithm>
#include <utility>

#include "model/kafka/core/replica.h"

namespace redeliver::model::kafka {

bool Replica::Follower::is_eligible() const {
    return !registration.is_fenced && fetched_with_broker_epoch == registration.epoch;
}

void Replica::begin_leader_epoch(bool was_leader, Instant now) {
    epoch_start_offset_ = log_.end_offset();
    log_.begin_epoch(state_.leader_epoch);
    if (!was_leader)
        for (const BrokerId id : state_.replicas)
            if (id != self_) followers_.push_back({.id = id});
    for (Follower& follower : followers_) {
        // The members of the ISR get the whole lag time to find their new leader.
        follower.last_caught_up = has_broker(state_.isr, follower.id) ? now : long_ago;
        if (!was_leader) continue;
        follower.last_fetch = follower.last_caught_up;
        follower.leader_end_at_last_fetch = log_.end_offset();
    }
}

void Replica::note_registrations(const Metadata& metadata) {
    for (Follower& follower : followers_) follower.registration = metadata.broker(follower.id);
}

bool Replica::is_under_min_isr() const {
    return state_.isr.size() < effective_min_isr(topic_, state_);
}

bool Replica::is_caught_up(const Follower& follower, Instant now) const {
    return follower.end_offset == log_.end_offset() ||
           now - follower.last_caught_up <= cluster_.replica_lag_time_max;
}

// The maximal ISR includes a follower from when its addition is proposed until its removal is
// confirmed, because the controller may have accepted a change whose answer has not arrived.
bool Replica::is_in_maximal_isr(BrokerId broker) const {
    return has_broker(state_.isr, broker) || (proposal_ && proposal_->joining == broker);
}

void Replica::advance_high_watermark(Instant now) {
    if (is_under_min_isr()) return;
    Offset replicated = log_.end_offset();
    for (const Follower& follower : followers_) {
        // Also wait for a follower that is about to join the ISR. Without this it might never catch
        // up with the high watermark.
        const bool is_about_to_join = is_caught_up(follower, now) && follower.is_eligible();
        if (is_in_maximal_isr(follower.id) || is_about_to_join)
            replicated = std::min(replicated, follower.end_offset);
    }
    if (replicated > log_.high_watermark()) log_.set_high_watermark(replicated);
}

Verification Replica::start_verification(const RecordBatch& batch) {
    if (!is_leader()) return {.error = Error::not_leader_or_follower};
    if (log_.producers().is_fenced(batch.producer)) return {.error = Error::invalid_producer_epoch};
    if (log_.producers().has_open_transaction(batch.producer)) return {};
    Unverified& lowest = unverified_[batch.producer.id];
    if (batch.producer.epoch > lowest.epoch ||
        (batch.producer.epoch == lowest.epoch && batch.base_sequence < lowest.sequence))
        lowest = {batch.producer.epoch, batch.base_sequence};
    return {.is_needed = true};
}

Error Replica::validate(const RecordBatch& batch) const {
    const auto lowest = unverified_.find(batch.producer.id);
    const bool overtakes = lowest != unverified_.end() && !batch.marker &&
                           batch.base_sequence > lowest->second.sequence;
    if (overtakes && !log_.producers().is_fenced(batch.producer))
        return Error::out_of_order_sequence_number;
    return log_.producers().validate(batch);
}

AppendResult Replica::append(RecordBatch batch, Acks acks, Instant now) {
    if (!is_leader()) return {.error = Error::not_leader_or_follower};
    if (acks == Acks::all && is_under_min_isr()) return {.error = Error::not_enough_replicas};

    AppendResult result;
    if (const std::optional<Offset> earlier = log_.producers().find_duplicate(batch)) {
        result = {.base_offset = *earlier, .end_offset = *earlier + batch.count};
        result.is_duplicate = true;
    } else {
        result.error = validate(batch);
        if (result.error != Error::none) return result;
        batch.base_offset = log_.end_offset();
        batch.leader_epoch = state_.leader_epoch;
        batch.appended_at = now;
        result = {.base_offset = batch.base_offset, .end_offset = batch.end_offset()};
        write(std::move(batch));
        flush_if_due();
    }
    advance_high_watermark(now);
    return result;
}

std::optional<Error> Replica::acknowledgement(Offset end_offset) const {
    if (!is_leader()) return Error::not_leader_or_follower;
    if (log_.high_watermark() < end_offset) return std::nullopt;
    const bool is_growing = proposal_ && proposal_->joining != no_broker;
    const std::size_t maximal_isr = state_.isr.size() + (is_growing ? 1 : 0);
    return maximal_isr < effective_min_isr(topic_, state_) ? Error::not_enough_replicas_after_append
                                                           : Error::none;
}

FetchResult Replica::offsets(Error error) const {
    return {.error = error,
            .start_offset = log_.start_offset(),
            .high_watermark = log_.high_watermark(),
            .last_stable_offset = log_.last_stable_offset(),
            .end_offset = log_.end_offset()};
}

FetchResult Replica::read(Offset offset, std::int32_t max_records, Isolation isolation) const {
    if (!is_leader()) return {.error = Error::not_leader_or_follower};
    if (offset < log_.start_offset() || offset > log_.end_offset())
        return offsets(Error::offset_out_of_range);
    FetchResult result = offsets(Error::none);
    const bool is_committed = isolation == Isolation::read_committed;
    const Offset limit = is_committed ? result.last_stable_offset : result.high_watermark;
    result.batches = log_.read(offset, limit, max_records);
    if (is_committed && !result.batches.empty())
        result.aborted =
            log_.producers().aborted_between(offset, result.batches.back().end_offset());
    return result;
}

FetchResult Replica::read(const FollowerFetch& fetch) const {
    if (state_.leader_epoch == no_epoch) return {.error = Error::not_leader_or_follower};
    if (fetch.leader_epoch < state_.leader_epoch) return {.error = Error::fenced_leader_epoch};
    if (fetch.leader_epoch > state_.leader_epoch) return {.error = Error::unknown_leader_epoch};
    if (!is_leader()) return {.error = Error::not_leader_or_follower};
    if (fetch.offset < log_.start_offset()) return offsets(Error::offset_out_of_range);

    FetchResult result = offsets(Error::none);
    if (fetch.last_fetched_epoch != no_epoch) {
        const EpochEnd own = log_.epochs().end_of(fetch.last_fetched_epoch, log_.end_offset());
        if (own.epoch == no_epoch) return offsets(Error::offset_out_of_range);
        if (own.epoch < fetch.last_fetched_epoch || own.end_offset < fetch.offset) {
            result.divergence = own;
            return result;
        }
    }
    if (fetch.offset > log_.end_offset()) return offsets(Error::offset_out_of_range);
    result.batches = log_.read(fetch.offset, log_.end_offset(), fetch.max_records);
    return result;
}

FetchResult Replica::serve(const FollowerFetch& fetch, const Metadata& metadata, Instant now) {
    // As in Kafka, the answer carries the high watermark from before this fetch.
    FetchResult result = read(fetch);
    if (result.error != Error::none || result.divergence) return result;
    const auto follower = std::ranges::find(followers_, fetch.follower, &Follower::id);
    if (follower == followers_.end()) return {.error = Error::unknown_leader_epoch};
    note_registrations(metadata);
    if (!follower->registration.is_fenced && fetch.broker_epoch < follower->registration.epoch)
        return {.error = Error::not_leader_or_follower};

    // Under load a follower never reaches the end of the log. So it counts as caught up at the time
    // of its last fetch if it has everything that the leader had at that time.
    if (fetch.offset >= log_.end_offset())
        follower->last_caught_up = now;
    else if (fetch.offset >= follower->leader_end_at_last_fetch)
        follower->last_caught_up = std::max(follower->last_caught_up, follower->last_fetch);
    follower->last_fetch = now;
    follower->leader_end_at_last_fetch = log_.end_offset();
    follower->fetched_with_broker_epoch = fetch.broker_epoch;
    const bool has_moved = std::exchange(follower->end_offset, fetch.offset) != fetch.offset;

    const bool is_in_sync = fetch.offset >= std::max(log_.high_watermark(), epoch_start_offset_);
    if (is_in_sync && !proposal_ && !has_broker(state_.isr, follower->id) &&
        follower->is_eligible()) {
        std::vector<BrokerId> isr = state_.isr;
        isr.push_back(follower->id);
        propose(isr, follower->id, metadata);
    }
    if (has_moved) advance_high_watermark(now);
    return result;
}

void Replica::check_lag(const Metadata& metadata, Instant now) {
    if (!is_leader() || proposal_) return;
    const auto lags = [&](const Follower& follower) {
        return has_broker(state_.isr, follower.id) && !is_caught_up(follower, now);
    };
    if (std::ranges::none_of(followers_, lags)) return;
    std::vector<BrokerId> isr = state_.isr;
    for (const Follower& follower : followers_)
        if (lags(follower)) std::erase(isr, follower.id);
    propose(isr, no_broker, metadata);
}

void Replica::propose(const std::vector<BrokerId>& isr, BrokerId joining,
                      const Metadata& metadata) {
    IsrChange change{state_.leader_epoch, state_.partition_epoch};
    for (const BrokerId id : state_.replicas) {
        if (!has_broker(isr, id)) continue;
        const auto follower = std::ranges::find(followers_, id, &Follower::id);
        change.isr.push_back({id, id == self_ ? metadata.broker(id).epoch
                                              : follower->fetched_with_broker_epoch.value_or(-1)});
    }
    proposal_ = {std::move(change), joining};
}

const IsrChange* Replica::pending_isr_change() const {
    return proposal_ && !proposal_->awaits_metadata ? &proposal_->change : nullptr;
}

void Replica::isr_change_answered(const IsrChange& change, const IsrAnswer& answer, Instant now) {
    if (!pending_isr_change() || proposal_->change != change) return;
    switch (answer.error) {
    case Error::none:
        state_ = answer.state;
        proposal_.reset();
        advance_high_watermark(now);
        break;
    case Error::ineligible_replica: proposal_.reset(); break;
    // An earlier copy of the request may have been accepted, so the maximal ISR must stay.
    case Error::fenced_leader_epoch:
    case Error::invalid_update_version:
    case Error::invalid_request:
    case Error::unknown_topic_or_partition: proposal_->awaits_metadata = true; break;
    default: break;
    }
}

}  // namespace redeliver::model::kafka
