#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/kafka/part/cluster.h"

namespace redeliver::model::kafka {

/// Whether a `read_committed` consumer must skip this batch.
inline bool is_aborted(const RecordBatch& batch, const std::vector<AbortedTransaction>& aborted) {
    if (!batch.is_transactional) return false;
    // `aborted` is sorted by marker offset.
    const auto later = std::ranges::upper_bound(aborted, batch.base_offset, {},
                                                &AbortedTransaction::marker_offset);
    return std::any_of(later, aborted.end(), [&](const AbortedTransaction& each) {
        return each.producer == batch.producer.id && each.first_offset <= batch.base_offset;
    });
}

/// Follows messages through the cluster, and records the trace steps from which promises are
/// checked.
class MessageTracker {
public:
    explicit MessageTracker(Cluster& cluster);

    /// Adds a trace step for one record, unless the record carries no simulated message.
    template <class Step>
    void record(sim::NodeId actor, TopicPartition partition, Offset offset, sim::Subject message,
                sim::NodeId broker, Name detail = Name::none) {
        if (message == sim::Subject::none) return;
        const Partition& known = at(partition);
        cluster_.world().record(actor, message,
                                Step{.partition = known.name,
                                     .topic = known.topic,
                                     .offset = offset,
                                     .broker = static_cast<std::uint32_t>(broker),
                                     .detail = detail});
    }
    /// Adds a trace step for each record of a batch that carries a message. All these steps have
    /// the same cause.
    template <class Step>
    void record(sim::NodeId actor, TopicPartition partition, const RecordBatch& batch,
                sim::NodeId broker, Name detail = Name::none) {
        if (batch.records == nullptr) return;
        const sim::StepNumber cause = cluster_.world().cause();
        Offset offset = batch.base_offset;
        for (const Record& each : *batch.records) {
            cluster_.world().set_cause(cause);
            record<Step>(actor, partition, offset++, each.message, broker, detail);
        }
    }

    /// Call this when a replica becomes leader, and whenever its high watermark may have moved.
    void leader_advanced(sim::NodeId broker, TopicPartition partition, const Replica& replica);
    void removed(sim::NodeId broker, TopicPartition partition, const RemovedBatch& removed);

    /// Whether a producer has sent anything to this partition.
    bool is_used(TopicPartition partition) const { return used_.contains(partition); }
    void note_used(TopicPartition partition) { used_.insert(partition); }

    struct GroupInterest {
        std::vector<TopicId> topics = {};
        GroupProtocol protocol{};
        bool is_open = true;
    };
    void subscribe(const std::string& group, const std::vector<TopicId>& topics,
                   GroupProtocol protocol);
    /// Notes that a consumer of the group has closed. If the group is empty, the trial stops
    /// waiting for it to catch up. The exception is a group whose commits mark messages as done
    /// (see `settles`).
    void unsubscribe(const std::string& group);
    /// Whether this group is the topic's settling group: the one whose deliveries and commits count
    /// when promises are checked.
    bool settles(const std::string& group, TopicId topic) const {
        return group == settling_group(topic) &&
               cluster_.options().topics[topic].holds == Holds::messages;
    }
    const std::string& settling_group() const { return settling_group_; }
    const std::string& settling_group(TopicId topic) const {
        const std::string& own = cluster_.options().topics[topic].group;
        return own.empty() ? settling_group_ : own;
    }
    const std::map<std::string, GroupInterest>& subscriptions() const { return subscriptions_; }

    void committed(sim::NodeId client, sim::NodeId broker, const std::string& group,
                   const std::vector<PartitionOffset>& offsets);
    /// Notes that `auto.offset.reset=latest` has moved a consumer to this position, which may skip
    /// messages.
    void position_reset(sim::NodeId client, const std::string& group, PartitionOffset position);
    /// The last readable message below this offset. A commit request is labelled with that message,
    /// so that a fault can target the commit.
    sim::Subject message_before(PartitionOffset position);

    /// Adds to the count of records that producers have not finished sending. Pass a negative
    /// number to subtract.
    void add_unsent(std::int64_t records) { unsent_ += records; }
    std::uint64_t lag(const std::string& group, TopicPartition partition) const;
    std::uint64_t lag(const std::string& group, TopicId topic) const;
    /// Describes an offset below both high watermarks at which a follower and its leader hold
    /// different records. Returns nullopt if there is none.
    std::optional<std::string> divergence() const;
    /// Counts the records that are being sent or replicated, or that a group has not committed. A
    /// partition in use that has no leader adds one.
    std::uint64_t unfinished() const;

private:
    struct Partition {
        Name name = Name::none;
        Name topic = Name::none;
        Epoch leader_epoch = 0;
        /// The batches that `read_committed` consumers can read so far, and their end offset.
        std::deque<RecordBatch> readable = {};
        Offset readable_end = 0;
        Offset committed = 0;  ///< The highest offset committed by the group in `settles`.
        Offset settled = 0;    ///< Every message below this offset is recorded as done or dropped.
        std::map<std::string, Offset> reset_to = {};  ///< Each group's last offset reset.
    };

    Partition& at(TopicPartition partition);
    void drop_what_is_missing(sim::NodeId broker, TopicPartition partition, const Log& log);
    /// Adds a `Step` to the trace for each readable message from `Partition::settled` up to `end`,
    /// and advances `settled`. Returns the number of records passed.
    template <class Step>
    std::uint64_t settle(sim::NodeId actor, sim::NodeId broker, TopicPartition partition,
                         Offset end);

    Cluster& cluster_;
    std::vector<std::deque<Partition>> partitions_;  // By topic.
    std::set<TopicPartition> used_;
    std::string settling_group_;
    std::map<std::string, GroupInterest> subscriptions_;  // By group.
    std::int64_t unsent_ = 0;
};

}  // namespace redeliver::model::kafka
