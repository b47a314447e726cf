#pragma once

#include <vector>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

/// What became of each run of a trial of the chat system.
std::vector<MessageLife> lives_of_runs(const Recording& recording);

}  // namespace redeliver::scenarios
