#pragma once

#include <vector>

#include "explore/trial/site.h"

namespace redeliver::explore {

/// Folds the rounds in which a script only repeats itself, such as a loop that polls a service for
/// ever. A stretch lasts until some line runs for a message for the first time. In each stretch,
/// a call keeps its first ten executions and its last one, which stands for those between.
void fold_repeated_rounds(const Recording& recording, std::vector<Site>& sites);

}  // namespace redeliver::explore
