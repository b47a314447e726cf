#pragma once

#include <string>
#include <vector>

#include "model/table.h"
#include "reports/steps/state_tables.h"

namespace redeliver::reports {

/// The tables of `after`, with the differences from `before` marked. Tables are matched by title. A
/// table that is only in `before` comes last, with all its rows marked as removed.
std::vector<StateTable> compare_tables(const std::vector<model::Table>& before,
                                       const std::vector<model::Table>& after);

}  // namespace redeliver::reports
