#pragma once

#include <vector>

#include "model/kafka/core/metadata.h"

namespace redeliver::model::kafka {

/// Why the controller looks at a partition.
struct PartitionChange {
    /// The ISR that a leader has asked for, or the present one without a broker that has gone.
    std::vector<BrokerId> isr;
    /// A broker that has restarted after a crash. It may have lost records, so it is not eligible.
    BrokerId unclean_broker = no_broker;
};

/// The partition after the change, with a new leader if it needs one. In order of preference, the
/// leader is an unfenced member of the ISR, of the ELR if the ISR is empty, the last known leader
/// if both are empty, or any replica if the topic allows unclean elections. The epochs are raised
/// only if something has changed.
PartitionState changed_partition(const PartitionState& before, PartitionChange change,
                                 const ClusterConfig& cluster, const TopicConfig& topic,
                                 const Metadata& metadata);

}  // namespace redeliver::model::kafka
