#pragma once

#include <vector>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

/// Summarizes each run (a chat message) of a recorded trial: its final status, and counts such as
/// deliveries and replies.
std::vector<MessageLife> lives_of_runs(const Recording& recording);

}  // namespace redeliver::scenarios
