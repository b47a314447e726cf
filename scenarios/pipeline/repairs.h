#pragma once

#include <string_view>
#include <vector>

#include "scenarios/pipeline/design.h"

/// The named repairs that fit a design. None removes a join, a check or a lock that a handler
/// takes for itself, or moves a step across one. Some may be invalid, and none has been tried.
namespace redeliver::pipeline {

/// All of them, the best first.
std::vector<scenarios::Redesign> repairs_for(const Design& design, std::string_view promise);
/// Those that rewrite the steps of handlers.
std::vector<scenarios::Redesign> step_repairs(const Design& design);
/// Those for keyed rows, and for compensations.
std::vector<scenarios::Redesign> state_repairs(const Design& design);
/// Those that let a status change only from the one before it.
std::vector<scenarios::Redesign> status_repairs(const Design& design, const Promise& broken);

}  // namespace redeliver::pipeline
