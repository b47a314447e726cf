#pragma once

#include <cstdint>
#include <vector>

#include "explore/search/strategy.h"

namespace redeliver::explore {

/// Builds trials in which two processes of a script hold one message or one lock at once. One
/// pauses before a call until its lease or its delivery has expired, and wakes up between two calls
/// of the process that took over. A pause of a fixed length would nearly always miss that moment.
/// `recording` comes from a trial with these messages and this seed, and without faults.
std::vector<Attempt> takeovers_of(const Scenario& scenario, const std::vector<Message>& messages,
                                  const Recording& recording, std::uint64_t seed);

}  // namespace redeliver::explore
