#pragma once

#include "tester/endings/reference.h"
#include "tester/history/ending.h"

namespace redeliver::tester {

/// How the changes of a trial differ from the reference's.
Comparison compare(const Reference& reference, const TrialWrites& trial, bool has_failed);
Comparison compare(const Reference& reference, const TrialWrites& trial,
                   const std::vector<Change>& changes, bool has_failed);

}  // namespace redeliver::tester
