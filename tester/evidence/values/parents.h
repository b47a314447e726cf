#pragma once

#include <vector>

#include "tester/evidence/values/changes.h"

namespace redeliver::tester {

/// Finds the cells that hold the key of another new row. Small numbers are keys in many tables, so
/// `CellPattern` trusts one only if it fits in all baselines, or if its column is a foreign key.
void find_parents(const TrialWrites& trial, std::vector<Change>& changes);

}  // namespace redeliver::tester
