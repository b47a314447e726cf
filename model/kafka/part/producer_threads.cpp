// How a producer sends its batches, and what it does with the answers.

#include "model/kafka/part/producer_threads.h"

#include <algorithm>

#include "model/kafka/part/message_tracker.h"

namespace redeliver::model::kafka {

ProducerThreads::ProducerThreads(Cluster& cluster, const ProducerConfig& config)
    : NetworkClient(cluster, config.request_timeout, config.metadata_max_age), config_(config) {}

ProducerThreads::~ProducerThreads() { cluster_.tracker().add_unsent(-unfinished_); }

void ProducerThreads::wake_threads() {
    has_work_.notify();
    if (is_closed_)
        for (auto& [broker, link] : links_) link.has_request.notify();
}

void ProducerThreads::run_sender(sim::Process& self) {
    while (!is_closed_) {
        // Ask for a producer id only once there is something to send.
        if (config_.is_idempotent() && !is_transactional() && producer_.id == no_producer &&
            unfinished_ > 0)
            init_producer_id({});
        if (const Instant next = send_ready(self); next > self.now()) has_work_.wait(self, next);
    }
}

ProducerThreads::Batch ProducerThreads::next_batch(Queue& queue) {
    const auto waiting = std::ranges::find(queue.batches, false, &ProducerBatch::is_in_flight);
    if (waiting == queue.batches.end()) return {};
    const bool is_busy = std::ranges::any_of(queue.batches, &ProducerBatch::is_in_flight);
    const bool needs_its_turn = config_.max_in_flight == 1 || queue.has_gap ||
                                (config_.is_idempotent() && (*waiting)->attempts > 0);
    if (is_busy && needs_its_turn) return {};
    if (config_.is_idempotent() && producer_.id == no_producer) return {};
    if (std::exchange(queue.has_gap, false)) {
        ++queue.epoch_bumps;
        queue.next_sequence = 0;
        for (const Batch& batch : queue.batches) batch->sequence = -1;
    }
    return *waiting;
}

Instant ProducerThreads::send_ready(sim::Process& self) {
    const Instant now = self.now();
    Instant next = Instant::max();
    BrokerId ready = no_broker;
    // Once one batch is due, the request also takes the next batch of each other partition on that
    // broker, without waiting for `linger`.
    std::vector<std::pair<BrokerId, Batch>> sendable;
    for (auto& [partition, queue] : queues_) {
        for (const Batch& batch : queue.batches) {
            if (batch->is_in_flight) continue;
            const Instant expiry = batch->created_at + config_.delivery_timeout;
            if (expiry <= now || transaction_error_ != Error::none) {
                finish(Batch(batch), expiry <= now ? Error::request_timed_out : transaction_error_,
                       no_offset);
                return now;
            }
            next = std::min(next, expiry);
            break;
        }
        Batch batch = next_batch(queue);
        const BrokerId leader = batch == nullptr ? no_broker : leader_of(partition);
        if (leader == no_broker) continue;
        Instant due = batch->retry_at;
        if (const auto link = links_.find(leader); link != links_.end()) {
            if (std::ssize(link->second.in_flight) >= config_.max_in_flight &&
                config_.acks != Acks::none)
                continue;
            due = std::max(due, link->second.reconnect_at);
        }
        const bool may_go_along = due <= now;
        if (flushes_ == 0 && batch == queue.batches.back() &&
            std::ssize(*batch->records) < config_.batch_records)
            due = std::max(due, batch->created_at + config_.linger);
        if (due <= now && ready == no_broker) ready = leader;
        next = std::min(next, due);
        if (may_go_along) sendable.emplace_back(leader, std::move(batch));
    }
    if (ready == no_broker) return next;
    std::vector<Batch> batches;
    for (auto& [leader, batch] : sendable)
        if (leader == ready) batches.push_back(std::move(batch));
    send_request(ready, std::move(batches));
    return now;
}

void ProducerThreads::send_request(BrokerId broker, std::vector<Batch> batches) {
    ProduceRequest request{config_.acks, config_.transactional_id};
    for (const Batch& batch : batches) {
        const auto count = static_cast<std::int32_t>(batch->records->size());
        if (batch->attempts++ == 0) batch->records->shrink_to_fit();
        batch->is_in_flight = true;
        if (config_.is_idempotent() && batch->sequence == -1) {
            Queue& queue = queues_.at(batch->partition);
            batch->producer = {producer_.id,
                               static_cast<std::int16_t>(producer_.epoch + queue.epoch_bumps)};
            batch->sequence = std::exchange(queue.next_sequence, queue.next_sequence + count);
        }
        request.entries.push_back({batch->partition,
                                   {.count = count,
                                    .producer = batch->producer,
                                    .base_sequence = batch->sequence,
                                    .is_transactional = is_transactional(),
                                    .records = batch->records}});
    }
    cluster_.note_use(batches.front()->partition);
    const auto [position, is_new] = links_.try_emplace(broker);
    Link& link = position->second;
    if (is_new) spawn([this, broker](sim::Process& self) { run_receiver(self, broker); });
    Ticket ticket = send(broker, std::move(request), batches.front()->records->front().message);

    if (ticket.is_ready()) {
        // There is no connection, so nothing was sent and no attempt is used up.
        link.reconnect_at = cluster_.world().now() + backoff(++link.failures);
        refresh_metadata();
        for (const Batch& batch : batches) {
            batch->is_in_flight = false;
            --batch->attempts;
        }
        return;
    }
    link.failures = 0;
    if (config_.acks == Acks::none)
        for (const Batch& batch : std::exchange(batches, {})) finish(batch, Error::none, no_offset);
    link.in_flight.push_back({std::move(ticket), std::move(batches)});
    link.has_request.notify();
}

void ProducerThreads::run_receiver(sim::Process& self, BrokerId broker) {
    Link& link = links_.at(broker);
    while (!is_closed_) {
        if (link.in_flight.empty()) {
            link.has_request.wait(self);
            continue;
        }
        const Reply reply = await_reply(self, std::move(link.in_flight.front().ticket));
        const std::vector<Batch> batches = std::move(link.in_flight.front().batches);
        link.in_flight.pop_front();
        if (is_closed_) return;
        const auto* const results = std::get_if<std::vector<AppendResult>>(&reply.body);
        // Refresh the metadata after these errors, even with `acks=0`. With `acks=0`, a real broker
        // sends no response but closes the connection, which also makes the client refresh.
        if (results == nullptr ||
            std::ranges::count(*results, Error::not_leader_or_follower, &AppendResult::error) > 0)
            refresh_metadata();
        for (std::size_t i = 0; i < batches.size(); ++i)
            handle_result(batches[i],
                          results == nullptr ? AppendResult{reply.error} : (*results)[i]);
        has_work_.notify();
    }
}

void ProducerThreads::handle_result(const Batch& batch, const AppendResult& result) {
    batch->is_in_flight = false;
    const Error error = result.error;
    if (error == Error::none || error == Error::duplicate_sequence_number)
        return finish(batch, Error::none, result.base_offset);

    Queue& queue = queues_.at(batch->partition);
    bool may_retry = is_retriable(error);
    if (error == Error::out_of_order_sequence_number || error == Error::unknown_producer_id) {
        // The broker expected another sequence number. Either an earlier batch has to be sent again
        // first, or the log has lost one.
        const bool is_first = batch == queue.batches.front();
        may_retry = !is_first || !is_transactional();
        queue.has_gap |= is_first && !is_transactional();
    }
    if (!may_retry || batch->attempts > config_.retries) return finish(batch, error, no_offset);

    cluster_.host().reach(RarePath::produce_retried);
    if (std::exchange(batch->last_error, error) != error)
        record<SendRetried>(*batch, name_of(error));
    batch->retry_at = cluster_.world().now() + backoff(static_cast<std::uint32_t>(batch->attempts));
    if (!config_.is_idempotent() && config_.retries_go_first) {
        std::erase(queue.batches, batch);
        queue.batches.push_front(batch);
    }
}

template <class Step>
void ProducerThreads::record(const ProducerBatch& batch, std::string_view detail) {
    cluster_.tracker().record<Step>(node_, batch.partition, RecordBatch{.records = batch.records},
                                    sim::NodeId::none, cluster_.world().intern(detail));
}

void ProducerThreads::finish(const Batch& batch, Error error, Offset offset) {
    Queue& queue = queues_.at(batch->partition);
    std::erase(queue.batches, batch);
    unfinished_ -= std::ssize(*batch->records);
    cluster_.tracker().add_unsent(-std::ssize(*batch->records));
    batch->result = {error, batch->partition, offset};
    if (error != Error::none) {
        cluster_.host().reach(RarePath::send_failed);
        record<SendFailed>(*batch, name_of(error));
        if (!is_transactional())
            queue.has_gap |= batch->sequence != -1;
        else if (transaction_error_ == Error::none)
            transaction_error_ = error;
    } else if (!is_transactional()) {  // A transactional send counts only once it is committed.
        record<SendSucceeded>(*batch, config_.acks == Acks::all      ? "acks=all"
                                      : config_.acks == Acks::leader ? "acks=1"
                                                                     : "acks=0");
    }
    for (const auto& [index, callback] : std::exchange(batch->callbacks, {}))
        callback({error, batch->partition,
                  offset == no_offset ? no_offset : offset + static_cast<Offset>(index)});
    batch_finished_.notify();
}

}  // namespace redeliver::model::kafka
