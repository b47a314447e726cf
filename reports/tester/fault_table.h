#pragma once

#include <functional>
#include <string>
#include <vector>

#include "reports/text/look.h"
#include "tester/campaign/campaign.h"

namespace redeliver::reports {

/// Lists the kinds of fault and the steps at which all trials passed, and has a line for each other
/// step. `step_of` names a trial's step. The index page has the full grid.
std::string fault_table(const std::vector<tester::Tried>& trials,
                        const std::vector<tester::PlannedFault>& untried,
                        const std::function<std::string(const tester::Tried&)>& step_of,
                        const Look& look);

}  // namespace redeliver::reports
