#pragma once

#include <string>
#include <vector>

#include "model/table.h"
#include "reports/steps/state_tables.h"

namespace redeliver::reports {

/// The tables of `after` with what differs from `before` marked. Tables are told apart by their
/// titles; one that is only in `before` comes last, with all its rows removed.
std::vector<StateTable> compare_tables(const std::vector<model::Table>& before,
                                       const std::vector<model::Table>& after);

}  // namespace redeliver::reports
