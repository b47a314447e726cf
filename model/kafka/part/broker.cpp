// How a broker answers requests.

#include "model/kafka/part/broker.h"

#include <algorithm>
#include <utility>

#include "model/kafka/part/controller_node.h"
#include "model/kafka/part/coordinator.h"
#include "model/kafka/part/message_tracker.h"

namespace redeliver::model::kafka {

namespace {

using namespace std::chrono_literals;

/// `fetch.max.wait.ms` and `replica.fetch.wait.max.ms`.
constexpr Duration fetch_wait = 500ms;
constexpr Duration idle_fetch_wait = 10 * fetch_wait;
/// Stands in for `max.partition.fetch.bytes`, as a number of records.
constexpr std::int32_t max_partition_fetch_records = 2000;

Offset readable_end(const Log& log, Isolation isolation) {
    return isolation == Isolation::read_committed ? log.last_stable_offset() : log.high_watermark();
}

/// If the log was truncated below the consumer's position, returns the offset at which it diverges
/// from what the consumer has read (KIP-320). Otherwise returns nullopt.
std::optional<Offset> divergence_of(const ConsumerFetchRequest::Entry& entry, const Log& log) {
    if (entry.last_epoch == no_epoch) return {};
    const std::deque<RecordBatch>& batches = log.batches();
    if (!batches.empty() && batches.back().leader_epoch == entry.last_epoch &&
        entry.offset <= log.end_offset())
        return {};
    const auto later =
        std::ranges::upper_bound(batches, entry.last_epoch, {}, &RecordBatch::leader_epoch);
    const Offset end = later == batches.end() ? log.end_offset() : later->base_offset;
    return end < entry.offset ? std::optional(end) : std::nullopt;
}

}  // namespace

Broker::Broker(Cluster& cluster, BrokerId id)
    : cluster_(cluster), id_(id), epoch_(cluster.controller().view()->metadata.broker(id).epoch) {
    node_ = cluster.host().add_node(
        cluster, {.name = broker_name(id),
                  .boot = [this](sim::World& world, sim::NodeId) { boot(world); },
                  .service = this,
                  .obedient = this});
}

Replica* Broker::find(TopicPartition partition) const {
    const auto number = static_cast<std::size_t>(partition.partition);
    if (partition.topic >= replicas_.size() || number >= replicas_[partition.topic].size())
        return nullptr;
    return replicas_[partition.topic][number].get();
}

Replica* Broker::led(TopicPartition partition) const {
    Replica* const replica = find(partition);
    return replica != nullptr && replica->is_leader() ? replica : nullptr;
}

void Broker::on_request(sim::ExchangeId exchange) {
    const Instant now = cluster_.world().now();
    const Request& request = cluster_.request(exchange);
    if (view_ == nullptr) {
        // A real broker does not listen yet while it waits for its registration.
        cluster_.reply(exchange, {.error = Error::network_exception});
    } else if (const auto* const follower = std::get_if<ReplicaFetchRequest>(&request)) {
        serve_follower(exchange, *follower);
    } else if (std::holds_alternative<ConsumerFetchRequest>(request)) {
        fetches_.push_back({exchange, now, now + idle_fetch_wait});
    } else if (std::holds_alternative<ProduceRequest>(request) ||
               std::holds_alternative<WriteTxnMarkersRequest>(request)) {
        produces_.push_back({exchange, cluster_.world().network().session_of(exchange)});
    } else if (std::holds_alternative<MetadataRequest>(request)) {
        cluster_.reply(exchange, {.body = view_});
    } else if (const auto* const list = std::get_if<ListOffsetsRequest>(&request)) {
        cluster_.reply(exchange, list_offsets(*list));
    } else {
        cluster_.coordinator().handle(id_, exchange);
    }
    complete_waiting();
}

void Broker::on_timer() {
    cluster_.world().set_cause(sim::no_step);
    cluster_.coordinator().expire(id_);
    complete_waiting();
}

void Broker::note_outdated_fetch() {
    if (!fetches_.empty()) cluster_.world().set_timer(node_, cluster_.world().now());
}

void Broker::complete_waiting() {
    sim::World& world = cluster_.world();
    // A paused broker answers nothing. The timer fires when the broker resumes.
    if (world.node(node_).is_paused) return world.set_timer(node_, world.now());
    Instant next = cluster_.coordinator().next_deadline(id_);
    for (std::size_t i = 0; i < produces_.size();) {
        WaitingProduce& waiting = produces_[i];
        const auto position = produces_.begin() + static_cast<std::ptrdiff_t>(i);
        const bool is_next = std::ranges::find(produces_.begin(), position, waiting.session,
                                               &WaitingProduce::session) == position;
        if (!world.network().is_owed(waiting.exchange) || (is_next && complete(waiting))) {
            produces_.erase(position);
            continue;
        }
        if (waiting.flushed_at > world.now()) next = std::min(next, waiting.flushed_at);
        ++i;
    }
    std::erase_if(fetches_, [&](WaitingFetch& waiting) {
        if (!world.network().is_owed(waiting.exchange) || complete(waiting)) return true;
        next = std::min(next, waiting.until);
        return false;
    });
    world.set_timer(node_, next);
}

ProduceRequest& Broker::produce_request(sim::ExchangeId exchange) {
    Request& request = cluster_.request(exchange);
    auto* const write = std::get_if<WriteTxnMarkersRequest>(&request);
    return write != nullptr ? write->markers : std::get<ProduceRequest>(request);
}

Error Broker::verify(const std::string& transactional_id, TopicPartition partition,
                     Replica& replica, const RecordBatch& batch) {
    const Verification verification = replica.start_verification(batch);
    if (!verification.is_needed) return verification.error;
    return cluster_.coordinator().transactions().verify(transactional_id, batch.producer,
                                                        partition);
}

void Broker::append(WaitingProduce& waiting) {
    sim::World& world = cluster_.world();
    ProduceRequest& request = produce_request(waiting.exchange);
    const sim::NodeId client = world.network().client_of(waiting.exchange);
    const bool is_refused = produces_to_refuse_ > 0;
    if (is_refused) --produces_to_refuse_;
    std::vector<AppendResult>& results = waiting.results.emplace();
    for (auto& [partition, batch] : request.entries) {
        AppendResult& result = results.emplace_back();
        Replica* const replica = led(partition);
        if (replica == nullptr)
            result.error = Error::not_leader_or_follower;
        else if (is_refused)
            result.error = Error::not_enough_replicas;
        else if (batch.is_transactional && !batch.marker)
            result.error = verify(request.transactional_id, partition, *replica, batch);
        if (replica == nullptr || result.error != Error::none) continue;

        const Offset flushed = replica->log().flushed_offset();
        result = replica->append(batch, request.acks, world.now());
        if (result.error != Error::none) continue;
        if (replica->log().flushed_offset() != flushed) waiting.flushed_at = flush_done();
        cluster_.note_change();
        batch.base_offset = result.base_offset;
        world.set_cause(world.network().sent_step(waiting.exchange));
        if (result.is_duplicate) {
            cluster_.host().reach(RarePath::retry_ignored);
            cluster_.tracker().record<DuplicateIgnored>(client, partition, batch, node_);
        } else {
            cluster_.tracker().record<Appended>(client, partition, batch, node_);
        }
        follow_up(partition, *replica);
    }
}

bool Broker::complete(WaitingProduce& waiting) {
    if (!waiting.results) append(waiting);
    if (waiting.flushed_at > cluster_.world().now()) return false;
    const ProduceRequest& request = produce_request(waiting.exchange);
    bool is_complete = true;
    for (std::size_t i = 0; i < request.entries.size() && request.acks == Acks::all; ++i) {
        AppendResult& result = (*waiting.results)[i];
        if (result.error != Error::none || result.end_offset == no_offset) continue;
        const Replica* const replica = led(request.entries[i].partition);
        const std::optional<Error> error = replica == nullptr
                                               ? Error::not_leader_or_follower
                                               : replica->acknowledgement(result.end_offset);
        is_complete &= error.has_value();
        // This partition's result is final, whatever happens while the other partitions wait.
        if (error) result = {.error = *error, .base_offset = result.base_offset};
    }
    if (is_complete) cluster_.reply(waiting.exchange, {.body = *std::move(waiting.results)});
    return is_complete;
}

void Broker::serve_follower(sim::ExchangeId exchange, const ReplicaFetchRequest& request) {
    const Instant now = cluster_.world().now();
    std::vector<FetchResult> results;
    results.reserve(request.entries.size());
    bool has_answer = false;
    for (const ReplicaFetchRequest::Entry& entry : request.entries) {
        Replica* const replica = find(entry.partition);
        const FetchResult& result = results.emplace_back(
            replica == nullptr ? FetchResult{Error::not_leader_or_follower}
                               : replica->serve(entry.fetch, view_->metadata, now));
        has_answer |= result.error != Error::none || result.divergence || !result.batches.empty();
        if (replica != nullptr) follow_up(entry.partition, *replica);
    }
    if (has_answer)
        cluster_.reply(exchange, {.body = std::move(results)});
    else
        fetches_.push_back({exchange, now, now + idle_fetch_wait});
}

bool Broker::has_answer(const ConsumerFetchRequest& request) const {
    return std::ranges::any_of(request.entries, [&](const ConsumerFetchRequest::Entry& entry) {
        const Replica* const replica = led(entry.partition);
        if (replica == nullptr) return true;
        const Log& log = replica->log();
        return entry.offset < readable_end(log, request.isolation) ||
               entry.offset > log.end_offset() || divergence_of(entry, log);
    });
}

FetchResult Broker::read(const ConsumerFetchRequest::Entry& entry, Isolation isolation) const {
    const Replica* const replica = led(entry.partition);
    if (replica == nullptr) return {.error = Error::not_leader_or_follower};
    if (const auto end = divergence_of(entry, replica->log()))
        return {.divergence = FetchResult::Divergence{.end_offset = *end}};
    return replica->read(entry.offset, max_partition_fetch_records, isolation);
}

bool Broker::complete(WaitingFetch& waiting) {
    const Instant now = cluster_.world().now();
    const Request& request = cluster_.request(waiting.exchange);
    const auto* const consumer = std::get_if<ConsumerFetchRequest>(&request);
    const auto* const follower = std::get_if<ReplicaFetchRequest>(&request);
    bool is_ready = false;
    bool is_outdated = false;
    if (consumer != nullptr) {
        is_ready = has_answer(*consumer);
        is_outdated = *consumer->is_outdated;
    } else {
        is_outdated = *follower->is_outdated;
        for (const ReplicaFetchRequest::Entry& entry : follower->entries) {
            const Replica* const replica = led(entry.partition);
            is_ready |= replica == nullptr || replica->log().end_offset() > entry.fetch.offset;
            // Do not hold the fetch for long if the follower has an old high watermark or is out of
            // the ISR. It learns the watermark only from an answer, and rejoins only by fetching.
            is_outdated |= replica != nullptr &&
                           (replica->log().high_watermark() > entry.high_watermark ||
                            std::ranges::count(replica->state().isr, entry.fetch.follower) == 0);
        }
    }
    if (is_outdated)
        waiting.until = std::min(
            waiting.until, waiting.since + ((now - waiting.since) / fetch_wait + 1) * fetch_wait);
    if (!is_ready && now < waiting.until) return false;

    std::vector<FetchResult> results;
    if (consumer != nullptr) {
        for (const ConsumerFetchRequest::Entry& entry : consumer->entries)
            results.push_back(read(entry, consumer->isolation));
    } else {
        results.reserve(follower->entries.size());
        for (const ReplicaFetchRequest::Entry& entry : follower->entries)
            results.push_back(find(entry.partition)->read(entry.fetch));
    }
    const sim::StepNumber cause = cluster_.world().cause();
    cluster_.reply(waiting.exchange, {.body = std::move(results)});
    cluster_.world().set_cause(cause);
    return true;
}

Reply Broker::list_offsets(const ListOffsetsRequest& request) const {
    std::vector<PartitionOffset> offsets;
    for (const auto& [partition, which] : request.entries) {
        const Replica* const replica = led(partition);
        if (replica == nullptr) continue;
        const Log& log = replica->log();
        offsets.push_back({partition, which == OffsetReset::earliest
                                          ? log.start_offset()
                                          : readable_end(log, request.isolation)});
    }
    return {.body = std::move(offsets)};
}

Instant Broker::flush_done() {
    return disk_busy_until_ =
               std::max(disk_busy_until_, cluster_.world().now()) + cluster_.options().flush_time;
}

void Broker::follow_up(TopicPartition partition, Replica& replica) {
    for (const RemovedBatch& removed : replica.take_removed())
        cluster_.tracker().removed(node_, partition, removed);
    if (!replica.is_leader()) return;
    cluster_.tracker().leader_advanced(node_, partition, replica);
    if (replica.pending_isr_change() != nullptr) isr_change_pending_.notify();
}

void Broker::on_crash(sim::CrashOf of) {
    view_ = nullptr;
    epoch_ = -1;
    produces_.clear();
    fetches_.clear();
    fetchers_.clear();
    stalls_ = produces_to_refuse_ = 0;
    cluster_.note_change();
    cluster_.coordinator().broker_crashed(id_);
    for_each_replica([&](TopicPartition partition, Replica& replica) {
        of == sim::CrashOf::machine ? replica.lose_power() : replica.crash();
        cluster_.world().set_cause(cluster_.world().node(node_).trouble);
        follow_up(partition, replica);
    });
}

bool Broker::understands(std::string_view words) const {
    return kafka_part().orders->understands(words);
}

bool Broker::obey(std::string_view words, Duration lasts) {
    if (words == orders::stall_replication)
        ++stalls_;
    else if (words == orders::refuse_produce)
        ++produces_to_refuse_;
    else
        return cluster_.coordinator().obey(words, lasts);
    return true;
}

void Broker::relent(std::string_view words) {
    if (words != orders::stall_replication || stalls_ == 0) return;
    if (--stalls_ > 0) return;
    for (auto& [leader, fetcher] : fetchers_) fetcher.has_work.notify();
}

}  // namespace redeliver::model::kafka
