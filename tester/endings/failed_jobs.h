#pragma once

#include <set>
#include <string>
#include <vector>

#include "tester/endings/reference.h"
#include "tester/history/ending.h"

namespace redeliver::tester {

/// What has become of a job that could not finish. It looks at ignored places too, because those
/// hold the queues of job libraries.
struct FailedJob {
    /// Places that got a write after the last fault, of a kind that no trial without faults has.
    std::set<std::string> marked_in = {};
    /// Places that still hold a row whose removal, in the baseline, comes before further work.
    std::set<std::string> awaited_in = {};
    /// Its mark only holds it until its next attempt, as it did before.
    bool is_retried = false;
};

/// `last_fault` is on the scale of `Write::step`.
FailedJob failed_job_in(const Reference& reference, const TrialWrites& trial,
                        std::size_t last_fault);

/// The rows that a trial leaves in a state through which the baseline's only pass: rows that the
/// baseline deletes again, or that it goes on to update in an ignored table.
std::vector<ChangedRow> stranded_rows(const Reference& reference, const TrialWrites& trial);

}  // namespace redeliver::tester
