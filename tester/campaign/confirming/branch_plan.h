#pragma once

#include <vector>

#include "tester/findings/effect_table.h"
#include "tester/findings/tried.h"

namespace redeliver::tester {

/// Plans the trials of the code that runs only after an error: that error, and then a kill before
/// or after an effect that no baseline has. `singles` are the trials with one fault, and `kinds`
/// are those of the run.
std::vector<TrialPlan> plan_branches(const EffectTable& table, const std::vector<Tried>& singles,
                                     const std::vector<Fault>& kinds);

}  // namespace redeliver::tester
