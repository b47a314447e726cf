#pragma once

#include <string>
#include <vector>

#include "explore/search/exploration.h"

namespace redeliver::explore {

/// The `--set` arguments that reproduce a finding (a trial of a search) when you run the story with
/// the finding's seed.
std::vector<std::string> settings_to_replay(const Finding& finding, const Scenario& story,
                                            const Strategy& strategy);

}  // namespace redeliver::explore
