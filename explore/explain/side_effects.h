#pragma once

#include <string>

#include "explore/explain/variation.h"
#include "explore/trial/trial.h"

namespace redeliver::scenarios {

/// A change can keep every promise and still be worse than the bug. This runs the messages of the
/// story and of the case without a fault, before and after the change, and returns a clause about
/// the harm. It is empty if there is none, or if the system does not list its effects.
std::string harm_of(TrialRunner& runner, const Scenario& story, const Case& broken,
                    const Variation& change);

}  // namespace redeliver::scenarios
