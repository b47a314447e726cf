#pragma once

#include <vector>

#include "tester/evidence/promise.h"

namespace redeliver::tester {

/// Fills in the damage and the companions of all violations of one trial. Each harm belongs to one
/// of them.
void describe_damage(std::vector<Breach>& breaches, const Record& trial, const Record& baseline);

}  // namespace redeliver::tester
