#include <algorithm>
#include <cstddef>
#include <utility>

#include "model/kafka/core/assignors.h"
#include "model/kafka/core/consumer_group.h"

// Computes the target assignment of a `ConsumerGroup`, and moves each member towards it.
namespace redeliver::model::kafka {

namespace {

/// Whether the member still owns any of `partitions`. If its heartbeat has no `owned` list, the
/// member is assumed to own them still.
bool still_owns_any(const std::optional<std::vector<TopicPartition>>& owned,
                    const std::map<TopicPartition, Epoch>& partitions) {
    return !owned || std::ranges::any_of(*owned, [&](TopicPartition partition) {
        return partitions.contains(partition);
    });
}

}  // namespace

bool ConsumerGroup::update(Member& member, const ConsumerHeartbeat& request, Context context) {
    if (request.member.instance_id) member.instance_id = request.member.instance_id;
    if (request.rebalance_timeout) member.rebalance_timeout = *request.rebalance_timeout;

    bool has_new_topics = false;
    if (request.topics && *request.topics != member.topics) {
        std::vector<TopicId> topics = *request.topics;
        std::ranges::sort(topics);
        topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
        has_new_topics = topics != member.topics;
        member.topics = std::move(topics);
    }
    bool has_new_assignor = false;
    if (request.assignor && request.assignor != member.assignor) {
        const bool preferred_range = prefers_range();
        member.assignor = request.assignor;
        has_new_assignor = prefers_range() != preferred_range;
    }

    if (has_new_topics || has_new_assignor || must_refresh_topics_) {
        auto topics = subscribed_topics(context);
        if (has_new_topics || has_new_assignor || topics != topics_) ++epoch_;
        topics_ = std::move(topics);
        must_refresh_topics_ = false;
    }
    return has_new_topics;
}

std::map<TopicId, std::int32_t> ConsumerGroup::subscribed_topics(Context context) const {
    const std::vector<std::int32_t>& counts = context.partitions_by_topic;
    std::map<TopicId, std::int32_t> topics;
    for (TopicId topic = 0; topic < counts.size(); ++topic)
        if (counts[topic] > 0 && is_subscribed_to(topic)) topics[topic] = counts[topic];
    return topics;
}

bool ConsumerGroup::prefers_range() const {
    int lead = 0;
    for (const auto& [id, member] : members_)
        if (member.assignor) lead += member.assignor == "range" ? 1 : -1;
    return lead > 0;
}

void ConsumerGroup::compute_target(Context context) {
    const bool by_range = prefers_range();
    std::vector<Subscription> subscriptions;
    subscriptions.reserve(members_.size());
    for (auto& [id, member] : members_) {
        // For `range`, static members come first, ordered by instance id, so that a restart does
        // not move their ranges.
        std::string rank = by_range && member.instance_id ? '0' + *member.instance_id : '1' + id;
        subscriptions.push_back({std::move(rank), member.topics, std::move(member.target)});
    }
    Assignment targets = by_range ? assign_range(subscriptions, context.partitions_by_topic)
                                  : assign_uniform(subscriptions, context.partitions_by_topic);
    std::size_t next = 0;
    for (auto& [id, member] : members_) member.target = std::move(targets[next++]);
    target_epoch_ = epoch_;
    next_target_at_ = context.now + config_.consumer_assignment_interval;
}

bool ConsumerGroup::is_reconciled(const Member& member) const {
    return member.progress.state == Progress::State::stable &&
           member.progress.epoch == target_epoch_;
}

bool ConsumerGroup::reconcile(Member& member, const Owned& owned, Instant now) {
    const Progress& before = member.progress;
    const bool keeps_step =
        is_reconciled(member) || (before.state == Progress::State::unrevoked_partitions &&
                                  still_owns_any(owned, before.revoking));
    Progress after =
        keeps_step ? without_unsubscribed_topics(member, owned) : next_progress(member, owned);
    if (after == before) return false;

    const bool has_changed = after.assigned != before.assigned;
    if (after.state == Progress::State::unrevoked_partitions)
        start_timer(member.revocation_deadline, now + member.rebalance_timeout);
    else
        member.revocation_deadline = no_deadline;
    set_progress(member, std::move(after));
    return has_changed;
}

ConsumerGroup::Progress ConsumerGroup::next_progress(const Member& member,
                                                     const Owned& owned) const {
    const Progress& before = member.progress;
    Progress after{.epoch = before.epoch, .previous_epoch = before.epoch};
    for (const auto& [partition, since] : before.assigned) {
        const bool stays = member.is_subscribed_to(partition.topic) &&
                           std::ranges::binary_search(member.target, partition);
        (stays ? after.assigned : after.revoking).emplace(partition, since);
    }
    if (!after.revoking.empty() && still_owns_any(owned, after.revoking)) {
        after.state = Progress::State::unrevoked_partitions;
        return after;
    }

    after.revoking.clear();
    after.epoch = target_epoch_;
    for (const TopicPartition partition : member.target) {
        if (!member.is_subscribed_to(partition.topic) || after.assigned.contains(partition))
            continue;
        if (held_.contains(partition) && !before.revoking.contains(partition))
            after.state = Progress::State::unreleased_partitions;
        else
            after.assigned.emplace(partition, target_epoch_);
    }
    return after;
}

/// Revokes the partitions of topics that the member has unsubscribed from. This does not wait for a
/// new target assignment.
ConsumerGroup::Progress ConsumerGroup::without_unsubscribed_topics(const Member& member,
                                                                   const Owned& owned) {
    Progress after = member.progress;
    Partitions revoking = after.revoking;
    for (const auto& [partition, since] : member.progress.assigned) {
        if (member.is_subscribed_to(partition.topic)) continue;
        after.assigned.erase(partition);
        revoking.emplace(partition, since);
    }
    // When a member unsubscribes from all topics, Kafka updates its previous epoch even if the
    // member had no partitions.
    const bool is_idle = member.topics.empty() && revoking.empty();
    if (after.assigned.size() == member.progress.assigned.size() && !is_idle) return after;
    after.previous_epoch = after.epoch;
    if (!is_idle && still_owns_any(owned, revoking)) {
        after.state = Progress::State::unrevoked_partitions;
        after.revoking = std::move(revoking);
    }
    return after;
}

void ConsumerGroup::set_progress(Member& member, Progress progress) {
    for (const Partitions* partitions : {&member.progress.assigned, &member.progress.revoking})
        for (const auto& [partition, since] : *partitions) held_.erase(partition);
    member.progress = std::move(progress);
    for (const Partitions* partitions : {&member.progress.assigned, &member.progress.revoking})
        for (const auto& [partition, since] : *partitions) held_.insert(partition);
}

}  // namespace redeliver::model::kafka
