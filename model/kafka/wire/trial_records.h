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

/// The records that were written since a trial began. `next_trial` does not clear the logs, because
/// workers that keep running between trials remember their positions.
class TrialRecords {
public:
    void next_trial(Node& node);

    /// This trial's records at offsets in [from, to) that a consumer with this isolation sees.
    std::vector<Item*> between(Node& node, TopicPartition which, Offset from,
                               Offset to = std::numeric_limits<Offset>::max(),
                               Isolation isolation = Isolation::read_committed);
    Offset start_of(TopicPartition partition) const;
    /// Notes that the partition's next owner will start where `auto.offset.reset` says.
    void expect_reset(TopicPartition partition) { resets_.insert(partition); }
    /// Notes that the partition's owner fetches from `offset`. The records before it count as
    /// committed in two cases: after `expect_reset`, and if `commits_no_offsets`, which means that
    /// the consumer commits no offsets and only its fetches show its progress.
    void note_position(TopicPartition partition, Offset offset, bool commits_no_offsets);
    void note_delivery(const std::string& id, const std::string& consumer);
    /// Lists this trial's records and their delivery state, in one `Place` for each topic that has
    /// any. Records of open or aborted transactions are left out.
    std::vector<Place> places(Node& node, const Memberships& memberships);
    /// The key and value of the record with this id, as listed by `places`.
    const OutgoingMessage& message(const std::string& id) const { return messages_.at(id); }

    static std::string id_of(const std::string& topic, std::int32_t partition, Offset offset);

private:
    std::map<TopicPartition, Offset> starts_;
    std::set<TopicPartition> resets_;
    std::map<TopicPartition, Offset> passed_;
    std::map<std::string, Item> items_;  ///< By id.
    std::map<std::string, OutgoingMessage> messages_;
};

/// Joins the record's value, key and headers into one text. `redeliver test` searches this text to
/// find the message that the record belongs to.
std::string text_of(const WireRecord& record);

/// Builds a record from the fields that the user gave with --message. A field named `@key` sets the
/// record's key, one named `@value` its value, and any other `@NAME` the header NAME. Without
/// `@value`, the value is a JSON object of the remaining fields.
WireRecord record_of(const MessageFields& fields);

}  // namespace redeliver::model::kafka::wire
