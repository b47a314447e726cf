// Responses that carry only an error.
#include <algorithm>
#include <array>
#include <string_view>

#include "model/kafka/wire/handlers.h"

namespace redeliver::model::kafka::wire {
namespace {

/// The names of the fields of a request that lists partitions, and of its response.
struct PartitionFields {
    std::string_view request;
    std::string_view topics, topic_results, topic_name;
    /// `index` is empty if the request lists partitions as plain numbers.
    std::string_view partitions, index, partition_results, result_index;
    std::string_view error = "ErrorCode";
    /// A response field that must be set to -1 ("unknown") on error, because its default differs.
    std::string_view unknown = {};
};

// clang-format off
constexpr std::array<PartitionFields, 8> partition_fields = {{
    {"Produce", "TopicData", "Responses", "Name",
     "PartitionData", "Index", "PartitionResponses", "Index", "ErrorCode", "BaseOffset"},
    {"Fetch", "Topics", "Responses", "Topic",
     "Partitions", "Partition", "Partitions", "PartitionIndex", "ErrorCode", "HighWatermark"},
    {"ListOffsets", "Topics", "Topics", "Name",
     "Partitions", "PartitionIndex", "Partitions", "PartitionIndex"},
    {"OffsetForLeaderEpoch", "Topics", "Topics", "Topic",
     "Partitions", "Partition", "Partitions", "Partition"},
    {"OffsetCommit", "Topics", "Topics", "Name",
     "Partitions", "PartitionIndex", "Partitions", "PartitionIndex"},
    {"TxnOffsetCommit", "Topics", "Topics", "Name",
     "Partitions", "PartitionIndex", "Partitions", "PartitionIndex"},
    {"OffsetFetch", "Topics", "Topics", "Name",
     "PartitionIndexes", "", "Partitions", "PartitionIndex", "ErrorCode", "CommittedOffset"},
    {"AddPartitionsToTxn", "V3AndBelowTopics", "ResultsByTopicV3AndBelow", "Name",
     "Partitions", "", "ResultsByPartition", "PartitionIndex", "PartitionErrorCode"},
}};
// clang-format on

}  // namespace

Value error_response(const Request& request, Error error) {
    Value response;
    if (request.name() == "JoinGroup")
        response.set("ProtocolName", Value::null()).set("MemberId", request.body["MemberId"]);
    if (request.name() == "OffsetFetch" && request.version >= 2) {
        for (const Value& group : request.body["Groups"].items())
            response.add("Groups").set("GroupId", group["GroupId"]).set("ErrorCode", error);
        return response.set("ErrorCode", error);
    }
    const auto* const fields =
        std::ranges::find(partition_fields, request.name(), &PartitionFields::request);
    if (fields == partition_fields.end()) return response.set("ErrorCode", error);
    for (const Value& topic : request.body[fields->topics].items()) {
        Value& results =
            response.add(fields->topic_results).set(fields->topic_name, topic[fields->topic_name]);
        if (const Value* const id = topic.find("TopicId")) results.set("TopicId", *id);
        for (const Value& partition : topic[fields->partitions].items()) {
            Value& result = results.add(fields->partition_results).set(fields->error, error);
            result.set(fields->result_index,
                       fields->index.empty() ? partition : partition[fields->index]);
            if (!fields->unknown.empty()) result.set(fields->unknown, no_offset);
        }
    }
    return response;
}

Error error_at_other_node(const Request& request) {
    const std::string_view name = request.name();
    if (name == "Produce" || name == "Fetch" || name == "ListOffsets" ||
        name == "OffsetForLeaderEpoch")
        return Error::not_leader_or_follower;
    // InitProducerId without a transactional id needs no coordinator: any node can answer it.
    const Value* const transaction = request.body.find("TransactionalId");
    const bool is_for_coordinator = request.body.find("GroupId") != nullptr ||
                                    name == "AddPartitionsToTxn" ||
                                    (transaction != nullptr && !transaction->is_null());
    return is_for_coordinator ? Error::not_coordinator : Error::none;
}

}  // namespace redeliver::model::kafka::wire
