#pragma once

#include <functional>
#include <string>
#include <vector>

#include "reports/text/look.h"
#include "tester/campaign/campaign.h"

namespace redeliver::reports {

/// One row for each kind of fault, and one column for each name that `column_of` gives a trial.
/// Columns that do not fit continue in another table below.
std::string fault_table(const std::vector<tester::Tried>& trials,
                        const std::function<std::string(const tester::Tried&)>& column_of,
                        const Look& look);

}  // namespace redeliver::reports
