#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/kafka/core/controller.h"
#include "model/kafka/core/replica.h"
#include "tests/kafka/model/replication/command.h"

namespace redeliver::model::kafka::replication {

/// A controller, brokers that all have a replica of partition 0, and the requests between them.
/// Nothing happens by itself: each message and each periodic task is a command. B is a broker.
///
///     reset BROKERS MIN_ISR clean|unclean elr|no-elr epoch|watermark FLUSH_MESSAGES RETENTION_MS
///     expire, failover        the controller fences silent brokers, or is replaced
///     partition B             adds a partition whose preferred leader is B
///     register B              after a crash; until then B gets no metadata
///     heartbeat B, zombie B   with its broker epoch, or with the one from before its last crash
///     learn B next|latest     B gets a version of the metadata
///     fetch B one|all|lost    from its leader: one batch, all, or all in an answer that is lost
///     refetch B               the last fetch of B arrives again
///     lag B                   B looks for followers that lag
///     propose B               B sends its ISR change
///     alter B                 that request reaches the controller, perhaps again
///     answer B                the controller's last answer reaches B, perhaps again
///     flush B, checkpoint B, retention B, crash B, power B
class Cluster {
public:
    explicit Cluster(const Command& reset);

    std::string answer(const Command& command);

    BrokerId brokers() const { return static_cast<BrokerId>(nodes_.size()); }
    const Metadata& metadata() const { return controller_.metadata(); }
    Replica& replica(BrokerId id) { return node(id).replica; }
    bool is_registered(BrokerId id) { return node(id).epoch != -1; }
    bool is_behind(BrokerId id) {
        return is_registered(id) && node(id).next_version < versions_.size();
    }
    /// With retention, Kafka's segments hold one batch each, and a fetch reads one segment.
    std::int32_t max_records(const std::string& size) const;

    Instant now{};

private:
    /// A broker, and its messages that the network holds.
    struct Node {
        BrokerId id;
        Replica replica;
        std::int64_t epoch = id;
        std::int64_t previous_epoch = -1;
        std::uint64_t incarnation = static_cast<std::uint64_t>(id);
        std::size_t version = 0;
        std::size_t next_version = 0;
        FollowerFetch fetch = {};
        BrokerId fetched_from = no_broker;
        std::optional<IsrChange> sent = {};
        std::int64_t sent_with_epoch = -1;
        std::optional<IsrChange> answered = {};
        IsrAnswer answer = {};
    };

    Node& node(BrokerId id) { return nodes_.at(static_cast<std::size_t>(id - 1)); }
    std::string decided(Error error = Error::none);
    std::string add_partition(BrokerId first);
    std::string register_broker(Node& broker);
    std::string alter(Node& broker);
    std::string on_broker(Node& broker, const Command& command);
    std::string learn(Node& broker, const std::string& which);
    std::string send_fetch(Node& follower, bool is_answered);

    ClusterConfig config_;
    Controller controller_;
    bool has_retention_;
    std::vector<Node> nodes_;
    std::vector<Metadata> versions_;
};

}  // namespace redeliver::model::kafka::replication
