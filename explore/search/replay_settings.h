#pragma once

#include <string>
#include <vector>

#include "explore/search/exploration.h"

namespace redeliver::scenarios {

/// The arguments of `--set` with which the story and the finding's seed give the finding's trial.
std::vector<std::string> settings_to_replay(const Finding& finding, const Scenario& story,
                                            const Strategy& strategy);

}  // namespace redeliver::scenarios
