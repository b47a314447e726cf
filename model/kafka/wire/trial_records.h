#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/kafka/wire/memberships.h"
#include "model/outlet.h"
#include "model/protocol.h"

namespace redeliver::model::kafka::wire {

/// The records that were written since a trial began. Logs are never cleared, because the workers
/// that are kept between trials remember their positions.
class TrialRecords {
public:
    void next_trial(Node& node);

    /// Those at offsets in [from, to) that a consumer with this isolation sees.
    std::vector<Item*> between(Node& node, TopicPartition which, Offset from,
                               Offset to = std::numeric_limits<Offset>::max(),
                               Isolation isolation = Isolation::read_committed);
    Offset start_of(TopicPartition partition) const;
    /// The next owner of the partition starts where `auto.offset.reset` says.
    void expect_reset(TopicPartition partition) { resets_.insert(partition); }
    /// An owner fetches from here. After a reset, or if it `is_only_trace` of the consumer's
    /// progress, the records before count as committed.
    void note_position(TopicPartition partition, Offset offset, bool is_only_trace);
    void note_delivery(const std::string& id, const std::string& consumer);
    /// One for each topic, with its committed records.
    std::vector<Place> places(Node& node, const Memberships& memberships);
    /// The key and the value of an item of `places`.
    const OutgoingMessage& message(const std::string& id) const { return messages_.at(id); }

    static std::string id_of(const std::string& topic, std::int32_t partition, Offset offset);

private:
    std::map<TopicPartition, Offset> starts_;
    std::set<TopicPartition> resets_;
    std::map<TopicPartition, Offset> passed_;
    std::map<std::string, Item> items_;  ///< By id.
    std::map<std::string, OutgoingMessage> messages_;
};

/// The value, the key and the headers in one text, in which a message's key is searched.
std::string text_of(const WireRecord& record);

/// The record for the fields of --message. `@key` is its key, `@value` its value, and any other
/// `@NAME` a header. Without `@value`, the value is a JSON object of the remaining fields.
WireRecord record_of(const MessageFields& fields);

}  // namespace redeliver::model::kafka::wire
