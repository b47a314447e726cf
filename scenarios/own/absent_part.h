#pragma once

#include "model/part.h"
#include "scenarios/own/system.h"

namespace redeliver::own {

/// Declares a kind of broker without creating it, so that a setting can choose between brokers.
/// Declare all candidates, always in the same order, and then construct only the chosen one.
/// Reports then know the steps and faults of every candidate.
void declare_part(System& system, const model::PartInfo& part);

}  // namespace redeliver::own
