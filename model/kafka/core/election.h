#pragma once

#include <vector>

#include "model/kafka/core/metadata.h"

namespace redeliver::model::kafka {

/// A change to a partition's in-sync replicas (ISR), which may require a leader election.
struct PartitionChange {
    /// The ISR that the leader has asked for, or the current ISR minus a broker that was fenced.
    std::vector<BrokerId> isr;
    /// A broker that has restarted after a crash. It may have lost records, so it is not eligible.
    BrokerId unclean_broker = no_broker;
};

/// The partition's state after the change, with a new leader if it needs one. The leader must be
/// unfenced. In order of preference, it is a member of the ISR, an eligible leader replica (ELR) if
/// the ISR is empty, the last known leader if both are empty, or any replica if the topic allows
/// unclean elections. The epochs are raised only if something has changed.
PartitionState changed_partition(const PartitionState& before, PartitionChange change,
                                 const ClusterConfig& cluster, const TopicConfig& topic,
                                 const Metadata& metadata);

}  // namespace redeliver::model::kafka
