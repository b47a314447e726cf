#pragma once

#include <cstdint>
#include <vector>

#include "explore/search/strategy.h"

namespace redeliver::explore {

/// Builds trials that provoke races: one message arrives so soon after the previous one of its
/// session that both use their shared rows at the same time. The trials have no faults. If the
/// session has a lock, extra trials pause the lock's holder until the lock has expired.
/// `recording` comes from a trial with these messages and this seed. There are none if the
/// system has no shared rows, or if no two messages can have the same session. A script also gets
/// overlaps of different sessions, late calls and takeovers.
std::vector<Attempt> overlaps_of(const Scenario& scenario, const std::vector<Message>& messages,
                                 const Recording& recording, std::uint64_t seed);

}  // namespace redeliver::explore
