#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/plan.h"
#include "tester/evidence/record.h"

namespace redeliver::tester {

using RunTrial = std::function<Record(const TrialPlan&)>;

/// The injection points that trials without faults have shown.
struct Baseline {
    /// Its `steps` come again from trial to trial. The rest is from the first trial.
    Record points = {};
    /// Names of steps that only some trials had. No fault is planned for them.
    std::set<std::string> irregular = {};
    /// The requests that settled a message in any of the trials, as in `Record::settled_by`.
    std::set<std::string> settling = {};
    /// Why one of the trials was undecided, if any was.
    std::string problem = {};
    /// The real time of the quickest trial.
    std::chrono::microseconds shortest_trial{0};
};

/// Runs more trials without faults, until it is clear which steps can be relied on: again like
/// `first`, and then with a single message to find the steps that name none.
Baseline find_injection_points(const RunTrial& run, const Record& first);

}  // namespace redeliver::tester
