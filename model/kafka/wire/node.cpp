#include "model/kafka/wire/node.h"

#include <algorithm>

#include "model/kafka/wire/bytes.h"

namespace redeliver::model::kafka::wire {
namespace {

/// The first twelve bytes of every topic's UUID. The last four are the topic's id.
constexpr std::string_view uuid_prefix = "redeliver-id";

/// The memory that a stored batch uses, including an estimate for the log's bookkeeping.
std::size_t memory_of(std::string_view batch) { return batch.size() + 256; }

}  // namespace

bool is_valid_topic_name(std::string_view name) {
    constexpr std::size_t longest = 249;
    constexpr std::string_view allowed =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    return !name.empty() && name.size() <= longest && name != "." && name != ".." &&
           name.find_first_not_of(allowed) == std::string_view::npos;
}

RecordBatch outline_of(const WireBatch& batch) {
    return {.count = static_cast<std::int32_t>(batch.records.size()),
            .producer = batch.producer,
            .base_sequence = batch.base_sequence,
            .is_transactional = batch.is_transactional};
}

std::string HostedTopic::uuid() const {
    std::string bytes(uuid_prefix);
    put_integer(bytes, id, 4);
    return bytes;
}

Node::Node(const Settings& settings, Instant now)
    : groups(settings.groups),
      start_login(settings.start_login),
      now_(now),
      default_partitions_(settings.default_partitions),
      first_offset_(settings.first_offset),
      max_memory_(settings.max_memory) {
    for (const auto& [name, partitions] : settings.topics) grow(reserve(name), partitions);
}

void Node::advance(Instant now) {
    now_ = std::max(now_, now);
    if (groups.next_deadline().value_or(no_deadline) <= now_) groups.expire(now_);
    transactions.expire(now_);
    while (!transactions.pending_markers().empty()) {
        const std::string id = transactions.pending_markers().front().transactional_id;
        write_markers(transactions.pending_markers().front());
        transactions.markers_written(id);
    }
}

void Node::write_markers(const Markers& markers) {
    const auto timestamp = std::chrono::floor<std::chrono::milliseconds>(now_.time_since_epoch());
    const WireBatch batch = marker_batch(markers.producer, markers.result, timestamp.count());
    for (const TopicPartition which : markers.partitions)
        if (Partition* const found = partition(which))
            append(*found, batch, write_batch(batch), markers.result);
    if (!markers.groups.empty()) groups.complete_transaction(markers.producer.id, markers.result);
}

std::optional<Instant> Node::next_deadline() const {
    const Instant first = std::min(groups.next_deadline().value_or(no_deadline),
                                   transactions.next_deadline().value_or(no_deadline));
    if (first == no_deadline) return std::nullopt;
    return first;
}

HostedTopic* Node::topic(const std::string& name) {
    const auto found = topic_ids_.find(name);
    if (found == topic_ids_.end() || topics_[found->second].partitions.empty()) return nullptr;
    return &topics_[found->second];
}

const HostedTopic* Node::topic_with_uuid(std::string_view uuid) const {
    if (!uuid.starts_with(uuid_prefix)) return nullptr;
    const auto id = static_cast<TopicId>(ByteReader(uuid.substr(uuid_prefix.size())).integer(4));
    return id < topics_.size() && !topics_[id].partitions.empty() ? &topics_[id] : nullptr;
}

Partition* Node::partition(TopicPartition which) {
    std::vector<Partition>& partitions = topics_[which.topic].partitions;
    if (which.partition < 0 || which.partition >= std::ssize(partitions)) return nullptr;
    return &partitions[static_cast<std::size_t>(which.partition)];
}

std::optional<TopicPartition> Node::locate(const std::string& name, std::int32_t index) {
    const HostedTopic* const found = topic(name);
    if (found == nullptr || partition({found->id, index}) == nullptr) return std::nullopt;
    return TopicPartition{found->id, index};
}

HostedTopic& Node::reserve(const std::string& name) {
    const auto [entry, is_new] = topic_ids_.emplace(name, static_cast<TopicId>(topics_.size()));
    if (is_new) {
        topics_.push_back({.id = entry->second, .name = name});
        groups.set_partitions(entry->second, 0);
    }
    return topics_[entry->second];
}

bool Node::has_room_for(std::int32_t more_partitions) const {
    return more_partitions <= max_partitions - partition_count_;
}

void Node::lead(Replica& replica) const {
    replica.apply({.replicas = {node_id},
                   .leader = node_id,
                   .leader_epoch = leader_epoch_,
                   .partition_epoch = leader_epoch_,
                   .isr = {node_id}},
                  {.brokers = {{.epoch = 1, .is_fenced = false}}, .topics = {}}, now_);
}

void Node::move_leadership() {
    ++leader_epoch_;
    ++log_changes_;
    for (HostedTopic& topic : topics_)
        for (Partition& each : topic.partitions) lead(each.replica);
}

Error Node::check_leader_epoch(Epoch epoch) const {
    if (epoch == no_epoch || epoch == leader_epoch_) return Error::none;
    return epoch < leader_epoch_ ? Error::fenced_leader_epoch : Error::unknown_leader_epoch;
}

void Node::delete_before(Partition& partition, Offset offset) {
    partition.replica.delete_before(offset);
    auto& batches = partition.batches;
    for (; !batches.empty() && batches.begin()->first < offset; batches.erase(batches.begin()))
        memory_ -= memory_of(batches.begin()->second.bytes);
    ++log_changes_;
}

void Node::grow(HostedTopic& topic, std::int32_t partitions) {
    while (std::ssize(topic.partitions) < partitions) {
        topic.partitions.push_back({.replica = Replica(node_id, {}, {})});
        Replica& replica = topic.partitions.back().replica;
        lead(replica);
        if (first_offset_ > 0) {
            replica.append({.count = first_offset_}, Acks::all, now_);
            replica.apply_retention(now_ + std::chrono::years{1});
        }
        ++partition_count_;
    }
    groups.set_partitions(topic.id, partitions);
}

void Node::remove(HostedTopic& topic) {
    partition_count_ -= static_cast<std::int32_t>(topic.partitions.size());
    for (const Partition& each : topic.partitions)
        for (const auto& [offset, stored] : each.batches) memory_ -= memory_of(stored.bytes);
    topic.partitions.clear();
    topic_ids_.erase(topic.name);
    groups.set_partitions(topic.id, 0);
    ++log_changes_;
}

bool Node::can_store(std::string_view batch) const {
    return memory_ + memory_of(batch) <= max_memory_;
}

AppendResult Node::append(Partition& partition, const WireBatch& batch, std::string bytes,
                          std::optional<TransactionResult> marker) {
    RecordBatch outline = outline_of(batch);
    outline.marker = marker;
    // With one replica, a batch is in the whole ISR as soon as it is appended.
    const AppendResult result = partition.replica.append(std::move(outline), Acks::all, now_);
    if (result.error != Error::none || result.is_duplicate) return result;
    Partition::Stored& stored = partition.batches[result.base_offset];
    stored.bytes = std::move(bytes);
    memory_ += memory_of(stored.bytes);
    place_batch(stored.bytes, result.base_offset, leader_epoch_);
    if (!marker)
        for (const WireRecord& record : batch.records)
            stored.max_timestamp_ms = std::max(stored.max_timestamp_ms, record.timestamp_ms);
    ++log_changes_;
    return result;
}

}  // namespace redeliver::model::kafka::wire
