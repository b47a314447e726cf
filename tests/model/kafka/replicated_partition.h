#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "model/kafka/core/controller.h"
#include "model/kafka/core/replica.h"

namespace redeliver::model::kafka {

/// A batch with one record for each letter.
inline RecordBatch batch_of_letters(const std::string& letters) {
    std::vector<Record> records;
    for (const char letter : letters) records.push_back({.value = {letter}});
    return {.count = static_cast<std::int32_t>(letters.size()),
            .records = std::make_shared<const std::vector<Record>>(records)};
}

template <typename Batches>
std::string letters_in(const Batches& batches) {
    std::string letters;
    for (const RecordBatch& batch : batches)
        if (batch.records)
            for (const Record& record : *batch.records) letters += record.value;
    return letters;
}

/// A controller and one partition, which broker 1 leads at first. Metadata reaches all live brokers
/// at once. Everything else happens only when the test says so.
class ReplicatedPartition {
public:
    explicit ReplicatedPartition(const TopicConfig& topic = {}, const ClusterConfig& cluster = {},
                                 BrokerId brokers = 3)
        : controller(cluster, brokers, {}) {
        std::vector<BrokerId> ids;
        for (BrokerId id = 1; id <= brokers; ++id) {
            ids.push_back(id);
            replicas_.emplace_back(id, cluster, topic);
        }
        controller.create_topic("orders", topic, {ids});
        publish();
    }

    Replica& operator[](BrokerId id) { return replicas_.at(static_cast<std::size_t>(id - 1)); }
    const PartitionState& state() const { return controller.metadata().partition({}); }
    std::int64_t epoch_of(BrokerId id) const { return controller.metadata().broker(id).epoch; }
    Replica& leader() { return (*this)[state().leader]; }
    std::string stored_on(BrokerId id) { return letters_in((*this)[id].log().batches()); }
    std::string visible() {
        const Offset start = leader().log().start_offset();
        return letters_in(leader().read(start, 1000, Isolation::read_uncommitted).batches);
    }

    AppendResult produce(const std::string& letters, Acks acks = Acks::all) {
        return leader().append(batch_of_letters(letters), acks, now);
    }
    FetchResult fetch(BrokerId follower) {
        const FollowerFetch request = (*this)[follower].next_fetch(epoch_of(follower));
        FetchResult result = leader().serve(request, controller.metadata(), now);
        (*this)[follower].fetched(request, result);
        return result;
    }
    /// These followers fetch until nothing changes any more, and join the ISR if they may.
    void replicate(const std::vector<BrokerId>& followers) {
        for (int round = 0; round < 5; ++round)
            for (const BrokerId id : followers) {
                fetch(id);
                alter_partition();
            }
    }
    /// Takes the leader's ISR change to the controller, and the answer back.
    Error alter_partition() {
        if (!leader().pending_isr_change()) return Error::none;
        const IsrChange change = *leader().pending_isr_change();
        const BrokerId id = state().leader;
        const IsrAnswer answer = controller.alter_partition(id, epoch_of(id), {}, change);
        leader().isr_change_answered(change, answer, now);
        publish();
        return answer.error;
    }
    void check_lag() {
        leader().check_lag(controller.metadata(), now);
        alter_partition();
    }

    void pass(Duration time) {
        now += time;
        for (BrokerId id = 1; id <= std::ssize(replicas_); ++id)
            if (!down_.contains(id)) controller.heartbeat(id, epoch_of(id), now);
        controller.expire(now);
        publish();
    }
    /// The broker stays down until the controller has fenced it.
    void kill(BrokerId id) {
        (*this)[id].crash();
        down_.insert(id);
        pass(std::chrono::seconds{10});
    }
    void power_off(BrokerId id) {
        (*this)[id].lose_power();
        kill(id);
    }
    void restart(BrokerId id) {
        controller.register_broker(id, ++incarnations_, now);
        resume(id);
    }
    /// The broker is cut off until the controller has fenced it, but its process lives on.
    void isolate(BrokerId id) {
        down_.insert(id);
        pass(std::chrono::seconds{10});
    }
    void resume(BrokerId id) {
        down_.erase(id);
        pass({});
    }
    void publish() {
        for (const BrokerId id : state().replicas)
            if (!down_.contains(id)) (*this)[id].apply(state(), controller.metadata(), now);
    }

    Controller controller;
    Instant now{};

private:
    std::vector<Replica> replicas_;
    std::set<BrokerId> down_;
    std::uint64_t incarnations_ = 100;
};

}  // namespace redeliver::model::kafka
