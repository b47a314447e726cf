#pragma once

#include <cstddef>
#include <vector>

#include "tester/campaign/confirming/campaign.h"

namespace redeliver::reports {

/// How many steps the first screen of a finding's page has room for.
inline constexpr std::size_t most_key_steps = 12;

/// Chooses the events that explain a finding, and keeps their order. The faults and the last event
/// come first, then the bounds of its window, and then writes and deliveries. A read appears
/// only if it is a bound. `events` must point into the finding's record.
std::vector<const tester::Event*> key_steps(const tester::Finding& finding,
                                            const std::vector<const tester::Event*>& events);

}  // namespace redeliver::reports
