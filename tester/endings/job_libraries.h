#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tester/endings/changes.h"

namespace redeliver::tester {

/// Where a job library keeps its jobs, counters and events with its default names.
struct JobLibrary {
    std::string_view name;
    /// Several of these must match to show that the application uses it. A name that no
    /// application would choose by chance is a sign of its own, besides the layout behind it.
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
};

const std::vector<JobLibrary>& every_job_library();
/// Adds those that have several signs among the places, such as `Redis rq:job:*`.
void recognise_libraries(const std::set<std::string>& places, ColumnRoles& roles);
/// The same for what the trials write, and for steps such as `BRPOP huey.redis.shop`, because a
/// broker's queue has no writes.
void recognise_libraries(const std::vector<const TrialWrites*>& trials,
                         const std::vector<std::string>& commands, ColumnRoles& roles);
/// Null unless the place is the storage of a library that was recognised.
const JobLibrary* library_of(const ColumnRoles& roles, const std::string& place);

}  // namespace redeliver::tester
