#include "model/kafka/core/consumer_group.h"

#include <algorithm>
#include <utility>

// Membership, fencing and timers. Assignments are in consumer_reconciliation.cpp.
namespace redeliver::model::kafka {

namespace {

std::vector<TopicPartition> without_epochs(const std::map<TopicPartition, Epoch>& partitions) {
    std::vector<TopicPartition> list;
    list.reserve(partitions.size());
    for (const auto& [partition, epoch] : partitions) list.push_back(partition);
    return list;
}

}  // namespace

bool ConsumerGroup::Member::is_subscribed_to(TopicId topic) const {
    return std::ranges::binary_search(topics, topic);
}

ConsumerGroup::ConsumerGroup(const GroupConfig& config) : config_(config) {}

Error ConsumerGroup::validate(const ConsumerHeartbeat& request) {
    const GroupMember& sender = request.member;
    const Epoch lowest =
        sender.instance_id ? ConsumerHeartbeat::leaves_temporarily : ConsumerHeartbeat::leaves;
    if (sender.group.empty() || sender.member_id.empty() || sender.generation < lowest)
        return Error::invalid_request;
    if (sender.generation == ConsumerHeartbeat::joins &&
        (!request.rebalance_timeout || !request.topics || !request.owned ||
         !request.owned->empty()))
        return Error::invalid_request;
    if (request.assignor && request.assignor != "uniform" && request.assignor != "range")
        return Error::unsupported_assignor;
    return Error::none;
}

ConsumerHeartbeatAnswer ConsumerGroup::heartbeat(const ConsumerHeartbeat& request,
                                                 Context context) {
    const Epoch sent_epoch = request.member.generation;
    const bool joins = sent_epoch == ConsumerHeartbeat::joins;
    const auto [error, row] = joins ? admit(request.member) : identify(request.member);
    if (error != Error::none) return {.error = error};
    Member& member = row->second;
    if (sent_epoch < 0) {
        if (sent_epoch == ConsumerHeartbeat::leaves)
            remove(row, context);
        else
            stop_temporarily(member);
        return {.member_epoch = sent_epoch};
    }
    if (!joins && !accepts_epoch(member.progress, request))
        return {.error = Error::fenced_member_epoch};

    const bool has_new_topics = update(member, request, context);
    if (target_epoch_ < epoch_ && context.now >= next_target_at_) compute_target(context);
    const bool has_changed =
        (has_new_topics || !is_reconciled(member)) && reconcile(member, request.owned, context.now);
    start_timer(member.session_deadline, context.now + config_.consumer_session_timeout);

    ConsumerHeartbeatAnswer answer{.member_epoch = member.progress.epoch,
                                   .heartbeat_interval = config_.consumer_heartbeat_interval};
    // A client sends all fields after an error, when it may have missed an assignment.
    const bool is_full = request.rebalance_timeout && request.topics && request.owned;
    if (joins || is_full || has_changed)
        answer.assignment = without_epochs(member.progress.assigned);
    return answer;
}

/// Accepts the member's current epoch. Also accepts its previous epoch if it owns only assigned
/// partitions, because the member may just have missed the answer with the new epoch.
bool ConsumerGroup::accepts_epoch(const Progress& progress, const ConsumerHeartbeat& request) {
    const Epoch sent = request.member.generation;
    if (sent >= progress.epoch) return sent == progress.epoch;
    return sent == progress.previous_epoch && request.owned &&
           std::ranges::all_of(*request.owned, [&](TopicPartition partition) {
               return progress.assigned.contains(partition);
           });
}

ConsumerGroup::Sender ConsumerGroup::identify(const GroupMember& sender) {
    const auto found = members_.find(sender.member_id);
    if (found != members_.end() &&
        (!sender.instance_id || found->second.instance_id == sender.instance_id))
        return {.member = found};
    const bool is_replaced = find_instance(sender.instance_id) != members_.end();
    return {.error = is_replaced ? Error::fenced_instance_id : Error::unknown_member_id};
}

ConsumerGroup::Sender ConsumerGroup::admit(const GroupMember& sender) {
    const auto old = find_instance(sender.instance_id);
    if (old == members_.end()) return {.member = members_.try_emplace(sender.member_id).first};
    if (old->second.progress.epoch != ConsumerHeartbeat::leaves_temporarily)
        return {.error = Error::unreleased_instance_id};

    Member returning = std::move(old->second);
    members_.erase(old);
    returning.progress.epoch = 0;
    returning.progress.previous_epoch = 0;
    const auto row = members_.try_emplace(sender.member_id).first;
    set_progress(row->second, {});  // Releases the partitions of any other member with this id.
    row->second = std::move(returning);
    return {.member = row};
}

ConsumerGroup::Members::iterator ConsumerGroup::find_instance(
    const std::optional<std::string>& instance_id) {
    if (!instance_id) return members_.end();
    return std::ranges::find_if(
        members_, [&](const auto& row) { return row.second.instance_id == instance_id; });
}

void ConsumerGroup::stop_temporarily(Member& member) {
    Progress stopped = member.progress;
    stopped.epoch = ConsumerHeartbeat::leaves_temporarily;
    stopped.revoking.clear();
    for (auto& [partition, epoch] : stopped.assigned) epoch = 0;
    set_progress(member, std::move(stopped));
    member.revocation_deadline = no_deadline;
}

Error ConsumerGroup::refuse_classic_request(const GroupMember& sender) {
    const Error error = identify(sender).error;
    return error == Error::none ? Error::unknown_member_id : error;
}

Error ConsumerGroup::leave(const GroupMember& sender, Context context) {
    if (sender.member_id.empty()) {
        const auto member = find_instance(sender.instance_id);
        if (member == members_.end()) return Error::unknown_member_id;
        remove(member, context);
        return Error::none;
    }
    const auto [error, member] = identify(sender);
    if (error == Error::none) remove(member, context);
    return error;
}

void ConsumerGroup::remove(Members::iterator member, Context context) {
    set_progress(member->second, {});
    members_.erase(member);
    topics_ = subscribed_topics(context);
    ++epoch_;
    if (members_.empty()) {
        target_epoch_ = epoch_;
        next_target_at_ = {};
    }
}

Error ConsumerGroup::validate_commit(const GroupMember& sender,
                                     const std::vector<PartitionOffset>& offsets) const {
    if (sender.generation < 0 && is_empty()) return Error::none;
    const auto found = members_.find(sender.member_id);
    if (found == members_.end()) return Error::unknown_member_id;
    const Progress& progress = found->second.progress;
    if (sender.generation == progress.epoch) return Error::none;
    if (sender.generation > progress.epoch) return Error::stale_member_epoch;

    // A commit with an older epoch is valid for partitions that the member has held since then.
    const auto has_held = [&](const Partitions& partitions, TopicPartition partition) {
        const auto since = partitions.find(partition);
        return since != partitions.end() && since->second <= sender.generation;
    };
    const bool has_held_all = std::ranges::all_of(offsets, [&](const PartitionOffset& offset) {
        return has_held(progress.assigned, offset.partition) ||
               has_held(progress.revoking, offset.partition);
    });
    return has_held_all ? Error::none : Error::stale_member_epoch;
}

Error ConsumerGroup::validate_transactional_commit(
    const GroupMember& sender, const std::vector<PartitionOffset>& offsets) const {
    if (sender.generation == no_epoch && sender.member_id.empty() && !sender.instance_id)
        return Error::none;
    const Error error = validate_commit(sender, offsets);
    return error == Error::stale_member_epoch ? Error::illegal_generation : error;
}

Error ConsumerGroup::validate_fetch(const GroupMember& sender) const {
    if (sender.member_id.empty() && sender.generation < 0) return Error::none;
    const auto found = members_.find(sender.member_id);
    if (found == members_.end()) return Error::unknown_member_id;
    return sender.generation == found->second.progress.epoch ? Error::none
                                                             : Error::stale_member_epoch;
}

bool ConsumerGroup::is_subscribed_to(TopicId topic) const {
    return std::ranges::any_of(members_,
                               [&](const auto& row) { return row.second.is_subscribed_to(topic); });
}

GroupDescription ConsumerGroup::describe() const {
    GroupDescription description{
        .name = {}, .is_classic = false, .state = "Stable", .generation = epoch_};
    for (const auto& [id, member] : members_) {
        description.members.push_back({.id = id,
                                       .partitions = without_epochs(member.progress.assigned),
                                       .revoking = without_epochs(member.progress.revoking)});
        if (!is_reconciled(member)) description.state = "Reconciling";
    }
    if (epoch_ > target_epoch_) description.state = "Assigning";
    if (is_empty()) description.state = "Empty";
    return description;
}

void ConsumerGroup::start_timer(Instant& timer, Instant deadline) {
    timer = deadline;
    earliest_ = std::min(earliest_, deadline);
}

void ConsumerGroup::expire(Context context) {
    if (earliest_ > context.now) return;
    earliest_ = no_deadline;
    for (auto next = members_.begin(); next != members_.end();) {
        const auto row = next++;
        const Instant deadline =
            std::min(row->second.session_deadline, row->second.revocation_deadline);
        if (deadline <= context.now)
            remove(row, context);
        else
            earliest_ = std::min(earliest_, deadline);
    }
}

void ConsumerGroup::fail_over(Instant now) {
    for (auto& [id, member] : members_) {
        start_timer(member.session_deadline, now + config_.consumer_session_timeout);
        if (member.progress.state == Progress::State::unrevoked_partitions)
            start_timer(member.revocation_deadline, now + member.rebalance_timeout);
    }
}

}  // namespace redeliver::model::kafka
