#pragma once

#include <set>
#include <string>
#include <vector>

#include "tester/evidence/record.h"
#include "tester/verdict/endings/reference.h"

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

/// Says where a job that was given up can leave a record from which it can be run again. A log is
/// no such place. Neither is a table that only the job itself writes, such as one of its
/// deliveries, unless a row there gets a status such as `failed`.
class FailureRecords {
public:
    FailureRecords(const Reference& reference, const Record& trial);

    bool can_hold(const std::string& place, const Row& row) const;

private:
    std::set<std::string> outputs_;
};

/// `last_fault` is on the scale of `Write::step`.
FailedJob failed_job_in(const Reference& reference, const Record& record, std::size_t last_fault);

/// The rows that a trial leaves in a state through which the baseline's only pass: rows that the
/// baseline deletes again, or that it goes on to update in an ignored table.
std::vector<ChangedRow> stranded_rows(const Reference& reference, const TrialWrites& trial);

}  // namespace redeliver::tester
