#include "model/kafka/core/group_coordinator.h"

#include <algorithm>
#include <iterator>

#include "sim/ensure.h"

namespace redeliver::model::kafka {

bool GroupCoordinator::Group::is_empty() const {
    return std::visit([](const auto& members) { return members.is_empty(); }, membership);
}

GroupCoordinator::GroupCoordinator(const GroupConfig& config) : config_(config) {
    sim::ensure(config.offsets_retention_check_interval > Duration{},
                "the interval between retention checks is positive");
}

void GroupCoordinator::set_partitions(TopicId topic, std::int32_t count) {
    if (topic >= partitions_by_topic_.size()) partitions_by_topic_.resize(topic + std::size_t{1});
    partitions_by_topic_[topic] = count;
    for (auto& [name, group] : groups_)
        if (ConsumerGroup* consumer = group.consumer()) consumer->refresh_topics();
}

void GroupCoordinator::join(RequestId request, const JoinGroup& join, Instant now) {
    Group* group = find(join.group);
    const bool is_classic = group != nullptr && group->classic() != nullptr;
    Error error = Error::none;
    if (join.group.empty())
        error = Error::invalid_group_id;
    else if (join.session_timeout < config_.min_session_timeout ||
             join.session_timeout > config_.max_session_timeout)
        error = Error::invalid_session_timeout;
    else if (!is_classic && group != nullptr && !group->is_empty())
        error = Error::inconsistent_group_protocol;
    else if (!is_classic && !join.member_id.empty())
        error = Error::unknown_member_id;
    if (error != Error::none) {
        answers_.add(request, JoinAnswer{.error = error, .member_id = join.member_id});
        return;
    }
    if (group == nullptr) group = &create(join.group, now);
    if (group->classic() == nullptr) group->membership.emplace<ClassicGroup>(config_);
    group->classic()->join(request, join, member_ids_, {now, answers_});
}

void GroupCoordinator::sync(RequestId request, const SyncGroup& sync, Instant now) {
    Group* group = find(sync.member.group);
    if (group == nullptr)
        answers_.add(request, SyncAnswer{.error = Error::unknown_member_id});
    else if (ConsumerGroup* consumer = group->consumer())
        answers_.add(request, SyncAnswer{.error = consumer->refuse_classic_request(sync.member)});
    else
        group->classic()->sync(request, sync, {now, answers_});
}

Error GroupCoordinator::heartbeat(const GroupMember& member, Instant now) {
    Group* group = find(member.group);
    if (group == nullptr) return Error::unknown_member_id;
    if (ConsumerGroup* consumer = group->consumer())
        return consumer->refuse_classic_request(member);
    return group->classic()->heartbeat(member, now);
}

Error GroupCoordinator::leave(const GroupMember& member, Instant now) {
    Group* group = find(member.group);
    if (group == nullptr) return Error::unknown_member_id;
    if (ClassicGroup* classic = group->classic()) return classic->leave(member, {now, answers_});
    return group->consumer()->leave(member, {now, partitions_by_topic_});
}

std::vector<DelayedAnswer> GroupCoordinator::take_answers() { return answers_.take(); }

ConsumerHeartbeatAnswer GroupCoordinator::heartbeat(const ConsumerHeartbeat& heartbeat,
                                                    Instant now) {
    if (const Error error = ConsumerGroup::validate(heartbeat); error != Error::none)
        return {.error = error};
    Group* group = find(heartbeat.member.group);
    if (group == nullptr || group->consumer() == nullptr) {
        const bool is_free = group == nullptr || group->is_empty();
        if (!is_free || heartbeat.member.generation != ConsumerHeartbeat::joins)
            return {.error = Error::group_id_not_found};
        if (group == nullptr) group = &create(heartbeat.member.group, now);
        group->membership.emplace<ConsumerGroup>(config_);
    }
    return group->consumer()->heartbeat(heartbeat, {now, partitions_by_topic_});
}

Error GroupCoordinator::commit(const GroupMember& member,
                               const std::vector<PartitionOffset>& offsets, Instant now) {
    return store(member, offsets, no_producer, now);
}

Error GroupCoordinator::commit(const GroupMember& member,
                               const std::vector<PartitionOffset>& offsets, ProducerEpoch producer,
                               Instant now) {
    if (producer.id == no_producer) return Error::invalid_request;
    return store(member, offsets, producer.id, now);
}

Error GroupCoordinator::store(const GroupMember& member,
                              const std::vector<PartitionOffset>& offsets, ProducerId producer,
                              Instant now) {
    const bool is_transactional = producer != no_producer;
    Group* group = find(member.group);
    if (group == nullptr) {
        if (member.generation >= 0)
            return is_transactional ? Error::illegal_generation : Error::group_id_not_found;
        group = &create(member.group, now);
    }
    Error error = Error::none;
    if (ClassicGroup* classic = group->classic())
        error = is_transactional ? classic->validate_transactional_commit(member)
                                 : classic->accept_commit(member, now);
    else
        error = is_transactional ? group->consumer()->validate_transactional_commit(member, offsets)
                                 : group->consumer()->validate_commit(member, offsets);
    if (error == Error::none) group->offsets.write(offsets, producer, now);
    return error;
}

void GroupCoordinator::complete_transaction(ProducerId producer, TransactionResult result) {
    for (auto& [name, group] : groups_) group.offsets.complete_transaction(producer, result);
}

PartitionOffset GroupCoordinator::committed(const std::string& group, TopicPartition partition,
                                            Stability stability) const {
    const auto found = groups_.find(group);
    if (found == groups_.end()) return {.partition = partition};
    const GroupOffsets& offsets = found->second.offsets;
    if (stability == Stability::stable && offsets.is_pending(partition))
        return {.partition = partition, .error = Error::unstable_offset_commit};
    return {.partition = partition, .offset = offsets.committed(partition)};
}

std::vector<PartitionOffset> GroupCoordinator::all_committed(const std::string& group,
                                                             Stability stability) const {
    std::vector<PartitionOffset> offsets;
    if (const auto found = groups_.find(group); found != groups_.end())
        for (const TopicPartition partition : found->second.offsets.partitions())
            offsets.push_back(committed(group, partition, stability));
    return offsets;
}

Error GroupCoordinator::validate_fetch(const GroupMember& member) const {
    const auto found = groups_.find(member.group);
    if (found == groups_.end()) return Error::none;
    const auto* consumer = std::get_if<ConsumerGroup>(&found->second.membership);
    return consumer == nullptr ? Error::none : consumer->validate_fetch(member);
}

bool GroupCoordinator::expel(const std::string& group, const std::string& member_id, Instant now) {
    return leave({.group = group, .member_id = member_id}, now) == Error::none;
}

std::vector<GroupDescription> GroupCoordinator::describe() const {
    std::vector<GroupDescription> descriptions;
    for (const auto& [name, group] : groups_) {
        descriptions.push_back(
            std::visit([](const auto& members) { return members.describe(); }, group.membership));
        descriptions.back().name = name;
    }
    return descriptions;
}

std::optional<Instant> GroupCoordinator::next_deadline() const {
    if (groups_.empty()) return std::nullopt;
    Instant first = retention_check_;
    for (const auto& [name, group] : groups_)
        std::visit([&](const auto& members) { first = std::min(first, members.next_deadline()); },
                   group.membership);
    return first;
}

void GroupCoordinator::expire(Instant now) {
    for (auto& [name, group] : groups_) {
        if (ClassicGroup* classic = group.classic())
            classic->expire({now, answers_});
        else
            group.consumer()->expire({now, partitions_by_topic_});
    }
    if (retention_check_ > now) return;
    delete_expired_offsets(now);
    schedule_retention_check(now);
}

void GroupCoordinator::delete_expired_offsets(Instant now) {
    for (auto next = groups_.begin(); next != groups_.end();) {
        Group& group = next->second;
        group.offsets.expire([&](TopicId topic, Instant committed_at) {
            std::optional<Instant> unused_since = committed_at;
            if (const ClassicGroup* classic = group.classic())
                unused_since = classic->unused_since(committed_at);
            else if (group.consumer()->is_subscribed_to(topic))
                unused_since.reset();
            return unused_since && now - *unused_since >= config_.offsets_retention;
        });
        next = group.is_empty() && group.offsets.is_empty() ? groups_.erase(next) : std::next(next);
    }
}

void GroupCoordinator::schedule_retention_check(Instant now) {
    const Duration interval = config_.offsets_retention_check_interval;
    retention_check_ = now + interval - (now - loaded_at_) % interval;
}

void GroupCoordinator::fail_over(Instant now) {
    answers_ = {};
    for (auto& [name, group] : groups_)
        std::visit([&](auto& members) { members.fail_over(now); }, group.membership);
    loaded_at_ = now;
    schedule_retention_check(now);
}

GroupCoordinator::Group* GroupCoordinator::find(const std::string& name) {
    const auto found = groups_.find(name);
    return found == groups_.end() ? nullptr : &found->second;
}

GroupCoordinator::Group& GroupCoordinator::create(const std::string& name, Instant now) {
    if (groups_.empty()) schedule_retention_check(now);
    return groups_.emplace(name, Group{.membership = ClassicGroup{config_}}).first->second;
}

}  // namespace redeliver::model::kafka
