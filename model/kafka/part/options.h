#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/kafka/core/group_coordinator.h"
#include "model/kafka/core/metadata.h"

namespace redeliver::model::kafka {

/// What the records of a topic mean to the delivery promises.
enum class Holds : std::uint8_t {
    messages,      ///< They must be processed. Retry topics hold messages too.
    dead_letters,  ///< A message that gets here is dead-lettered.
    results        ///< They are neither.
};

/// How a group moves partitions between its members.
enum class GroupProtocol : std::uint8_t {
    eager,        ///< Classic, with the range assignor: every member gives up all partitions.
    cooperative,  ///< Classic, with the cooperative sticky assignor: only those that move.
    consumer      ///< KIP-848: the coordinator assigns, and members do not wait for each other.
};

struct TopicOptions {
    std::string name;
    std::int32_t partitions = 3;
    std::int32_t replication_factor = 3;
    TopicConfig config = {.min_insync_replicas = 2};
    Holds holds = Holds::messages;
    /// The group whose commits settle its messages, if that is not ClusterOptions::group.
    std::string group = {};
};

struct ClusterOptions {
    std::int32_t brokers = 3;
    std::vector<TopicOptions> topics = {};
    /// The group whose commits settle messages. If it is empty, the first group that subscribes.
    std::string group = {};
    ClusterConfig broker = {};
    /// Kafka waits 3 s for more members of a new group. Simulated members all start together.
    GroupConfig groups = {.initial_rebalance_delay = std::chrono::milliseconds{100}};
    /// How long a disk takes for each flush that `flush.messages` forces.
    Duration flush_time = std::chrono::milliseconds{5};
};

/// Why Kafka would refuse these options, or nothing.
struct Refusal {
    std::string setting;  ///< Kafka's name for it.
    std::string why;
};
std::optional<Refusal> refusal_of(const ClusterOptions& options);

}  // namespace redeliver::model::kafka
