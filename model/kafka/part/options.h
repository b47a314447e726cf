#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/kafka/core/group_coordinator.h"
#include "model/kafka/core/metadata.h"

namespace redeliver::model::kafka {

/// The role of a topic's records when promises such as "no message is lost" are checked.
enum class Holds : std::uint8_t {
    messages,      ///< The records must be processed. This includes retry topics.
    dead_letters,  ///< A message that arrives in this topic counts as dead-lettered.
    results        ///< Output records, which need no processing.
};

/// How a group moves partitions between its members.
enum class GroupProtocol : std::uint8_t {
    eager,        ///< Classic, with the range assignor: every member gives up all partitions.
    cooperative,  ///< Classic, cooperative sticky assignor: revokes only partitions that move.
    consumer      ///< KIP-848: the coordinator assigns, and members do not wait for each other.
};

struct TopicOptions {
    std::string name;
    std::int32_t partitions = 3;
    std::int32_t replication_factor = 3;
    TopicConfig config = {.min_insync_replicas = 2};
    Holds holds = Holds::messages;
    /// The group whose commits mark this topic's messages as done. Empty means
    /// ClusterOptions::group.
    std::string group = {};
};

struct ClusterOptions {
    std::int32_t brokers = 3;
    std::vector<TopicOptions> topics = {};
    /// The group whose commits settle messages (mark them as done). Empty means the first group
    /// that subscribes.
    std::string group = {};
    ClusterConfig broker = {};
    /// The initial rebalance delay is shorter than Kafka's 3 s, because simulated members all start
    /// together.
    GroupConfig groups = {.initial_rebalance_delay = std::chrono::milliseconds{100}};
    /// How long a disk takes for each flush that `flush.messages` forces.
    Duration flush_time = std::chrono::milliseconds{5};
};

/// Why Kafka would reject a configuration.
struct Refusal {
    std::string setting;  ///< The invalid setting, by Kafka's name if it has one.
    std::string why;
};
std::optional<Refusal> refusal_of(const ClusterOptions& options);

}  // namespace redeliver::model::kafka
