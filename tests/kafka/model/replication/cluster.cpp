#include "tests/kafka/model/replication/cluster.h"

#include <algorithm>
#include <chrono>
#include <stdexcept>

#include "tests/kafka/model/replication/descriptions.h"

namespace redeliver::model::kafka::replication {

namespace {

std::vector<BrokerId> replicas_from(BrokerId first, BrokerId brokers) {
    std::vector<BrokerId> replicas(static_cast<std::size_t>(brokers));
    for (BrokerId& id : replicas) id = (first++ - 1) % brokers + 1;
    return replicas;
}

}  // namespace

Cluster::Cluster(const Command& reset)
    : config_{.truncation =
                  reset.word(5) == "epoch" ? Truncation::leader_epoch : Truncation::high_watermark,
              .has_eligible_leader_replicas = reset.word(4) == "elr"},
      controller_(config_, reset.number(1), now),
      has_retention_(reset.number(7) > 0) {
    TopicConfig topic{.min_insync_replicas = reset.number(2),
                      .allows_unclean_election = reset.word(3) == "unclean",
                      .flush_messages = reset.number(6)};
    if (has_retention_) topic.retention = std::chrono::milliseconds{reset.number(7)};
    const BrokerId count = reset.number(1);
    controller_.create_topic("orders", topic, {replicas_from(count, count)});
    versions_.push_back(metadata());
    for (BrokerId id = 1; id <= count; ++id) {
        nodes_.push_back({id, Replica{id, config_, topic}});
        learn(nodes_.back(), "latest");
    }
}

std::int32_t Cluster::max_records(const std::string& size) const {
    return size == "one" || has_retention_ ? 1 : 10'000;
}

std::string Cluster::answer(const Command& command) {
    const std::string& name = command.name();
    if (name == "expire") {
        controller_.expire(now);
        return decided();
    }
    if (name == "failover") {
        controller_.fail_over(now);
        return decided();
    }
    Node& broker = node(command.number(1));
    if (name == "partition") return add_partition(broker.id);
    if (name == "heartbeat") return decided(controller_.heartbeat(broker.id, broker.epoch, now));
    if (name == "zombie")
        return decided(controller_.heartbeat(broker.id, broker.previous_epoch, now));
    if (name == "register") return register_broker(broker);
    if (name == "alter") return alter(broker);

    const Log& log = broker.replica.log();
    const Offset start = log.start_offset();
    const Offset end = log.end_offset();
    std::string outcome = on_broker(broker, command);
    if (log.end_offset() < end) outcome += " truncated";
    if (log.start_offset() > start) outcome += " deleted";
    return outcome + " | " + describe(broker.replica);
}

std::string Cluster::decided(Error error) {
    if (error != Error::none) return describe(error);
    if (metadata().version == versions_.back().version) return "unchanged";
    const std::string election = describe_election(versions_.back(), metadata());
    versions_.push_back(metadata());
    return election + " " + describe(metadata());
}

std::string Cluster::add_partition(BrokerId first) {
    // Kafka refuses this. The model has no way to refuse, and creates the partition offline.
    if (std::ranges::all_of(metadata().brokers, &BrokerState::is_fenced)) return "all-fenced";
    controller_.add_partitions(0, {replicas_from(first, brokers())});
    return decided();
}

std::string Cluster::register_broker(Node& broker) {
    const auto [error, epoch] = controller_.register_broker(broker.id, broker.incarnation, now);
    if (error == Error::none && epoch != broker.epoch) {
        broker.epoch = epoch;
        // A broker does not act on metadata from before its registration.
        broker.next_version = versions_.size();
    }
    return decided(error);
}

std::string Cluster::alter(Node& broker) {
    if (!broker.sent) return "nothing";
    broker.answer =
        controller_.alter_partition(broker.id, broker.sent_with_epoch, {}, *broker.sent);
    broker.answered = broker.sent;
    return describe(broker.answer.error) + " " + decided();
}

std::string Cluster::on_broker(Node& broker, const Command& command) {
    const std::string& name = command.name();
    Replica& own = broker.replica;
    const IsrChange* pending = own.pending_isr_change();
    if (name == "learn") return learn(broker, command.word(2));
    if (name == "fetch") {
        if (own.is_leader() || own.state().leader == no_broker) return "nothing";
        broker.fetch = own.next_fetch(broker.epoch);
        broker.fetch.max_records = max_records(command.word(2));
        broker.fetched_from = own.state().leader;
        return send_fetch(broker, command.word(2) != "lost");
    }
    if (name == "refetch")
        return broker.fetched_from == no_broker ? "nothing" : send_fetch(broker, false);
    if (name == "propose") {
        if (!pending) return "nothing";
        broker.sent = *pending;
        broker.sent_with_epoch = broker.epoch;
        return "sent";
    }
    if (name == "answer") {
        if (!broker.answered) return "nothing";
        const bool is_pending = pending && *pending == *broker.answered;
        own.isr_change_answered(*broker.answered, broker.answer, now);
        return is_pending ? describe(broker.answer.error) : "late";
    }

    if (name == "lag") {
        own.check_lag(versions_[broker.version], now);
    } else if (name == "flush") {
        own.flush();
    } else if (name == "checkpoint") {
        own.checkpoint();
    } else if (name == "retention") {
        own.apply_retention(now);
    } else if (name == "crash" || name == "power") {
        if (broker.epoch != -1) broker.previous_epoch = std::exchange(broker.epoch, -1);
        broker.incarnation += 100;
        name == "power" ? own.lose_power() : own.crash();
    } else {
        throw std::invalid_argument{"unknown command " + name};
    }
    return "done";
}

std::string Cluster::learn(Node& broker, const std::string& which) {
    if (broker.epoch == -1 || broker.next_version == versions_.size()) return "nothing";
    broker.version = which == "latest" ? versions_.size() - 1 : broker.next_version;
    broker.next_version = broker.version + 1;
    const Metadata& known = versions_[broker.version];
    broker.replica.apply(known.partition({}), known, now);
    return broker.next_version == versions_.size() ? "current" : "stale";
}

std::string Cluster::send_fetch(Node& follower, bool is_answered) {
    Node& leader = node(follower.fetched_from);
    const FetchResult result = leader.replica.serve(follower.fetch, versions_[leader.version], now);
    if (is_answered) follower.replica.fetched(follower.fetch, result);
    return describe(result) + " | " + describe(leader.replica);
}

}  // namespace redeliver::model::kafka::replication
