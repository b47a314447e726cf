#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/kafka/core/metadata.h"

namespace redeliver::model::kafka {

/// The KRaft controller: broker sessions, elections, the ISR and the eligible leader replicas.
class Controller {
public:
    /// All brokers start registered and unfenced, and each uses its broker id as its first
    /// incarnation id and broker epoch.
    Controller(const ClusterConfig& config, std::int32_t brokers, Instant now);

    const Metadata& metadata() const { return metadata_; }

    /// Creates a topic. `replicas` lists the brokers of each partition, preferred leader first.
    TopicId create_topic(std::string name, const TopicConfig& config,
                         const std::vector<std::vector<BrokerId>>& replicas);
    void add_partitions(TopicId topic, const std::vector<std::vector<BrokerId>>& replicas);

    struct Registration {
        Error error = Error::none;
        std::int64_t broker_epoch = -1;
    };
    /// Registers a broker that has restarted after a crash. It stays fenced until its first
    /// heartbeat.
    Registration register_broker(BrokerId broker, std::uint64_t incarnation, Instant now);
    /// Extends the broker's session and unfences the broker, unless `broker_epoch` is stale.
    Error heartbeat(BrokerId broker, std::int64_t broker_epoch, Instant now);
    IsrAnswer alter_partition(BrokerId leader, std::int64_t broker_epoch, TopicPartition partition,
                              const IsrChange& change);

    /// The earliest time at which a broker session expires. Call `expire` then.
    std::optional<Instant> next_deadline() const;
    /// Fences the brokers whose session has ended, and elects new leaders.
    void expire(Instant now);
    /// Simulates a controller failover: the metadata survives, and all session timeouts restart.
    void fail_over(Instant now);

private:
    struct Session {
        std::uint64_t incarnation = 0;
        /// A broker has a session exactly while it is not fenced.
        std::optional<Instant> last_heartbeat = {};
    };

    bool is_known(BrokerId broker) const;
    BrokerState& state_of(BrokerId broker);
    Session& session_of(BrokerId broker);
    /// The broker whose session ends first, or `no_broker`.
    BrokerId longest_silent() const;
    void fence(BrokerId broker, BrokerId unclean);
    void set_isr(const TopicConfig& topic, PartitionState& partition, std::vector<BrokerId> isr,
                 BrokerId unclean);

    ClusterConfig config_;
    Metadata metadata_;
    std::vector<Session> sessions_;  ///< Indexed by broker id - 1.
    std::int64_t last_broker_epoch_;
};

}  // namespace redeliver::model::kafka
