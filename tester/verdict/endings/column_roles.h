#pragma once

#include <vector>

#include "tester/evidence/values/changes.h"

namespace redeliver::tester {

/// Learns from the baselines what a store cannot say: whether a large number follows the clock, and
/// whether the application generates a key. It looks at no name.
ColumnRoles column_roles(const std::vector<TrialWrites>& baselines, IgnoreList ignored);

}  // namespace redeliver::tester
