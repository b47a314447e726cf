#pragma once

#include <cstdint>

#include "explore/search/strategy.h"
#include "properties/checking/verdict.h"

namespace redeliver::scenarios {

/// How well a trial shows a violation. The trial with the lowest rank becomes the example.
///
/// A trial in which a user loses something comes before any other. Then the simplest fault wins: no
/// fault, a crash between two steps of a message, any other crash, another fault, and a pair. For
/// example, a crash before `ack` comes before a partition during a poll that has the same result.
/// Strategies that draw whole plans rank them alike, because shrinking simplifies those.
std::uint8_t example_rank(const Scenario& story, const Attempt& attempt, const TrialResult& result,
                          const properties::Verdict& verdict);

}  // namespace redeliver::scenarios
