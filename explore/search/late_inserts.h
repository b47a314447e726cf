#pragma once

#include <cstdint>
#include <vector>

#include "explore/search/strategy.h"

namespace redeliver::scenarios {

/// Builds trials in which a script's serial ids commit out of order. One message's INSERT is slow,
/// a second message overtakes it, and a loop polls between the two commits. `recording` comes from
/// a trial with these messages and this seed, and without faults.
std::vector<Attempt> late_inserts_of(const Scenario& scenario, const std::vector<Message>& messages,
                                     const Recording& recording, std::uint64_t seed);

}  // namespace redeliver::scenarios
