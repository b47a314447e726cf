#include "model/kafka/wire/trial_records.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace redeliver::model::kafka::wire {
namespace {

bool is_committed(const Log& log, std::deque<RecordBatch>::const_iterator batch) {
    if (!batch->is_transactional) return true;
    const auto end = std::find_if(batch, log.batches().end(), [&](const RecordBatch& each) {
        return each.marker && each.producer.id == batch->producer.id;
    });
    return end != log.batches().end() && end->marker == TransactionResult::commit;
}

std::string json_string(const std::string& text) {
    return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

/// The record's message id, or "" if it has none. Kafka has no field for one, so this looks for the
/// headers that CloudEvents, Debezium's outbox and others use.
std::string message_id_of(const WireRecord& record) {
    const auto letters_of = [](const WireRecord::Header& header) {
        std::string letters;
        for (const char c : header.key)
            if (c != '-' && c != '_')
                letters += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        return letters;
    };
    for (const std::string_view name : {"ceid", "messageid", "xmessageid", "eventid", "id"})
        for (const WireRecord::Header& header : record.headers)
            if (letters_of(header) == name) return header.value.value_or("");
    return "";
}

}  // namespace

void TrialRecords::next_trial(Node& node) {
    items_.clear();
    messages_.clear();
    starts_.clear();
    resets_.clear();
    passed_.clear();
    for (const HostedTopic& topic : node.topics())
        for (std::int32_t i = 0; const Partition& partition : topic.partitions)
            starts_[{topic.id, i++}] = partition.replica.log().end_offset();
}

Offset TrialRecords::start_of(TopicPartition partition) const {
    const auto found = starts_.find(partition);
    return found == starts_.end() ? 0 : found->second;
}

std::string TrialRecords::id_of(const std::string& topic, std::int32_t partition, Offset offset) {
    return fmt::format("{}-{}@{}", topic, partition, offset);
}

std::vector<Item*> TrialRecords::between(Node& node, TopicPartition which, Offset from, Offset to,
                                         Isolation isolation) {
    const Partition& partition = *node.partition(which);
    const Log& log = partition.replica.log();
    const std::string& topic = node.topics()[which.topic].name;
    from = std::max(from, start_of(which));
    std::vector<Item*> items;
    for (auto batch = log.find(from); batch != log.batches().end() && batch->base_offset < to;
         ++batch) {
        if (batch->marker || (isolation == Isolation::read_committed && !is_committed(log, batch)))
            continue;
        Offset offset = batch->base_offset;
        if (!items_.contains(id_of(topic, which.partition, offset)))
            for (const WireRecord& record :
                 read_batch(partition.batches.at(offset).bytes).records) {
                const std::string id = id_of(topic, which.partition, offset++);
                items_.emplace(id, Item{.text = text_of(record), .id = id, .short_id = id});
                messages_[id] = {.place = topic,
                                 .id = id,
                                 .key = record.key.value_or(""),
                                 .body = record.value.value_or("NULL"),
                                 .message_id = message_id_of(record)};
            }
        for (offset = std::max(from, batch->base_offset);
             offset < std::min(to, batch->end_offset()); ++offset)
            items.push_back(&items_.at(id_of(topic, which.partition, offset)));
    }
    return items;
}

void TrialRecords::note_position(TopicPartition partition, Offset offset, bool commits_no_offsets) {
    if (resets_.erase(partition) > 0 || commits_no_offsets) passed_[partition] = offset;
}

void TrialRecords::note_delivery(const std::string& id, const std::string& consumer) {
    Item& item = items_.at(id);
    ++item.deliveries;
    item.consumer = consumer;
}

std::vector<Place> TrialRecords::places(Node& node, const Memberships& memberships) {
    std::vector<Place> places;
    for (const HostedTopic& topic : node.topics()) {
        const std::vector<std::string> groups = memberships.readers_of(topic.name);
        Place place{.kind = Place::Kind::topic, .name = topic.name};
        for (std::int32_t i = 0; i < std::ssize(topic.partitions); ++i) {
            const TopicPartition which{topic.id, i};
            Offset committed = std::numeric_limits<Offset>::max();
            for (const std::string& group : groups)
                committed = std::min(
                    committed,
                    node.groups.committed(memberships.group_with_offsets(group), which).offset);
            if (passed_.contains(which)) committed = std::max(committed, passed_.at(which));
            for (const Item* const item : between(node, which, 0, committed))
                place.items.emplace_back(*item).state =
                    groups.empty() ? Item::State::untracked : Item::State::settled;
            for (const Item* const item : between(node, which, committed))
                place.items.emplace_back(*item).state =
                    item->deliveries > 0 ? Item::State::delivered : Item::State::unread;
        }
        if (!place.items.empty()) places.push_back(std::move(place));
    }
    return places;
}

std::string text_of(const WireRecord& record) {
    std::string text = record.value.value_or("");
    if (record.key) text += " key=" + *record.key;
    for (const WireRecord::Header& header : record.headers)
        text += fmt::format(" {}={}", header.key, header.value.value_or(""));
    return text;
}

WireRecord record_of(const MessageFields& fields) {
    WireRecord record;
    std::string members;
    for (const auto& [name, value] : fields) {
        if (name == "@key")
            record.key = value;
        else if (name == "@value")
            record.value = value;
        else if (name.starts_with('@'))
            record.headers.push_back({name.substr(1), value});
        else
            members += fmt::format("{}{}: {}", members.empty() ? "" : ", ", json_string(name),
                                   nlohmann::json::accept(value) ? value : json_string(value));
    }
    if (!record.value) record.value = "{" + members + "}";
    return record;
}

}  // namespace redeliver::model::kafka::wire
