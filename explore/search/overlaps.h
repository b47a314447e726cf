#pragma once

#include <cstdint>
#include <vector>

#include "explore/search/strategy.h"

namespace redeliver::scenarios {

/// Trials in each of which one message arrives so soon after the previous one of
/// its session that both use their shared rows at the same time. They have no fault, unless the
/// session has a lock: then the holder also pauses until it has expired.
///
/// `recording` is that of a trial with these messages and this seed. The result is empty if the
/// system has no shared rows, or if no two messages can have the same session.
std::vector<Attempt> overlaps_of(const Scenario& scenario, std::vector<Message> messages,
                                 const Recording& recording, std::uint64_t seed);

}  // namespace redeliver::scenarios
