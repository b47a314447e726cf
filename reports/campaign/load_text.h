#pragma once

#include <optional>
#include <string>

#include "scenarios/story/load.h"
#include "scenarios/story/scenario.h"

namespace redeliver::reports {

/// Compares throughput with the arrival rate: `your workers manage 0.29 a second, 40 arrive`.
std::string load_text(const scenarios::Load& load);

/// Says how much concurrency the load needs: `to keep up they have to deal with 550 messages at a
/// time, not 4 (worker.concurrency)`.
std::string load_advice(const scenarios::Load& load);

/// Returns a warning if the republisher republishes messages that are still being processed, so
/// that their work is done twice. Returns nullopt if that affects less than 1% of the messages.
std::optional<std::string> republisher_text(const scenarios::Scenario& story);

}  // namespace redeliver::reports
