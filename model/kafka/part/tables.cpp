// The tables that show a cluster's state in reports.

#include <algorithm>
#include <string>

#include "model/kafka/part/broker.h"
#include "model/kafka/part/cluster.h"
#include "model/kafka/part/consumer.h"
#include "model/kafka/part/controller_node.h"
#include "model/kafka/part/coordinator.h"
#include "model/kafka/part/message_tracker.h"

namespace redeliver::model::kafka {

namespace {

/// The log table shows this many of the newest records of each replica.
constexpr Offset records_shown = 40;

/// The partitions of the first topic, and those of other topics once they are used.
std::vector<TopicPartition> partitions_to_show(const Cluster& cluster) {
    std::vector<TopicPartition> all;
    const std::vector<Topic>& topics = cluster.controller().view()->metadata.topics;
    for (TopicId topic = 0; topic < topics.size(); ++topic)
        for (std::size_t number = 0; number < topics[topic].partitions.size(); ++number)
            if (const TopicPartition partition{topic, static_cast<std::int32_t>(number)};
                topic == 0 || cluster.tracker().is_used(partition))
                all.push_back(partition);
    return all;
}

Table partition_table(const Cluster& cluster, const std::vector<TopicPartition>& partitions) {
    Table table{"partitions", {{"partition"}, {"leader"}, {"epoch"}, {"ISR"}, {"ELR"}}};
    table.node = "controller";
    for (const TopicPartition partition : partitions) {
        const PartitionState& state = cluster.controller().view()->metadata.partition(partition);
        table.rows.push_back({cluster.name_of(partition),
                              state.leader == no_broker ? "none" : broker_name(state.leader),
                              std::to_string(state.leader_epoch), Cluster::names_of(state.isr),
                              state.elr.empty() ? "" : Cluster::names_of(state.elr)});
    }
    return table;
}

Table replica_table(const Cluster& cluster, const std::vector<TopicPartition>& partitions) {
    Table table{"replicas", {{"replica"}, {"role"}, {"high watermark"}, {"log end"}, {"flushed"}}};
    for (const TopicPartition partition : partitions)
        for (BrokerId id = 1; id <= cluster.options().brokers; ++id) {
            const Replica* const replica = cluster.broker(id).replica(partition);
            if (replica == nullptr) continue;
            const bool is_up = cluster.world().node(cluster.broker(id).node()).is_alive;
            const Log& log = replica->log();
            table.rows.push_back({cluster.name_of(partition) + " on " + broker_name(id),
                                  !is_up                 ? "down"
                                  : replica->is_leader() ? "leader"
                                                         : "follower",
                                  std::to_string(log.high_watermark()),
                                  std::to_string(log.end_offset()),
                                  std::to_string(log.flushed_offset())});
        }
    return table;
}

Table log_table(const Cluster& cluster, BrokerId id,
                const std::vector<TopicPartition>& partitions) {
    Table table{"logs of " + broker_name(id),
                {{"offset"}, {"message", Column::Shows::message}, {"key"}, {"epoch"}, {"state"}},
                {},
                broker_name(id)};
    for (const TopicPartition partition : partitions) {
        const Replica* const replica = cluster.broker(id).replica(partition);
        if (replica == nullptr) continue;
        const Log& log = replica->log();
        const Offset first = std::max(log.start_offset(), log.end_offset() - records_shown);
        for (auto batch = log.find(first); batch != log.batches().end(); ++batch)
            for (Offset offset = std::max(first, batch->base_offset); offset < batch->end_offset();
                 ++offset) {
                std::vector<std::string> row = {
                    cluster.name_of(partition) + " @" + std::to_string(offset), "", "",
                    std::to_string(batch->leader_epoch),
                    offset >= log.high_watermark() ? "above high watermark" : "committed"};
                if (batch->marker) {
                    row[2] = batch->marker == TransactionResult::commit ? "(commit marker)"
                                                                        : "(abort marker)";
                } else {
                    const Record& record =
                        (*batch->records)[static_cast<std::size_t>(offset - batch->base_offset)];
                    row[1] = cluster.world().text(record.message);
                    row[2] = record.key;
                }
                table.rows.push_back(std::move(row));
            }
    }
    return table;
}

Table group_table(const Cluster& cluster, const std::vector<TopicPartition>& partitions) {
    Table table{"consumer groups",
                {{"group and partition"}, {"assigned to"}, {"committed"}, {"lag"}}};
    const std::vector<GroupDescription> groups = cluster.coordinator().groups().describe();
    for (const auto& [name, subscription] : cluster.tracker().subscriptions()) {
        std::map<TopicPartition, std::string> owners;
        const auto group = std::ranges::find(groups, name, &GroupDescription::name);
        if (group != groups.end())
            for (const GroupDescription::Member& member : group->members)
                for (const TopicPartition partition :
                     group->is_classic ? decode_partitions(member.assignment) : member.partitions)
                    owners[partition] = client_of_member(member.id);
        for (const TopicPartition partition : partitions) {
            if (std::ranges::count(subscription.topics, partition.topic) == 0) continue;
            const Offset committed =
                cluster.coordinator().groups().committed(name, partition).offset;
            table.rows.push_back({name + ' ' + cluster.name_of(partition), owners[partition],
                                  committed == no_offset ? "" : std::to_string(committed),
                                  std::to_string(cluster.tracker().lag(name, partition))});
        }
    }
    return table;
}

}  // namespace

void Cluster::tables(std::vector<Table>& all) const {
    const std::vector<TopicPartition> partitions = partitions_to_show(*this);
    all.push_back(group_table(*this, partitions));
    all.push_back(partition_table(*this, partitions));
    all.push_back(replica_table(*this, partitions));
    for (BrokerId id = 1; id <= options_.brokers; ++id)
        all.push_back(log_table(*this, id, partitions));
}

}  // namespace redeliver::model::kafka
