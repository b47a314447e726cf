#pragma once

#include <functional>
#include <string>
#include <vector>

#include "explore/processes/campaign.h"
#include "reports/text/look.h"

namespace redeliver::reports {

/// One row for each kind of fault, and one column for each name that `column_of` gives a trial.
/// Columns that do not fit continue in another table below.
std::string fault_table(const std::vector<processes::Tried>& trials,
                        const std::function<std::string(const processes::Tried&)>& column_of,
                        const Look& look);

}  // namespace redeliver::reports
