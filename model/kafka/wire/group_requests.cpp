// Handlers for group membership in both protocols, and for the requests that describe groups.

#include <algorithm>
#include <iterator>

#include "model/kafka/wire/assignments.h"
#include "model/kafka/wire/handlers.h"
#include "sim/ascii.h"

namespace redeliver::model::kafka::wire {
namespace {

GroupMember classic_member_in(const Value& body) {
    return {body["GroupId"].text(), body["MemberId"].text(), body["GenerationId"].int32(),
            body["GroupInstanceId"].nullable_text()};
}

const GroupDescription* find_group(const std::vector<GroupDescription>& groups,
                                   const std::string& name) {
    const auto found = std::ranges::find(groups, name, &GroupDescription::name);
    return found == groups.end() ? nullptr : &*found;
}

/// Stores the client id and host of a member. When the member is new, also drops the details of
/// members that have left the group.
GroupDetails::Member& remember_member(const Call& call, const std::string& id) {
    const std::string& name = call.body["GroupId"].text();
    auto& members = call.node.group_details[name].members;
    if (!members.contains(id)) {
        const std::vector<GroupDescription> groups = call.node.groups.describe();
        std::map<std::string, GroupDetails::Member> present;
        if (const GroupDescription* const group = find_group(groups, name))
            for (const GroupDescription::Member& member : group->members)
                present.insert(members.extract(member.id));
        members = std::move(present);
    }
    GroupDetails::Member& member = members[id];
    member.client_id = call.request.client_id;
    member.host = call.peer.client_host;
    return member;
}

Value join_response(const Call& call, const JoinAnswer& answer) {
    Value response;
    response.set("ErrorCode", answer.error).set("GenerationId", answer.generation);
    response.set("Leader", answer.leader).set("MemberId", answer.member_id);
    if (answer.error != Error::none) return response.set("ProtocolName", Value::null());

    GroupDetails& details = call.node.group_details[call.body["GroupId"].text()];
    details.protocol_type = call.body["ProtocolType"].text();
    details.protocol = answer.protocol;
    remember_member(call, answer.member_id).instance_id =
        call.body["GroupInstanceId"].nullable_text();
    response.set("ProtocolType", details.protocol_type).set("ProtocolName", answer.protocol);
    for (const JoinAnswer::Member& member : answer.members)
        response.add("Members")
            .set("MemberId", member.id)
            .set_nullable("GroupInstanceId", member.instance_id)
            .set("Metadata", member.metadata);
    return response;
}

Value sync_response(const Call& call, const SyncAnswer& answer) {
    Value response;
    response.set("ErrorCode", answer.error).set("Assignment", answer.assignment);
    if (answer.error != Error::none) return response;
    const GroupDetails& details = call.node.group_details[call.body["GroupId"].text()];
    return response.set("ProtocolType", details.protocol_type)
        .set("ProtocolName", details.protocol);
}

/// The topics that a heartbeat's sender subscribes to. A member sends them only when they change,
/// so this falls back on the stored names. Names are stored instead of ids, because a topic that is
/// deleted and created again gets a new id.
std::optional<std::vector<std::string>> subscription_of(const Call& call) {
    const Value& sent = call.body["SubscribedTopicNames"];
    if (!sent.is_null()) {
        std::vector<std::string> names;
        for (const Value& name : sent.items()) names.push_back(name.text());
        return names;
    }
    const auto group = call.node.group_details.find(call.body["GroupId"].text());
    if (group == call.node.group_details.end() || call.body["MemberEpoch"].number() <= 0)
        return std::nullopt;
    const auto member = group->second.members.find(call.body["MemberId"].text());
    if (member == group->second.members.end()) return std::nullopt;
    return member->second.topics;
}

std::vector<TopicPartition> owned_in(const Node& node, const Value& topics) {
    std::vector<TopicPartition> owned;
    for (const Value& entry : topics.items())
        if (const HostedTopic* const topic = node.topic_with_uuid(entry["TopicId"].text()))
            for (const Value& index : entry["Partitions"].items())
                owned.push_back({topic->id, index.int32()});
    return owned;
}

enum class TopicNames : std::uint8_t { left_out, included };

/// Groups the partitions by topic for a response. `partitions` must be sorted.
Value assignment_of(const Node& node, const std::vector<TopicPartition>& partitions,
                    TopicNames names) {
    Value assignment;
    for (std::size_t next = 0; next < partitions.size();) {
        const HostedTopic& topic = node.topics()[partitions[next].topic];
        Value& entry = assignment.add("TopicPartitions").set("TopicId", topic.uuid());
        if (names == TopicNames::included) entry.set("TopicName", topic.name);
        for (; next < partitions.size() && partitions[next].topic == topic.id; ++next)
            entry.add("Partitions", Value(partitions[next].partition));
    }
    return assignment;
}

bool passes_filter(const Value& filter, std::string_view word) {
    for (const Value& wanted : filter.items())
        if (std::ranges::equal(wanted.text(), word, {}, sim::lower_letter, sim::lower_letter))
            return true;
    return filter.items().empty();
}

Value& add_described_member(Value& group, const std::string& id,
                            const GroupDetails::Member& details) {
    return group.add("Members")
        .set("MemberId", id)
        .set("ClientId", details.client_id)
        .set("ClientHost", "/" + details.host);
}

}  // namespace

void join_group(const Call& call, RequestId id) {
    const Value& body = call.body;
    // The member id starts with the client id, and must fit into a protocol string.
    constexpr std::size_t longest_client_id = 255;
    JoinGroup join{.group = body["GroupId"].text(),
                   .member_id = body["MemberId"].text(),
                   .client_id = call.request.client_id.substr(0, longest_client_id),
                   .instance_id = body["GroupInstanceId"].nullable_text(),
                   .session_timeout = milliseconds_in(body["SessionTimeoutMs"]),
                   .rebalance_timeout = milliseconds_in(body["RebalanceTimeoutMs"]),
                   .protocol_type = body["ProtocolType"].text(),
                   .can_join_again = call.request.version >= 4};
    if (join.rebalance_timeout < Duration{}) join.rebalance_timeout = join.session_timeout;
    for (const Value& protocol : body["Protocols"].items())
        join.protocols.push_back({protocol["Name"].text(), protocol["Metadata"].text()});
    call.node.groups.join(id, join, call.node.now());
    // DescribeGroups shows a new member while it still waits for its answer.
    const std::vector<GroupDescription> groups = call.node.groups.describe();
    if (const GroupDescription* const group = find_group(groups, join.group))
        for (const GroupDescription::Member& member : group->members)
            if (!call.node.group_details[join.group].members.contains(member.id))
                remember_member(call, member.id).instance_id = join.instance_id;
}

Error check_sync_group(const Call& call) {
    const std::string& group = call.body["GroupId"].text();
    if (group.empty()) return Error::invalid_group_id;
    const auto details = call.node.group_details.find(group);
    if (details == call.node.group_details.end() ||
        !details->second.members.contains(call.body["MemberId"].text()))
        return Error::none;
    const auto differs = [&](const char* field, const std::string& chosen) {
        return !call.body[field].is_null() && call.body[field].text() != chosen;
    };
    return differs("ProtocolType", details->second.protocol_type) ||
                   differs("ProtocolName", details->second.protocol)
               ? Error::inconsistent_group_protocol
               : Error::none;
}

void sync_group(const Call& call, RequestId id) {
    SyncGroup sync{.member = classic_member_in(call.body)};
    for (const Value& entry : call.body["Assignments"].items())
        sync.assignments.push_back({entry["MemberId"].text(), entry["Assignment"].text()});
    hand_over(call.node, sync);
    call.node.groups.sync(id, sync, call.node.now());
}

Value delayed_response(const Call& call, const DelayedAnswer& answer) {
    if (const auto* const join = std::get_if<JoinAnswer>(&answer.answer))
        return join_response(call, *join);
    return sync_response(call, std::get<SyncAnswer>(answer.answer));
}

Value heartbeat(const Call& call) {
    if (call.body["GroupId"].text().empty())
        return error_response(call.request, Error::invalid_group_id);
    return Value().set("ErrorCode",
                       call.node.groups.heartbeat(classic_member_in(call.body), call.node.now()));
}

Value leave_group(const Call& call) {
    Node& node = call.node;
    const std::string& group = call.body["GroupId"].text();
    if (group.empty()) return error_response(call.request, Error::invalid_group_id);
    Value response;
    if (call.request.version < 3)
        return response.set("ErrorCode",
                            node.groups.leave({group, call.body["MemberId"].text()}, node.now()));
    for (const Value& member : call.body["Members"].items()) {
        const GroupMember leaving{group, member["MemberId"].text(), no_epoch,
                                  member["GroupInstanceId"].nullable_text()};
        response.add("Members", member).set("ErrorCode", node.groups.leave(leaving, node.now()));
    }
    return response;
}

Value consumer_group_heartbeat(const Call& call) {
    Node& node = call.node;
    const Value& body = call.body;
    Value response;
    if (!body["SubscribedTopicRegex"].text().empty()) {
        call.reply.problem =
            "subscribes by a regular expression that the broker must evaluate: name the topics, or "
            "set group.protocol to classic";
        return response.set("ErrorCode", Error::invalid_request)
            .set("ErrorMessage", "this broker does not evaluate regular expressions");
    }
    ConsumerHeartbeat request{
        .member = {body["GroupId"].text(), body["MemberId"].text(), body["MemberEpoch"].int32(),
                   body["InstanceId"].nullable_text()},
        .assignor = body["ServerAssignor"].nullable_text()};
    // From version 1 on, the client chooses its id (KIP-1082).
    if (call.request.version == 0 && request.member.member_id.empty())
        request.member.member_id = node.new_member_id();
    if (body["RebalanceTimeoutMs"].number() >= 0)
        request.rebalance_timeout = milliseconds_in(body["RebalanceTimeoutMs"]);
    if (!body["TopicPartitions"].is_null()) request.owned = owned_in(node, body["TopicPartitions"]);
    const std::optional<std::vector<std::string>> topics = subscription_of(call);
    if (topics) {
        request.topics.emplace();
        for (const std::string& name : *topics)
            if (is_valid_topic_name(name)) request.topics->push_back(node.reserve(name).id);
    }

    const ConsumerHeartbeatAnswer answer = node.groups.heartbeat(request, node.now());
    if (answer.error != Error::none) return response.set("ErrorCode", answer.error);
    GroupDetails::Member& member = remember_member(call, request.member.member_id);
    member.epoch = answer.member_epoch;
    if (topics) member.topics = *topics;
    if (!body["RackId"].is_null()) member.rack = body["RackId"].text();
    if (request.member.instance_id) member.instance_id = request.member.instance_id;
    GroupDetails& details = node.group_details[request.member.group];
    details.protocol_type = "consumer";
    if (request.member.generation == ConsumerHeartbeat::joins)
        details.protocol = request.assignor.value_or("uniform");

    response.set("MemberId", request.member.member_id).set("MemberEpoch", answer.member_epoch);
    response.set("HeartbeatIntervalMs", answer.heartbeat_interval / std::chrono::milliseconds{1});
    if (answer.assignment)
        response.set("Assignment", assignment_of(node, *answer.assignment, TopicNames::left_out));
    return response;
}

Value list_groups(const Call& call) {
    Value response;
    for (const GroupDescription& group : call.node.groups.describe()) {
        const std::string_view type = group.is_classic ? "classic" : "consumer";
        if (!passes_filter(call.body["StatesFilter"], group.state) ||
            !passes_filter(call.body["TypesFilter"], type))
            continue;
        Value& entry = response.add("Groups").set("GroupId", group.name);
        entry.set("ProtocolType", call.node.group_details[group.name].protocol_type);
        entry.set("GroupState", group.state).set("GroupType", type);
    }
    return response;
}

Value describe_groups(const Call& call) {
    const std::vector<GroupDescription> groups = call.node.groups.describe();
    Value response;
    for (const Value& name : call.body["Groups"].items()) {
        Value& entry = response.add("Groups").set("GroupId", name);
        const GroupDescription* const group = find_group(groups, name.text());
        if (group == nullptr || !group->is_classic) {
            entry.set("GroupState", "Dead");
            continue;
        }
        GroupDetails& details = call.node.group_details[group->name];
        const bool is_stable = group->state == "Stable";
        entry.set("GroupState", group->state).set("ProtocolType", details.protocol_type);
        if (is_stable) entry.set("ProtocolData", details.protocol);
        for (const GroupDescription::Member& member : group->members) {
            const GroupDetails::Member& known = details.members[member.id];
            Value& described = add_described_member(entry, member.id, known);
            described.set_nullable("GroupInstanceId", known.instance_id);
            described.set("MemberAssignment", member.assignment);
            if (is_stable) described.set("MemberMetadata", member.metadata);
        }
    }
    return response;
}

Value consumer_group_describe(const Call& call) {
    const std::vector<GroupDescription> groups = call.node.groups.describe();
    Value response;
    for (const Value& name : call.body["GroupIds"].items()) {
        Value& entry = response.add("Groups").set("GroupId", name);
        const GroupDescription* const group = find_group(groups, name.text());
        if (group == nullptr || group->is_classic) {
            entry.set("ErrorCode", Error::group_id_not_found);
            continue;
        }
        GroupDetails& details = call.node.group_details[group->name];
        entry.set("GroupState", group->state).set("AssignorName", details.protocol);
        entry.set("GroupEpoch", group->generation).set("AssignmentEpoch", group->generation);
        for (const GroupDescription::Member& member : group->members) {
            const GroupDetails::Member& known = details.members[member.id];
            Value& described = add_described_member(entry, member.id, known);
            described.set_nullable("InstanceId", known.instance_id).set("MemberEpoch", known.epoch);
            described.set_nullable("RackId", known.rack).set("SubscribedTopicRegex", "");
            for (const std::string& topic : known.topics)
                described.add("SubscribedTopicNames", Value(topic));
            // The model does not expose the target assignment, so report the current one. They are
            // equal once the group is stable.
            described.set("TargetAssignment",
                          assignment_of(call.node, member.partitions, TopicNames::included));
            std::vector<TopicPartition> held;
            std::ranges::merge(member.partitions, member.revoking, std::back_inserter(held));
            described.set("Assignment", assignment_of(call.node, held, TopicNames::included));
        }
    }
    return response;
}

}  // namespace redeliver::model::kafka::wire
