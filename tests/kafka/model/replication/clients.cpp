#include "tests/kafka/model/replication/clients.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <set>

#include "model/kafka/core/partitioner.h"
#include "tests/kafka/model/replication/descriptions.h"

namespace redeliver::model::kafka::replication {

using std::to_string;

namespace {

std::string consume(const Replica& replica, const Command& command, std::int32_t max_records) {
    const Isolation isolation =
        command.word(4) == "committed" ? Isolation::read_committed : Isolation::read_uncommitted;
    const FetchResult result =
        replica.read(replica.log().end_offset() - command.number(2), max_records, isolation);
    if (result.error != Error::none) return describe(result.error);
    std::vector<std::string> aborted;
    aborted.reserve(result.aborted.size());
    for (const AbortedTransaction& each : result.aborted)
        aborted.push_back(to_string(each.producer) + "@" + to_string(each.first_offset));
    return describe(result.batches) + (aborted.empty() ? "" : " aborted " + joined(aborted));
}

}  // namespace

void Clients::Client::become(ProducerEpoch next) {
    if (next == producer) return;
    previous = std::exchange(producer, next);
    next_sequence = 0;
}

Clients::Clients(const Command& reset) : cluster(reset) {
    for (int number = 1; number <= 4; ++number)
        clients_.push_back({"t" + to_string((number + 1) / 2), {100 + number, 0}});
}

std::string Clients::answer(const Command& command) {
    static const std::set<std::string> for_brokers = {"produce", "send",  "write",  "resend",
                                                      "marker",  "acked", "consume"};
    static const std::set<std::string> for_coordinator = {
        "bump", "init", "exhaust", "add", "offsets", "verify", "end", "written"};
    const std::string& name = command.name();
    if (name == "key")
        return "partition " +
               to_string(partition_of(command.word(1), command.number(2), Partitioner::murmur2));
    if (name == "sleep") {
        const std::size_t before = coordinator_.pending_markers().size();
        cluster.now += std::chrono::milliseconds{command.number(1)};
        if (coordinator_.next_deadline().value_or(Instant::max()) <= cluster.now)
            coordinator_.expire(cluster.now);
        const bool has_aborted = coordinator_.pending_markers().size() > before;
        return (has_aborted ? "timed-out" : "done") + describe_pending();
    }
    if (for_brokers.contains(name)) {
        Replica& replica = cluster.replica(command.number(1));
        const std::string outcome = to_broker(replica, command);
        return outcome + " | " + describe(replica);
    }
    if (!for_coordinator.contains(name)) return cluster.answer(command);
    const std::string outcome = to_coordinator(client(command.number(1)), command);
    return outcome + describe_pending();
}

const Markers* Clients::pending_of(const Client& sender) const {
    const std::vector<Markers>& all = coordinator_.pending_markers();
    const auto found = std::ranges::find(all, sender.transactional_id, &Markers::transactional_id);
    return found == all.end() ? nullptr : &*found;
}

std::string Clients::describe_pending() const {
    std::string text;
    for (const Client* sender : {&clients_.front(), &clients_.back()}) {
        const Markers* markers = pending_of(*sender);
        if (!markers) continue;
        std::vector<std::string> targets = markers->groups;
        for (const TopicPartition each : markers->partitions)
            targets.push_back("orders-" + to_string(each.partition));
        text += " | " + markers->transactional_id + " " + describe(markers->result) + " " +
                describe(markers->producer) + " to=" + joined(targets);
    }
    return text;
}

std::string Clients::to_broker(Replica& replica, const Command& command) {
    const std::string& name = command.name();
    if (name == "produce")
        return append(replica, {.count = command.number(3)}, static_cast<Acks>(command.number(2)));
    if (name == "acked") {
        const auto error = replica.acknowledgement(replica.log().end_offset() - command.number(2));
        return error ? describe(*error) : "waits";
    }
    if (name == "consume") return consume(replica, command, cluster.max_records(command.word(3)));

    Client& sender = client(command.number(2));
    if (name == "marker") return write_marker(replica, sender);
    if (name == "resend") {
        if (command.number(3) >= std::ssize(sender.sent)) return "nothing";
        return verify_and_append(replica, sender.sent.rbegin()[command.number(3)], sender);
    }
    const RecordBatch batch{
        .count = command.number(4),
        .producer = sender.producer,
        .base_sequence = sequence_after(sender.next_sequence, command.number(3)),
        .is_transactional = name == "write"};
    sender.next_sequence = sequence_after(batch.base_sequence, batch.count);
    sender.sent.push_back(batch);
    return verify_and_append(replica, batch, sender);
}

std::string Clients::append(Replica& replica, const RecordBatch& batch, Acks acks) const {
    const AppendResult result = replica.append(batch, acks, cluster.now);
    if (result.error != Error::none) return describe(result.error);
    return (result.is_duplicate ? "duplicate " : "appended ") + to_string(result.base_offset) +
           "-" + to_string(result.end_offset);
}

std::string Clients::verify_and_append(Replica& replica, const RecordBatch& batch,
                                       const Client& sender) {
    if (batch.is_transactional) {
        auto [error, is_needed] = replica.start_verification(batch);
        if (is_needed)
            error = coordinator_.verify(sender.transactional_id, batch.producer, TopicPartition{});
        if (error != Error::none) return describe(error);
    }
    return append(replica, batch, Acks::all);
}

std::string Clients::write_marker(Replica& replica, const Client& sender) {
    const Markers* pending = pending_of(sender);
    const Markers& markers = pending ? *pending : last_markers_[sender.transactional_id];
    if (std::ranges::count(markers.partitions, TopicPartition{}) == 0) return "nothing";
    return append(
        replica, {.producer = markers.producer, .is_transactional = true, .marker = markers.result},
        Acks::all);
}

std::string Clients::to_coordinator(Client& sender, const Command& command) {
    const std::string& name = command.name();
    const std::string& id = sender.transactional_id;
    ProducerEpoch producer = sender.producer;
    const Instant now = cluster.now;
    if (name == "init" || name == "exhaust") return init(sender, command);
    if (name == "add")
        return describe(coordinator_.add_partitions(id, producer, {{0, command.number(2)}}, now));
    if (name == "offsets")
        return describe(coordinator_.add_offsets(id, producer, "group-" + command.word(2), now));
    if (name == "verify" && command.word(2) == "group")
        return describe(coordinator_.verify(id, producer, "group-" + command.word(3)));
    if (name == "verify")
        return describe(coordinator_.verify(id, producer, TopicPartition{0, command.number(3)}));
    if (name == "end") {
        const TransactionResult result =
            command.word(2) == "commit" ? TransactionResult::commit : TransactionResult::abort;
        return describe(coordinator_.end_transaction(id, producer, result, now));
    }
    if (name == "bump") {
        if (producer.epoch < std::numeric_limits<std::int16_t>::max()) ++producer.epoch;
        sender.become(producer);
        return "done";
    }
    const Markers* pending = pending_of(sender);
    if (!pending) return "nothing";
    last_markers_[id] = *pending;
    coordinator_.markers_written(id);
    return "done";
}

std::string Clients::init(Client& sender, const Command& command) {
    const bool exhausts = command.name() == "exhaust";
    const std::string how = exhausts ? "fresh" : command.word(3);
    const std::chrono::milliseconds timeout{exhausts ? 60'000 : command.number(2)};
    const std::string id = how == "idempotent" ? "" : sender.transactional_id;
    ProducerEpoch current;
    if (how == "bump") current = sender.producer;
    if (how == "retry") current = sender.previous;

    TransactionCoordinator::Initialized result;
    do {
        result = coordinator_.init_producer(id, timeout, current, cluster.now);
        if (result.error != Error::none) return describe(result.error);
    } while (exhausts && result.producer.epoch < 32'765);

    std::string outcome = result.producer.epoch == 0 ? "new-id " : "new-epoch ";
    if (result.producer == sender.producer) outcome = "repeated ";
    sender.become(result.producer);
    return outcome + describe(result.producer);
}

}  // namespace redeliver::model::kafka::replication
