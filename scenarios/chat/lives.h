#pragma once

#include <vector>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

/// Summarizes each run of a recorded chat trial: its final status, and counts such as deliveries
/// and replies.
std::vector<MessageLife> lives_of_runs(const Recording& recording);

}  // namespace redeliver::scenarios
