#include "model/kafka/core/controller.h"

#include <algorithm>
#include <utility>

#include "model/kafka/core/election.h"
#include "sim/ensure.h"

namespace redeliver::model::kafka {

Controller::Controller(const ClusterConfig& config, std::int32_t brokers, Instant now)
    : config_(config), last_broker_epoch_(brokers) {
    for (BrokerId id = 1; id <= brokers; ++id) {
        metadata_.brokers.push_back({.epoch = id, .is_fenced = false});
        sessions_.push_back({.incarnation = static_cast<std::uint64_t>(id), .last_heartbeat = now});
    }
}

bool Controller::is_known(BrokerId broker) const {
    return broker >= 1 && std::cmp_less_equal(broker, sessions_.size());
}

BrokerState& Controller::state_of(BrokerId broker) {
    return metadata_.brokers[static_cast<std::size_t>(broker - 1)];
}

Controller::Session& Controller::session_of(BrokerId broker) {
    return sessions_[static_cast<std::size_t>(broker - 1)];
}

TopicId Controller::create_topic(std::string name, const TopicConfig& config,
                                 const std::vector<std::vector<BrokerId>>& replicas) {
    const auto topic = static_cast<TopicId>(metadata_.topics.size());
    metadata_.topics.push_back({std::move(name), config});
    add_partitions(topic, replicas);
    return topic;
}

void Controller::add_partitions(TopicId topic, const std::vector<std::vector<BrokerId>>& replicas) {
    sim::ensure(topic < metadata_.topics.size(), "partitions are added to a topic that exists");
    for (const std::vector<BrokerId>& brokers : replicas) {
        sim::ensure(!brokers.empty(), "a partition has a replica");
        PartitionState partition{.replicas = brokers};
        for (const BrokerId id : brokers) {
            sim::ensure(is_known(id), "replicas are on brokers that exist");
            if (!state_of(id).is_fenced) partition.isr.push_back(id);
        }
        // Kafka refuses a partition whose brokers are all fenced. Here it starts offline.
        if (partition.isr.empty()) {
            partition.isr = brokers;
            if (config_.has_eligible_leader_replicas) partition.last_known_elr = {brokers.front()};
        } else {
            partition.leader = partition.isr.front();
        }
        metadata_.topics[topic].partitions.push_back(std::move(partition));
    }
    ++metadata_.version;
}

void Controller::set_isr(const TopicConfig& topic, PartitionState& partition,
                         std::vector<BrokerId> isr, BrokerId unclean) {
    partition = changed_partition(partition, {std::move(isr), unclean}, config_, topic, metadata_);
}

void Controller::fence(BrokerId broker, BrokerId unclean) {
    state_of(broker).is_fenced = true;
    session_of(broker).last_heartbeat.reset();
    for (Topic& topic : metadata_.topics)
        for (PartitionState& partition : topic.partitions) {
            if (!has_broker(partition.isr, broker) && !has_broker(partition.elr, unclean)) continue;
            std::vector<BrokerId> isr = partition.isr;
            std::erase(isr, broker);
            set_isr(topic.config, partition, std::move(isr), unclean);
        }
    ++metadata_.version;
}

Controller::Registration Controller::register_broker(BrokerId broker, std::uint64_t incarnation,
                                                     Instant now) {
    sim::ensure(is_known(broker), "only the cluster's brokers register");
    Session& session = session_of(broker);
    if (incarnation != session.incarnation) {
        // The controller cannot know that the previous process is dead until its session ends.
        if (session.last_heartbeat &&
            now - *session.last_heartbeat <= config_.broker_session_timeout)
            return {.error = Error::duplicate_broker_registration};
        session.incarnation = incarnation;
        state_of(broker).epoch = ++last_broker_epoch_;
        fence(broker, broker);
    }
    return {.broker_epoch = state_of(broker).epoch};
}

Error Controller::heartbeat(BrokerId broker, std::int64_t broker_epoch, Instant now) {
    if (!is_known(broker) || broker_epoch != state_of(broker).epoch)
        return Error::stale_broker_epoch;
    session_of(broker).last_heartbeat = now;
    if (!std::exchange(state_of(broker).is_fenced, false)) return Error::none;
    for (Topic& topic : metadata_.topics)
        for (PartitionState& partition : topic.partitions)
            if (partition.leader == no_broker)
                set_isr(topic.config, partition, partition.isr, no_broker);
    ++metadata_.version;
    return Error::none;
}

IsrAnswer Controller::alter_partition(BrokerId leader, std::int64_t broker_epoch,
                                      TopicPartition partition, const IsrChange& change) {
    if (!is_known(leader) || broker_epoch != state_of(leader).epoch)
        return {Error::stale_broker_epoch};
    if (partition.topic >= metadata_.topics.size() || partition.partition < 0 ||
        std::cmp_greater_equal(partition.partition,
                               metadata_.topics[partition.topic].partitions.size()))
        return {Error::unknown_topic_or_partition};
    Topic& topic = metadata_.topics[partition.topic];
    PartitionState& state = topic.partitions[static_cast<std::size_t>(partition.partition)];
    if (change.leader_epoch != state.leader_epoch) return {Error::fenced_leader_epoch};
    if (leader != state.leader) return {Error::invalid_request};
    if (change.partition_epoch != state.partition_epoch) return {Error::invalid_update_version};

    std::vector<BrokerId> isr;
    for (const IsrChange::Member& member : change.isr) {
        if (!has_broker(state.replicas, member.broker) || has_broker(isr, member.broker))
            return {Error::invalid_request};
        isr.push_back(member.broker);
    }
    if (!has_broker(isr, leader)) return {Error::invalid_request};
    // Refuse a follower that has restarted since its last fetch, because it may have lost records
    // (KIP-903). The epoch is -1 for a member that has not yet fetched from this leader.
    for (const IsrChange::Member& member : change.isr) {
        const BrokerState& broker = state_of(member.broker);
        const bool has_restarted = member.broker_epoch != -1 && member.broker_epoch != broker.epoch;
        if (broker.is_fenced || has_restarted) return {Error::ineligible_replica};
    }
    set_isr(topic.config, state, std::move(isr), no_broker);
    if (state.partition_epoch != change.partition_epoch) ++metadata_.version;
    return {.state = state};
}

BrokerId Controller::longest_silent() const {
    const auto oldest = std::ranges::min_element(sessions_, {}, [](const Session& session) {
        return session.last_heartbeat.value_or(Instant::max());
    });
    if (oldest == sessions_.end() || !oldest->last_heartbeat) return no_broker;
    return static_cast<BrokerId>(oldest - sessions_.begin()) + 1;
}

std::optional<Instant> Controller::next_deadline() const {
    const BrokerId broker = longest_silent();
    if (broker == no_broker) return std::nullopt;
    // Add one tick, because a session is still valid at exactly its timeout.
    return *sessions_[static_cast<std::size_t>(broker - 1)].last_heartbeat +
           config_.broker_session_timeout + Duration{1};
}

void Controller::expire(Instant now) {
    // Fence brokers one at a time, as Kafka does. So a broker may be elected leader just before it
    // is fenced too.
    for (auto due = next_deadline(); due && *due <= now; due = next_deadline())
        fence(longest_silent(), no_broker);
}

void Controller::fail_over(Instant now) {
    for (Session& session : sessions_)
        if (session.last_heartbeat) session.last_heartbeat = now;
}

}  // namespace redeliver::model::kafka
