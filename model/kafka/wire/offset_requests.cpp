// Handlers for the requests that commit and fetch a group's offsets.

#include "model/kafka/wire/handlers.h"

namespace redeliver::model::kafka::wire {
namespace {

/// `offset.metadata.max.bytes`
constexpr std::size_t max_offset_metadata_bytes = 4096;

GroupMember committer_in(const Value& body) {
    return {body["GroupId"].text(), body["MemberId"].text(),
            body["GenerationIdOrMemberEpoch"].int32(), body["GroupInstanceId"].nullable_text()};
}

/// Validates one partition of a commit. An error does not affect the other partitions.
Error check_commit_of(Node& node, const Value& topic, const Value& partition) {
    if (!node.locate(topic["Name"].text(), partition["PartitionIndex"].int32()))
        return Error::unknown_topic_or_partition;
    const bool is_too_large =
        partition["CommittedMetadata"].text().size() > max_offset_metadata_bytes;
    return is_too_large ? offset_metadata_too_large : Error::none;
}

PartitionOffset offset_in(Node& node, const Value& topic, const Value& partition) {
    return {*node.locate(topic["Name"].text(), partition["PartitionIndex"].int32()),
            partition["CommittedOffset"].number()};
}

std::vector<PartitionOffset> valid_offsets_in(const Call& call) {
    std::vector<PartitionOffset> offsets;
    for (const Value& topic : call.body["Topics"].items())
        for (const Value& partition : topic["Partitions"].items())
            if (check_commit_of(call.node, topic, partition) == Error::none)
                offsets.push_back(offset_in(call.node, topic, partition));
    return offsets;
}

void keep_metadata(Node& node, const std::string& group, PartitionOffset offset,
                   const std::string& text) {
    auto& texts = node.group_details[group].offset_metadata[offset.partition];
    const Offset committed = node.groups.committed(group, offset.partition).offset;
    std::erase_if(texts, [&](const auto& entry) { return entry.first != committed; });
    texts[offset.offset] = text;
}

std::string_view metadata_of(Node& node, const std::string& group, PartitionOffset offset) {
    if (offset.offset == no_offset) return {};
    const auto& texts = node.group_details[group].offset_metadata[offset.partition];
    const auto found = texts.find(offset.offset);
    return found == texts.end() ? std::string_view{} : found->second;
}

/// Builds the response to a commit, and stores the metadata of the accepted offsets. `error` is the
/// coordinator's result for the offsets that were valid.
Value finish_commit(const Call& call, Error error) {
    Value response;
    for (const Value& topic : call.body["Topics"].items()) {
        Value& results = response.add("Topics").set("Name", topic["Name"]);
        for (const Value& partition : topic["Partitions"].items()) {
            Error own = check_commit_of(call.node, topic, partition);
            if (own == Error::none) own = error;
            if (own == Error::none)
                keep_metadata(call.node, call.body["GroupId"].text(),
                              offset_in(call.node, topic, partition),
                              partition["CommittedMetadata"].text());
            results.add("Partitions")
                .set("PartitionIndex", partition["PartitionIndex"])
                .set("ErrorCode", own);
        }
    }
    return response;
}

void add_fetched_offset(Value& topic, Node& node, const std::string& group,
                        PartitionOffset offset) {
    Value& result = topic.add("Partitions").set("PartitionIndex", offset.partition.partition);
    result.set("CommittedOffset", offset.offset).set("ErrorCode", offset.error);
    result.set("Metadata", metadata_of(node, group, offset));
}

/// Answers OffsetFetch for one group. Up to version 7, `wanted` and `result` are the whole request
/// and response. In later versions, each is one entry of `Groups`.
void fetch_offsets_of_group(const Call& call, const Value& wanted, Value& result) {
    using Stability = GroupCoordinator::Stability;
    Node& node = call.node;
    const std::string& group = wanted["GroupId"].text();
    const Stability stability =
        call.body["RequireStable"].is_true() ? Stability::stable : Stability::any;
    if (wanted["Topics"].is_null()) {
        const std::vector<PartitionOffset> all = node.groups.all_committed(group, stability);
        for (std::size_t next = 0; next < all.size();) {
            const HostedTopic& topic = node.topics()[all[next].partition.topic];
            Value results;
            for (; next < all.size() && all[next].partition.topic == topic.id; ++next)
                add_fetched_offset(results, node, group, all[next]);
            if (!topic.partitions.empty()) result.add("Topics", results.set("Name", topic.name));
        }
    }
    for (const Value& topic : wanted["Topics"].items()) {
        Value& results = result.add("Topics").set("Name", topic["Name"]);
        for (const Value& index : topic["PartitionIndexes"].items()) {
            PartitionOffset offset{.partition = {.partition = index.int32()}};
            if (const auto which = node.locate(topic["Name"].text(), index.int32()))
                offset = node.groups.committed(group, *which, stability);
            add_fetched_offset(results, node, group, offset);
        }
    }
}

}  // namespace

Value offset_commit(const Call& call) {
    const GroupMember member = committer_in(call.body);
    if (call.request.version < 9)
        for (const GroupDescription& group : call.node.groups.describe())
            if (group.name == member.group && !group.is_classic &&
                std::ranges::count(group.members, member.member_id, &GroupDescription::Member::id) >
                    0)
                return finish_commit(call, Error::unsupported_version);
    Error error = call.node.groups.commit(member, valid_offsets_in(call), call.node.now());
    if (error == Error::group_id_not_found && call.request.version < 9)
        error = Error::illegal_generation;
    return finish_commit(call, error);
}

Value txn_offset_commit(const Call& call) {
    Node& node = call.node;
    const GroupMember member = committer_in(call.body);
    const ProducerEpoch producer = producer_in(call.body["ProducerId"], call.body["ProducerEpoch"]);
    Error error =
        node.transactions.verify(call.body["TransactionalId"].text(), producer, member.group);
    if (error == Error::none)
        error = node.groups.commit(member, valid_offsets_in(call), producer, node.now());
    return finish_commit(call, error);
}

Value offset_fetch(const Call& call) {
    Value response;
    if (call.request.version < 8) fetch_offsets_of_group(call, call.body, response);
    for (const Value& wanted : call.body["Groups"].items()) {
        const Error error = call.node.groups.validate_fetch(
            {wanted["GroupId"].text(), wanted["MemberId"].text(), wanted["MemberEpoch"].int32()});
        Value& result =
            response.add("Groups").set("GroupId", wanted["GroupId"]).set("ErrorCode", error);
        if (error == Error::none) fetch_offsets_of_group(call, wanted, result);
    }
    return response;
}

}  // namespace redeliver::model::kafka::wire
