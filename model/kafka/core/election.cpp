#include "model/kafka/core/election.h"

#include <utility>

namespace redeliver::model::kafka {

namespace {

struct Elected {
    BrokerId leader = no_broker;
    bool is_unclean = false;
};

/// Computes the eligible leader replicas (KIP-966). The high watermark cannot advance while the ISR
/// is below its minimum size. So a replica that leaves the ISR at such a time still has every
/// committed record, and may become leader.
std::vector<BrokerId> eligible_leaders(const PartitionState& before, const PartitionChange& change,
                                       const TopicConfig& topic) {
    std::vector<BrokerId> elr;
    if (change.isr.size() >= effective_min_isr(topic, before)) return elr;
    for (const BrokerId id : before.replicas)
        if ((has_broker(before.isr, id) || has_broker(before.elr, id)) &&
            !has_broker(change.isr, id) && id != change.unclean_broker)
            elr.push_back(id);
    return elr;
}

Elected elect_leader(const PartitionState& partition, const TopicConfig& topic,
                     const Metadata& metadata) {
    const auto is_up = [&](BrokerId id) { return !metadata.broker(id).is_fenced; };
    const std::vector<BrokerId>& complete = partition.isr.empty() ? partition.elr : partition.isr;
    if (has_broker(complete, partition.leader) && is_up(partition.leader))
        return {partition.leader};
    for (const BrokerId id : partition.replicas)
        if (has_broker(complete, id) && is_up(id)) return {id};

    if (complete.empty() && !partition.last_known_elr.empty() && is_up(partition.last_known_elr[0]))
        return {.leader = partition.last_known_elr[0], .is_unclean = true};
    if (topic.allows_unclean_election)
        for (const BrokerId id : partition.replicas)
            if (is_up(id)) return {.leader = id, .is_unclean = true};
    return {};
}

}  // namespace

PartitionState changed_partition(const PartitionState& before, PartitionChange change,
                                 const ClusterConfig& cluster, const TopicConfig& topic,
                                 const Metadata& metadata) {
    PartitionState after = before;
    if (cluster.has_eligible_leader_replicas) after.elr = eligible_leaders(before, change, topic);
    after.isr = std::move(change.isr);

    const Elected elected = elect_leader(after, topic, metadata);
    after.leader = elected.leader;
    if (after.leader != no_broker) {
        if (!has_broker(after.isr, after.leader)) after.isr = {after.leader};
        std::erase(after.elr, after.leader);
        if (elected.is_unclean) after.elr.clear();
        after.last_known_elr.clear();
    } else if (!cluster.has_eligible_leader_replicas) {
        // The last ISR member stays in the ISR. It becomes leader again even if it lost records.
        if (after.isr.empty()) after.isr = before.isr;
    } else if (before.leader != no_broker) {
        after.last_known_elr = {before.leader};
    }

    if (after == before) return after;
    ++after.partition_epoch;
    if (after.leader != before.leader) ++after.leader_epoch;
    return after;
}

}  // namespace redeliver::model::kafka
