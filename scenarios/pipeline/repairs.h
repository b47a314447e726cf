#pragma once

#include <string_view>
#include <vector>

#include "scenarios/pipeline/design.h"

/// Proposes repairs (candidate fixes) for a design. The candidates are untested, and some may not
/// even be valid designs, so the caller must try them.
namespace redeliver::pipeline {

/// All candidate repairs for a violated promise, in the order in which to try them.
std::vector<scenarios::Redesign> repairs_for(const Design& design, std::string_view promise);
/// The settings of the servers that make them keep what they have confirmed.
std::vector<scenarios::Redesign> durability_repairs(const Design& design);
/// The repairs that rewrite the steps of handlers, such as adding an inbox or an outbox.
std::vector<scenarios::Redesign> step_repairs(const Design& design);
/// The repairs for races on keyed rows, and for compensations that run too early.
std::vector<scenarios::Redesign> state_repairs(const Design& design);
/// The repairs that allow a status change only from the expected previous status.
std::vector<scenarios::Redesign> status_repairs(const Design& design, const Promise& broken);

}  // namespace redeliver::pipeline
