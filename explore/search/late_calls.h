#pragma once

#include <cstdint>
#include <vector>

#include "explore/search/strategy.h"

namespace redeliver::explore {

/// Builds trials in which a script's loop does not see a write that was sent before it polled. One
/// message's call is slow, and a second message gives the loop work. The slow
/// call arrives between two calls that follow the poll, or after all of them. `recording` comes
/// from a trial with these messages and this seed, and without faults.
std::vector<Attempt> late_calls_of(const Scenario& scenario, const std::vector<Message>& messages,
                                   const Recording& recording, std::uint64_t seed);

}  // namespace redeliver::explore
