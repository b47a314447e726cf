#include "model/kafka/wire/memberships.h"

#include <algorithm>

#include "model/kafka/wire/assignments.h"

namespace redeliver::model::kafka::wire {

void Memberships::reset() {
    members_.clear();
    subscriptions_.clear();
    assigned_.clear();
}

bool Memberships::uses_manual_assignment() const {
    // A few fetches without a group do not prove manual assignment: a library may read a settings
    // topic before it joins. An empty fetch takes 500 ms, so twelve take about 6 s.
    constexpr std::uint64_t enough_fetches = 12;
    return !has_seen_member_ && fetch_count_ >= enough_fetches;
}

void Memberships::subscribe(const std::string& group, const std::string& topic) {
    if (std::ranges::count(subscriptions_, Subscription(group, topic)) == 0)
        subscriptions_.emplace_back(group, topic);
}

void Memberships::update(Node& node, std::uint16_t port) {
    auto before = std::exchange(members_, {});
    for (const GroupDescription& group : node.groups.describe())
        for (const GroupDescription::Member& each : group.members) {
            const auto key = std::pair(group.name, each.id);
            Member& member = members_[key] =
                before.contains(key) ? before[key] : Member{{group.name, each.id}, port};
            if (std::exchange(member.group_generation, group.generation) != group.generation)
                member.fetched.clear();
            member.is_stable = group.state == "Stable";
            const GroupDetails::Member& details = node.group_details[group.name].members[each.id];
            member.identity.instance_id = details.instance_id;
            if (group.is_classic) {
                member.identity.generation = group.generation;
                if (!each.metadata.empty()) member.topics = topics_in(each.metadata);
                // During a rebalance, a member still works on the partitions that it had.
                if (member.is_stable) member.owned = partitions_in(node, each.assignment);
            } else {
                member.identity.generation = details.epoch;
                member.topics = details.topics;
                member.owned = {each.partitions.begin(), each.partitions.end()};
            }
            has_moved_partition_ |=
                before.contains(key) && !std::ranges::includes(member.owned, before[key].owned);
            if (!std::exchange(has_seen_member_, true)) {
                subscriptions_.clear();
                assigned_.clear();
            }
            for (const std::string& topic : member.topics) subscribe(group.name, topic);
        }
}

bool Memberships::note_fetch(Node& node, std::uint16_t port, TopicPartition partition,
                             bool is_new) {
    if (uses_manual_assignment()) {
        assigned_[port].insert(partition);
        subscribe("", node.topics()[partition.topic].name);
        return true;
    }
    bool is_owner = false;
    for (auto& [key, member] : members_) {
        if (member.port != port || !member.owned.contains(partition)) continue;
        is_owner = true;
        if (member.is_stable && is_new) member.fetched.insert(partition);
    }
    return is_owner;
}

void Memberships::end_sessions(Node& node, std::uint16_t port) {
    for (const auto& [key, member] : members_)
        if (member.port == port) node.groups.expel(key.first, key.second, node.now());
    assigned_.erase(port);
    update(node, 0);
}

void Memberships::plan_handovers(Node& node, std::uint16_t port) const {
    for (const auto& [key, member] : members_)
        if (member.port == port && !member.owned.empty())
            node.group_details[key.first].handover = {key.second, member.owned};
}

void Memberships::forget_handovers(Node& node) {
    has_moved_partition_ = false;
    for (auto& [name, details] : node.group_details) details.handover.reset();
}

std::vector<std::pair<GroupMember, TopicPartition>> Memberships::committers(
    std::optional<std::uint16_t> port) const {
    std::vector<std::pair<GroupMember, TopicPartition>> found;
    for (const auto& [key, member] : members_)
        for (const TopicPartition which : member.owned)
            if (member.port == port.value_or(member.port))
                found.emplace_back(member.identity, which);
    for (const auto& [owner, partitions] : assigned_)
        for (const TopicPartition which : partitions)
            if (owner == port.value_or(owner) && !last_offsets_group_.empty())
                found.emplace_back(GroupMember{last_offsets_group_}, which);
    return found;
}

void Memberships::commit_everything(Node& node) const {
    for (const auto& [member, which] : committers())
        if (const Partition* const partition = node.partition(which))
            node.groups.commit(member, {{which, partition->replica.log().end_offset()}},
                               node.now());
}

void Memberships::forget_replaced_groups() {
    const auto is_new = [&](const Subscription& each) {
        return std::ranges::count(first_subscriptions_, each) == 0;
    };
    const std::vector<Subscription> all = subscriptions_;
    std::erase_if(subscriptions_, [&](const Subscription& own) {
        const auto replaces_it = [&](const Subscription& other) {
            return other.second == own.second && has_members(other.first) &&
                   (is_new(own) || is_new(other));
        };
        return !has_members(own.first) && std::ranges::any_of(all, replaces_it);
    });
}

bool Memberships::is_balanced(Node& node) const {
    std::set<std::pair<std::string, TopicPartition>> fetched;
    for (const auto& [key, member] : members_) {
        if (!member.is_stable) return false;
        for (const TopicPartition partition : member.fetched) fetched.emplace(key.first, partition);
    }
    for (const auto& [key, member] : members_)
        for (const std::string& name : member.topics) {
            const HostedTopic* const topic = node.topic(name);
            for (std::int32_t i = 0; topic && i < std::ssize(topic->partitions); ++i)
                if (!fetched.contains({key.first, {topic->id, i}})) return false;
        }
    return !members_.empty() || !assigned_.empty();
}

std::optional<ConsumerGroups::Unfetched> Memberships::unfetched_partition(Node& node) const {
    if (std::ranges::any_of(members_, [](const auto& each) { return !each.second.is_stable; }))
        return {};
    for (const auto& [key, member] : members_)
        for (const TopicPartition which : member.owned)
            if (!member.fetched.contains(which))
                return {{member.port, node.topics()[which.topic].name, which.partition}};
    return {};
}

bool Memberships::has_members(const std::string& group) const {
    if (group.empty()) return !assigned_.empty();
    return std::ranges::any_of(members_,
                               [&](const auto& each) { return each.first.first == group; });
}

std::set<std::uint16_t> Memberships::ports() const {
    std::set<std::uint16_t> ports;
    for (const auto& [key, member] : members_) ports.insert(member.port);
    for (const auto& [port, partitions] : assigned_) ports.insert(port);
    return ports;
}

std::vector<std::string> Memberships::readers_of(const std::string& topic) const {
    std::vector<std::string> groups;
    for (const auto& [group, name] : subscriptions_)
        if (name == topic) groups.push_back(group);
    return groups;
}

}  // namespace redeliver::model::kafka::wire
