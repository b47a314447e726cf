#pragma once

#include <vector>

#include "explore/trial/story_names.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::explore {

/// Leaves out the points that one of DesignOutline::alternative_settings reaches, without a fault
/// or with a single one. This runs trials, and remembers the answer.
std::vector<CoveragePoint> without_points_of_other_settings(const Scenario& story,
                                                            std::vector<CoveragePoint> unreached);

}  // namespace redeliver::explore
