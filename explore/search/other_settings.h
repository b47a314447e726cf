#pragma once

#include <vector>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

/// Leaves out the points that one of SystemKind::alternative_settings reaches, without a fault or
/// with a single one. This runs trials, and remembers the answer.
std::vector<CoveragePoint> without_points_of_other_settings(const Scenario& story,
                                                            std::vector<CoveragePoint> unreached);

}  // namespace redeliver::scenarios
