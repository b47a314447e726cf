#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "model/kafka/core/group_messages.h"

namespace redeliver::model::kafka {

/// The committed offsets of one group, and those that open transactions will commit.
class GroupOffsets {
public:
    /// Stores a commit. `producer` is `no_producer` outside a transaction.
    void write(const std::vector<PartitionOffset>& offsets, ProducerId producer, Instant now);
    void complete_transaction(ProducerId producer, TransactionResult result);

    Offset committed(TopicPartition partition) const;
    /// The partitions that have a committed offset, sorted.
    std::vector<TopicPartition> partitions() const;
    /// Whether an open transaction has an offset for the partition.
    bool is_pending(TopicPartition partition) const;
    bool is_empty() const { return committed_.empty() && pending_.empty(); }

    /// Deletes each offset for which `has_expired(topic, commit time)` is true, unless an open
    /// transaction has an offset for the same partition.
    template <typename Predicate>
    void expire(Predicate has_expired) {
        std::erase_if(committed_, [&](const auto& row) {
            return has_expired(row.first.topic, row.second.at) && !is_pending(row.first);
        });
    }

private:
    struct Commit {
        Offset offset = no_offset;
        Instant at{};
        std::uint64_t position = 0;  ///< The commit's position in the offsets topic, from 1.
    };
    using Commits = std::map<TopicPartition, Commit>;

    Commits committed_;
    std::map<ProducerId, Commits> pending_;
    std::uint64_t writes_ = 0;
};

}  // namespace redeliver::model::kafka
