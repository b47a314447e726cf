#include "model/kafka/wire/assignments.h"

#include <algorithm>
#include <array>

#include "model/kafka/wire/bytes.h"

namespace redeliver::model::kafka::wire {
namespace {

using namespace std::string_view_literals;

/// Other assignors, such as that of Kafka Streams, say in their user data what each member does.
constexpr std::array plain_assignors = {"range"sv, "roundrobin"sv, "RoundRobinAssigner"sv,
                                        "sticky"sv, "cooperative-sticky"sv};
/// Version 0, no topics and no user data.
constexpr std::string_view empty_assignment = "\0\0\0\0\0\0\0\0\0\0"sv;

/// Whether two members of the group subscribe to the same topics.
bool read_the_same(const Node& node, const std::string& name, const std::string& one,
                   const std::string& other) {
    std::set<std::vector<std::string>> subscriptions;
    for (const GroupDescription& group : node.groups.describe())
        for (const GroupDescription::Member& member : group.members)
            if (group.name == name && (member.id == one || member.id == other))
                subscriptions.insert(topics_in(member.metadata));
    return subscriptions.size() == 1;
}

}  // namespace

std::vector<std::string> topics_in(std::string_view subscription) try {
    ByteReader in(subscription);
    in.integer(2);
    std::vector<std::string> topics;
    for (std::int64_t left = in.integer(4); left > 0; --left)
        topics.emplace_back(in.take(in.integer(2)));
    std::erase_if(topics, [](const std::string& name) { return !is_valid_topic_name(name); });
    return topics;
} catch (const Malformed&) {
    return {};
}

std::set<TopicPartition> partitions_in(Node& node, std::string_view assignment) try {
    ByteReader in(assignment);
    in.integer(2);
    std::set<TopicPartition> partitions;
    for (std::int64_t topics = in.integer(4); topics > 0; --topics) {
        const std::string topic(in.take(in.integer(2)));
        for (std::int64_t left = in.integer(4); left > 0; --left)
            if (const auto found = node.locate(topic, static_cast<std::int32_t>(in.integer(4))))
                partitions.insert(*found);
    }
    return partitions;
} catch (const Malformed&) {
    return {};
}

void hand_over(Node& node, SyncGroup& sync) {
    using Assignment = SyncGroup::Assignment;
    const auto group = node.group_details.find(sync.member.group);
    if (group == node.group_details.end() || !group->second.handover || sync.assignments.size() < 2)
        return;
    GroupDetails& details = group->second;
    GroupDetails::Handover handover = *std::exchange(details.handover, {});
    const auto giver = std::ranges::find(sync.assignments, handover.member, &Assignment::member_id);
    const auto was_owned = [&](TopicPartition each) { return handover.partitions.contains(each); };
    if (giver == sync.assignments.end() ||
        !std::ranges::contains(plain_assignors, details.protocol) ||
        std::ranges::none_of(partitions_in(node, giver->assignment), was_owned))
        return;
    // Cooperative members work on during a rebalance. So one round takes a partition away, and only
    // the next, for which its owner asks, may give it to another.
    const bool is_cooperative = details.protocol.starts_with("cooperative");
    if (is_cooperative && !std::exchange(handover.is_revoked, true)) {
        giver->assignment = empty_assignment;
        details.handover = std::move(handover);
        return;
    }
    const auto taker = std::ranges::find_if(sync.assignments, [&](const Assignment& each) {
        return &each != &*giver && partitions_in(node, each.assignment).empty() &&
               read_the_same(node, sync.member.group, each.member_id, giver->member_id);
    });
    if (taker != sync.assignments.end()) std::swap(giver->assignment, taker->assignment);
}

}  // namespace redeliver::model::kafka::wire
