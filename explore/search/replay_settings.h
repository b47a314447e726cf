#pragma once

#include <string>
#include <vector>

#include "explore/search/exploration.h"

namespace redeliver::scenarios {

/// The `--set` arguments that make the story, run with the finding's seed, reproduce the finding.
std::vector<std::string> settings_to_replay(const Finding& finding, const Scenario& story,
                                            const Strategy& strategy);

}  // namespace redeliver::scenarios
