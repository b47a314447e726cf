#pragma once

#include <vector>

#include "model/table.h"
#include "reports/trace/trace.h"

namespace redeliver::reports {

/// The changes that turn one list of tables into another. Tables are matched by their titles.
std::vector<TableChange> table_changes(const std::vector<model::Table>& before,
                                       const std::vector<model::Table>& after);

}  // namespace redeliver::reports
