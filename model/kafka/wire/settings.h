#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "model/kafka/core/group_config.h"

namespace redeliver::model::kafka::wire {

/// The limit on partitions across all topics. It bounds the memory that a request can claim, and
/// the size of a Metadata response.
inline constexpr std::int32_t max_partitions = 100'000;

struct LoginStep {
    /// The server's answer to the client, or nullopt if the login has failed.
    std::optional<std::string> answer = {};
    bool is_last = false;
};
/// One SASL login. Call it with each of the client's messages, in order.
using Login = std::function<LoginStep(std::string_view message)>;
/// Starts a login for a SASL mechanism. Returns an empty function if the mechanism is unknown.
using StartLogin = std::function<Login(const std::string& mechanism)>;

struct Settings {
    /// The topics that exist from the start, each with its number of partitions.
    std::map<std::string, std::int32_t> topics = {};
    /// `num.partitions`
    std::int32_t default_partitions = 1;
    /// The offset at which a new log starts, as if retention had deleted the earlier records.
    std::int32_t first_offset = 0;
    /// Shorter delays than Kafka's. Its defaults protect large groups from frequent rebalances, but
    /// with a few local workers they only cost time.
    GroupConfig groups = {.initial_rebalance_delay = {},
                          .consumer_heartbeat_interval = std::chrono::milliseconds{500},
                          .consumer_assignment_interval = {}};
    /// The most bytes that all logs may hold. Beyond it, Produce fails as it does on a full disk.
    std::size_t max_memory = SIZE_MAX;
    /// Handles SCRAM logins. PLAIN does not need this, and accepts any password.
    StartLogin start_login = {};
};

bool is_valid_topic_name(std::string_view name);
inline constexpr std::string_view topic_name_rule =
    "a topic's name has 1 to 249 letters, digits, '.', '_' or '-'";

}  // namespace redeliver::model::kafka::wire
