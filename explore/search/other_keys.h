#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "explore/search/strategy.h"

namespace redeliver::explore {

struct KeysApart {
    std::vector<Message> messages;
    /// The positions of the two messages.
    std::pair<std::size_t, std::size_t> pair;
};

/// In a script, messages with different keys may share any row, and a broker that orders one key
/// lets only them race. This finds two such messages, if possible ones that different processes
/// handle. A generated message may get another of the workload's keys. `messages` must be sorted by
/// time. Returns nothing for other systems, or if the workload has one key.
std::optional<KeysApart> find_keys_apart(const Scenario& scenario, std::vector<Message> messages,
                                         std::uint64_t seed);

}  // namespace redeliver::explore
