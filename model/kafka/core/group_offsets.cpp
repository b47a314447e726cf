#include "model/kafka/core/group_offsets.h"

#include <algorithm>

namespace redeliver::model::kafka {

void GroupOffsets::write(const std::vector<PartitionOffset>& offsets, ProducerId producer,
                         Instant now) {
    if (offsets.empty()) return;
    Commits& commits = producer == no_producer ? committed_ : pending_[producer];
    for (const PartitionOffset& next : offsets)
        commits[next.partition] = {.offset = next.offset, .at = now, .position = ++writes_};
}

void GroupOffsets::complete_transaction(ProducerId producer, TransactionResult result) {
    const auto transaction = pending_.extract(producer);
    if (transaction.empty() || result == TransactionResult::abort) return;
    for (const auto& [partition, commit] : transaction.mapped()) {
        // The commit that was written later wins, whichever transaction ends last. Kafka does this
        // because compaction of the offsets topic keeps the later record.
        Commit& current = committed_[partition];
        if (commit.position > current.position) current = commit;
    }
}

Offset GroupOffsets::committed(TopicPartition partition) const {
    const auto found = committed_.find(partition);
    return found == committed_.end() ? no_offset : found->second.offset;
}

std::vector<TopicPartition> GroupOffsets::partitions() const {
    std::vector<TopicPartition> partitions;
    partitions.reserve(committed_.size());
    for (const auto& [partition, commit] : committed_) partitions.push_back(partition);
    return partitions;
}

bool GroupOffsets::is_pending(TopicPartition partition) const {
    return std::ranges::any_of(pending_,
                               [&](const auto& row) { return row.second.contains(partition); });
}

}  // namespace redeliver::model::kafka
