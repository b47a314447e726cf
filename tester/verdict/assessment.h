#pragma once

#include "tester/verdict/endings/random_cells.h"
#include "tester/verdict/references.h"

namespace redeliver::tester {

/// What one trial shows by itself, before any probe or control: its record with the comparison.
Record assess(const TrialPlan& plan, Record record, const Setup& setup,
              const References& references, const RandomCells& random_cells);

/// These take the result of `assess`.
/// A trial has taken its `Record::assumptions` for true. After a no, only a new trial has a
/// verdict.
void doubt_denied_assumptions(const UserAnswers& answers, Record& record);

Ending ending_in(const Record& record);
bool has_right_data(const Record& record);
/// Whether the services have done the work of a probe.
bool is_served(const Record& probe, const std::vector<Step>& baseline_steps);

}  // namespace redeliver::tester
