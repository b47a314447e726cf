#pragma once

#include <string>
#include <vector>

#include "tester/evidence/promise.h"
#include "tester/findings/step_labels.h"

/// What the steps of one trial prove about the time after its fault. Add only facts here. A repair
/// belongs in the manual's section for its shape.
namespace redeliver::tester {

struct Violation {
    const Breach& breach;
    const TrialPlan& plan;
    const Record& trial;
    const Record& baseline;
    const StepLabels& labels;
};

/// What the service of the fault has sent next, from where that leaves the baseline. Empty if the
/// fault came at no step.
std::string next_attempt(const Violation& violation);

/// Facts such as a key that has changed between two attempts.
std::vector<std::string> observations_of(const Violation& violation);

}  // namespace redeliver::tester
