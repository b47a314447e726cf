#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tester/evidence/values/changes.h"

namespace redeliver::tester {

/// Where a job library keeps its jobs, counters and events with its default names.
struct JobLibrary {
    std::string_view name;
    /// Several of these must match to show that the application uses it. A name that no
    /// application would choose by chance is a sign of its own, besides the layout behind it.
    /// `kv(key,value)` is a table with exactly these columns.
    IgnoreList signs;
    IgnoreList storage;
    /// The places whose rows are unfinished jobs, unless `state` has one of the `final_states`.
    /// Queues from which workers take with a blocking command are the broker's business.
    IgnoreList jobs;
    std::string state = {};
    std::vector<std::string> final_states = {};
    /// It looks for the jobs of dead workers after a number of polls, and not after a certain time.
    bool recovers_by_polls = false;
    /// More if its names are common words.
    std::ptrdiff_t signs_needed = 2;

    bool is_unfinished_job(const Change& change) const;
    /// Whether the change finishes a job that was waiting before the trial.
    bool ends_older_job(const Change& change, const TrialWrites& trial) const;
};

const std::vector<JobLibrary>& every_job_library();
/// Adds those that have several signs among the places, such as `Redis rq:job:*`.
void recognise_libraries(const std::set<std::string>& places, ColumnRoles& roles);
/// The same for what the trials write, and for steps such as `BRPOP huey.redis.shop`, because a
/// broker's queue has no writes.
void recognise_libraries(const std::vector<const TrialWrites*>& trials,
                         const std::vector<std::string>& commands, ColumnRoles& roles);
/// Leaves only the unfinished jobs of the libraries' storage among the changes. Returns the places
/// in which a job that is older than the trial has run, and has scheduled its next run.
std::set<std::string> keep_unfinished_jobs(const TrialWrites& trial, const ColumnRoles& roles,
                                           std::vector<Change>& changes);

/// Whether the trial has left a job unfinished in a library that `recovers_by_polls`.
bool has_job_that_polls_recover(const TrialWrites& trial);

/// Null unless the place is the storage of a library that was recognised.
const JobLibrary* library_of(const ColumnRoles& roles, const std::string& place);

}  // namespace redeliver::tester
