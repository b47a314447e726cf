#include "model/kafka/part/message_tracker.h"

#include <algorithm>
#include <limits>

#include "model/kafka/part/broker.h"
#include "model/kafka/part/controller_node.h"
#include "model/kafka/part/coordinator.h"

namespace redeliver::model::kafka {

namespace {

/// The first batch that ends after this offset.
auto first_after(const std::deque<RecordBatch>& batches, Offset offset) {
    return std::ranges::upper_bound(batches, offset, {}, &RecordBatch::end_offset);
}

bool has_batch(const Log& log, const RecordBatch& batch) {
    const auto found = log.find(batch.base_offset);
    return found != log.batches().end() && found->base_offset == batch.base_offset &&
           found->records == batch.records;
}

}  // namespace

MessageTracker::MessageTracker(Cluster& cluster)
    : cluster_(cluster),
      partitions_(cluster.options().topics.size()),
      settling_group_(cluster.options().group) {}

MessageTracker::Partition& MessageTracker::at(TopicPartition partition) {
    std::deque<Partition>& all = partitions_[partition.topic];
    while (all.size() <= static_cast<std::size_t>(partition.partition)) {
        const TopicPartition next{partition.topic, static_cast<std::int32_t>(all.size())};
        const Name name = cluster_.world().intern(cluster_.name_of(next));
        all.push_back(
            {.name = name,
             .topic = cluster_.world().intern(cluster_.options().topics[next.topic].name)});
    }
    return all[static_cast<std::size_t>(partition.partition)];
}

template <class Step>
std::uint64_t MessageTracker::settle(sim::NodeId actor, sim::NodeId broker,
                                     TopicPartition partition, Offset end) {
    Partition& known = at(partition);
    end = std::min(end, known.readable_end);
    if (end <= known.settled) return 0;
    const Name group = cluster_.world().intern(settling_group(partition.topic));
    const sim::StepNumber cause = cluster_.world().cause();
    std::uint64_t count = 0;
    for (auto batch = first_after(known.readable, known.settled);
         batch != known.readable.end() && batch->base_offset < end; ++batch)
        for (Offset offset = std::max(known.settled, batch->base_offset);
             offset < std::min(end, batch->end_offset()); ++offset, ++count) {
            const Record& each =
                (*batch->records)[static_cast<std::size_t>(offset - batch->base_offset)];
            cluster_.world().set_cause(cause);
            record<Step>(actor, partition, offset, each.message, broker, group);
        }
    known.settled = end;
    return count;
}

void MessageTracker::leader_advanced(sim::NodeId broker, TopicPartition partition,
                                     const Replica& replica) {
    const Epoch epoch = replica.state().leader_epoch;
    if (!replica.is_leader()) return;
    const Log& log = replica.log();
    if (epoch == 0 && log.end_offset() == 0) return;
    Partition& known = at(partition);
    if (epoch > known.leader_epoch) {
        known.leader_epoch = epoch;
        drop_what_is_missing(broker, partition, log);
    }
    if (log.last_stable_offset() <= known.readable_end) return;

    cluster_.note_change();
    const FetchResult stable =
        replica.read(std::max(known.readable_end, log.start_offset()),
                     std::numeric_limits<std::int32_t>::max(), Isolation::read_committed);
    if (stable.error != Error::none) return;
    // A replaced leader still commits and acknowledges records while its followers' fetches reach
    // it. Once a new leader has taken over, such records count only if the new leader has them too.
    const auto continues = [&](BrokerId other) {
        const Replica* const next = cluster_.broker(other).replica(partition);
        return next != nullptr && next->is_leader() &&
               next->state().leader_epoch >= known.leader_epoch &&
               std::ranges::all_of(stable.batches, [&](const RecordBatch& batch) {
                   return has_batch(next->log(), batch);
               });
    };
    if (epoch < known.leader_epoch && std::ranges::none_of(replica.state().replicas, continues))
        return;
    const Holds holds = cluster_.options().topics[partition.topic].holds;
    for (const RecordBatch& batch : stable.batches) {
        if (batch.marker || is_aborted(batch, stable.aborted)) continue;
        known.readable.push_back(batch);
        switch (holds) {
        case Holds::messages: record<Published>(broker, partition, batch, broker); break;
        case Holds::dead_letters: record<DeadLettered>(broker, partition, batch, broker); break;
        case Holds::results: record<Replicated>(broker, partition, batch, broker); break;
        }
    }
    known.readable_end = log.last_stable_offset();
    // A `read_uncommitted` consumer can commit records before their transaction ends.
    settle<OffsetCommitted>(broker, broker, partition, known.committed);
}

void MessageTracker::drop_what_is_missing(sim::NodeId broker, TopicPartition partition,
                                          const Log& log) {
    Partition& known = at(partition);
    const auto is_in_log = [&](const RecordBatch& batch) {
        return batch.end_offset() <= log.start_offset() || has_batch(log, batch);
    };
    auto kept = known.readable.end();
    while (kept != known.readable.begin() && !is_in_log(*std::prev(kept))) --kept;
    Offset end = std::min(known.readable_end, log.end_offset());
    if (kept != known.readable.end()) {
        cluster_.host().reach(RarePath::record_lost);
        end = std::min(end, kept->base_offset);
        const Offset settled_before = known.settled;
        known.settled = std::max(known.settled, end);
        if (cluster_.options().topics[partition.topic].holds == Holds::messages)
            settle<RecordLost>(broker, broker, partition, known.readable_end);
        known.settled = settled_before;
        known.readable.erase(kept, known.readable.end());
    }
    known.readable_end = end;
    known.settled = std::min(known.settled, end);
    known.committed = std::min(known.committed, end);
}

void MessageTracker::removed(sim::NodeId broker, TopicPartition partition,
                             const RemovedBatch& removed) {
    cluster_.note_change();
    switch (removed.cause) {
    case RemovedBatch::Cause::truncation:
        cluster_.host().reach(RarePath::log_truncated);
        return record<Truncated>(broker, partition, removed.batch, broker);
    case RemovedBatch::Cause::power_loss:
        return record<Unflushed>(broker, partition, removed.batch, broker);
    case RemovedBatch::Cause::retention: break;
    }
    const BrokerId leader = cluster_.controller().view()->metadata.partition(partition).leader;
    if (leader == no_broker || cluster_.broker(leader).node() != broker) return;
    const Offset end = removed.batch.end_offset();
    if (cluster_.options().topics[partition.topic].holds == Holds::messages)
        settle<Expired>(broker, broker, partition, end);
    std::deque<RecordBatch>& readable = at(partition).readable;
    readable.erase(readable.begin(), first_after(readable, end));
}

void MessageTracker::subscribe(const std::string& group, const std::vector<TopicId>& topics,
                               GroupProtocol protocol) {
    if (settling_group_.empty()) settling_group_ = group;
    GroupInterest& known = subscriptions_[group];
    known.protocol = protocol;
    known.is_open = true;
    for (const TopicId topic : topics)
        if (std::ranges::count(known.topics, topic) == 0) known.topics.push_back(topic);
    cluster_.note_change();
}

void MessageTracker::unsubscribe(const std::string& group) {
    const std::vector<GroupDescription> groups = cluster_.coordinator().groups().describe();
    const auto found = std::ranges::find(groups, group, &GroupDescription::name);
    const bool is_settling =
        group == settling_group_ ||
        std::ranges::count(cluster_.options().topics, group, &TopicOptions::group) > 0;
    if (!is_settling && (found == groups.end() || found->members.empty()))
        subscriptions_[group].is_open = false;
}

void MessageTracker::committed(sim::NodeId client, sim::NodeId broker, const std::string& group,
                               const std::vector<PartitionOffset>& offsets) {
    cluster_.note_change();
    for (const PartitionOffset& each : offsets) {
        if (!settles(group, each.partition.topic)) continue;
        Partition& known = at(each.partition);
        known.committed = std::max(known.committed, each.offset);
        settle<OffsetCommitted>(client, broker, each.partition, each.offset);
    }
}

void MessageTracker::position_reset(sim::NodeId client, const std::string& group,
                                    PartitionOffset position) {
    if (position.offset == 0) return;
    at(position.partition).reset_to[group] = position.offset;
    if (settles(group, position.partition.topic) &&
        settle<Skipped>(client, sim::NodeId::none, position.partition, position.offset) > 0)
        cluster_.host().reach(RarePath::offset_reset_skipped);
}

sim::Subject MessageTracker::message_before(PartitionOffset position) {
    const std::deque<RecordBatch>& readable = at(position.partition).readable;
    auto batch = std::ranges::lower_bound(readable, position.offset, {}, &RecordBatch::base_offset);
    if (batch == readable.begin()) return sim::Subject::none;
    --batch;
    const Offset last = std::min(position.offset, batch->end_offset()) - 1;
    return (*batch->records)[static_cast<std::size_t>(last - batch->base_offset)].message;
}

std::uint64_t MessageTracker::lag(const std::string& group, TopicPartition partition) const {
    const std::deque<Partition>& all = partitions_[partition.topic];
    if (all.size() <= static_cast<std::size_t>(partition.partition)) return 0;
    const Partition& known = all[static_cast<std::size_t>(partition.partition)];
    if (known.readable.empty()) return 0;
    Offset position = std::max(cluster_.coordinator().groups().committed(group, partition).offset,
                               known.readable.front().base_offset);
    if (const auto reset = known.reset_to.find(group); reset != known.reset_to.end())
        position = std::max(position, reset->second);
    return static_cast<std::uint64_t>(
        std::max<Offset>(known.readable.back().end_offset() - position, 0));
}

std::uint64_t MessageTracker::lag(const std::string& group, TopicId topic) const {
    std::uint64_t sum = 0;
    for (std::size_t number = 0; number < partitions_[topic].size(); ++number)
        sum += lag(group, TopicPartition{topic, static_cast<std::int32_t>(number)});
    return sum;
}

std::optional<std::string> MessageTracker::divergence() const {
    const Metadata& metadata = cluster_.controller().view()->metadata;
    for (const TopicPartition partition : used_) {
        const BrokerId leader = metadata.partition(partition).leader;
        const Replica* const led =
            leader == no_broker ? nullptr : cluster_.broker(leader).replica(partition);
        if (led == nullptr) continue;
        for (const BrokerId follower : led->state().replicas) {
            const Replica* const copy = cluster_.broker(follower).replica(partition);
            if (follower == leader || copy == nullptr) continue;
            const Offset end = std::min(led->log().high_watermark(), copy->log().high_watermark());
            for (const RecordBatch& batch : copy->log().batches())
                if (batch.base_offset >= led->log().start_offset() && batch.end_offset() <= end &&
                    !has_batch(led->log(), batch))
                    return broker_name(follower) + " and its leader " + broker_name(leader) +
                           " have different records at offset " +
                           std::to_string(batch.base_offset) + " of " + cluster_.name_of(partition);
        }
    }
    return {};
}

std::uint64_t MessageTracker::unfinished() const {
    auto sum = static_cast<std::uint64_t>(unsent_);
    for (const auto& [group, subscription] : subscriptions_)
        if (subscription.is_open)
            for (const TopicId topic : subscription.topics) sum += lag(group, topic);
    // Also count the lag of the group that must process a topic, even if it has not subscribed yet:
    // it may still be starting.
    for (TopicId topic = 0; topic < partitions_.size(); ++topic)
        if (const std::string& group = settling_group(topic);
            settles(group, topic) && !subscriptions_.contains(group))
            sum += lag(group, topic);
    const Metadata& metadata = cluster_.controller().view()->metadata;
    for (TopicId topic = 0; topic < partitions_.size(); ++topic)
        for (std::size_t number = 0; number < partitions_[topic].size(); ++number) {
            const TopicPartition partition{topic, static_cast<std::int32_t>(number)};
            const BrokerId leader = metadata.partition(partition).leader;
            const Replica* const replica =
                leader == no_broker ? nullptr : cluster_.broker(leader).replica(partition);
            // The contents of a partition without a leader are unknown, so count it as unfinished.
            if (replica == nullptr || !replica->is_leader()) {
                ++sum;
                continue;
            }
            sum += static_cast<std::uint64_t>(std::max<Offset>(
                replica->log().end_offset() - partitions_[topic][number].readable_end, 0));
        }
    return sum;
}

}  // namespace redeliver::model::kafka
