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

/// Over all topics. It bounds the memory that a request can claim, and the size of Metadata.
inline constexpr std::int32_t max_partitions = 100'000;

struct LoginStep {
    /// Nothing if the login has failed.
    std::optional<std::string> answer = {};
    bool is_last = false;
};
/// Gets the messages of one SASL login, in order.
using Login = std::function<LoginStep(std::string_view message)>;
/// Returns an empty function for a mechanism that it does not know.
using StartLogin = std::function<Login(const std::string& mechanism)>;

struct Settings {
    /// The topics that exist from the start, each with its number of partitions.
    std::map<std::string, std::int32_t> topics = {};
    /// `num.partitions`
    std::int32_t default_partitions = 1;
    /// Where a new log starts, as if retention had deleted the records before.
    std::int32_t first_offset = 0;
    /// Kafka's delays protect large groups from many rebalances. In a test they only cost time.
    GroupConfig groups = {.initial_rebalance_delay = {},
                          .consumer_heartbeat_interval = std::chrono::milliseconds{500},
                          .consumer_assignment_interval = {}};
    /// The most bytes that all logs may hold. Beyond it, Produce fails as it does on a full disk.
    std::size_t max_memory = SIZE_MAX;
    /// For SCRAM. PLAIN needs none, and accepts any password.
    StartLogin start_login = {};
};

bool is_valid_topic_name(std::string_view name);
inline constexpr std::string_view topic_name_rule =
    "a topic's name has 1 to 249 letters, digits, '.', '_' or '-'";

}  // namespace redeliver::model::kafka::wire
