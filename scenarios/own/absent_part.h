#pragma once

#include "model/part.h"
#include "scenarios/own/system.h"

namespace redeliver::own {

/// Lets a setting choose between brokers. Declare all of them, always in the same order, and then
/// construct only the chosen one. Reports know the steps and faults of all.
void declare_part(System& system, const model::PartInfo& part);

}  // namespace redeliver::own
