#include "tests/kafka/model/replication/descriptions.h"

#include <algorithm>
#include <chrono>

namespace redeliver::model::kafka::replication {

using std::to_string;

namespace {

template <typename Items, typename Describe>
std::string list_of(const Items& items, Describe describe_item) {
    std::vector<std::string> texts;
    texts.reserve(items.size());
    for (const auto& item : items) texts.push_back(describe_item(item));
    return joined(texts);
}

std::string sorted_brokers(std::vector<BrokerId> brokers) {
    std::ranges::sort(brokers);
    return list_of(brokers, [](BrokerId id) { return to_string(id); });
}

std::string describe_change(IsrChange change) {
    std::ranges::sort(change.isr, {}, &IsrChange::Member::broker);
    return to_string(change.leader_epoch) + "/" + to_string(change.partition_epoch) + ":" +
           list_of(change.isr, [](const IsrChange::Member& member) {
               return to_string(member.broker) + "@" + to_string(member.broker_epoch);
           });
}

// The time of the append tells apart two batches that were written at the same offset.
std::string describe_batch(const RecordBatch& batch) {
    std::string text = to_string(batch.base_offset) + "-" + to_string(batch.end_offset()) + "@" +
                       to_string(batch.leader_epoch) + ":";
    if (batch.producer.id != no_producer) text += describe(batch.producer) + ":";
    if (batch.marker) return text + describe(*batch.marker);
    return text + to_string(batch.appended_at.time_since_epoch() / std::chrono::milliseconds{1});
}

}  // namespace

std::string joined(const std::vector<std::string>& items) {
    std::string text;
    for (const std::string& item : items) text.append(text.empty() ? "" : ",").append(item);
    return text;
}

std::string describe(Error error) { return std::string{name_of(error)}; }

std::string describe(ProducerEpoch producer) {
    return to_string(producer.id) + "/" + to_string(producer.epoch);
}

std::string describe(TransactionResult result) {
    return result == TransactionResult::commit ? "COMMIT" : "ABORT";
}

std::string describe(const Metadata& metadata) {
    std::string text = "brokers=" + list_of(metadata.brokers, [](const BrokerState& broker) {
                           return to_string(broker.epoch) + (broker.is_fenced ? "f" : "");
                       });
    for (const PartitionState& state : metadata.topics.at(0).partitions)
        text +=
            " | leader=" + to_string(state.leader) + " epochs=" + to_string(state.leader_epoch) +
            "/" + to_string(state.partition_epoch) + " isr=" + sorted_brokers(state.isr) +
            " elr=" + sorted_brokers(state.elr) + " last=" + sorted_brokers(state.last_known_elr);
    return text;
}

std::string describe(const Replica& replica) {
    const Log& log = replica.log();
    std::string text = "start=" + to_string(log.start_offset()) +
                       " hw=" + to_string(log.high_watermark()) +
                       " end=" + to_string(log.end_offset()) +
                       " flushed=" + to_string(log.flushed_offset()) + " epochs=";
    text += list_of(log.epochs().entries(), [](const EpochCache::Entry& entry) {
        return to_string(entry.epoch) + "@" + to_string(entry.start_offset);
    });
    if (!replica.is_leader()) return text;
    const std::vector<BrokerId>& isr = replica.state().isr;
    text += " leads lso=" + to_string(log.last_stable_offset()) + " isr=" + sorted_brokers(isr);
    if (log.last_stable_offset() < log.high_watermark()) text += " unstable";
    const IsrChange* change = replica.pending_isr_change();
    if (!change) return text;
    return text + (change->isr.size() > isr.size() ? " expanding " : " shrinking ") +
           describe_change(*change);
}

std::string describe(const std::vector<RecordBatch>& batches) {
    return batches.empty() ? "empty" : "records " + list_of(batches, describe_batch);
}

std::string describe(const FetchResult& result) {
    if (result.error != Error::none) return describe(result.error);
    if (const auto& divergence = result.divergence)
        return "diverged " + to_string(divergence->epoch) + "@" + to_string(divergence->end_offset);
    return describe(result.batches) + " hw=" + to_string(result.high_watermark);
}

std::string describe_election(const Metadata& earlier, const Metadata& later) {
    const PartitionState& before = earlier.partition({});
    const BrokerId leader = later.partition({}).leader;
    if (leader == before.leader) return "same-leader";
    if (leader == no_broker) return "offline";
    if (has_broker(before.isr, leader)) return "from-isr";
    if (has_broker(before.elr, leader)) return "from-elr";
    return has_broker(before.last_known_elr, leader) ? "last-known" : "unclean";
}

}  // namespace redeliver::model::kafka::replication
