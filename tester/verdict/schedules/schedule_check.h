#pragma once

#include "tester/evidence/ending.h"
#include "tester/verdict/schedules/series.h"

namespace redeliver::tester {

/// What a watch without faults has shown, and what the user has said about it.
struct KnownSchedule {
    const AllSeries& recurring;
    const IgnoreList& ignored;
    const UserAnswers& answers;
};

/// How long a trial must watch to see that work comes twice in each period.
Milliseconds time_to_see_repeats(const AllSeries& recurring);
/// The same to see that it has stopped, although the lock of an old process may last for the
/// horizon.
Milliseconds time_to_see_a_stop(const AllSeries& recurring, Milliseconds horizon);

/// Whether each recurring effect goes on after the last fault, and comes once in each period.
Comparison check_schedule(const KnownSchedule& known, const TrialWrites& trial,
                          Milliseconds last_fault = {});

/// For a scheduled run with a fault: drops the differences that only whole runs make.
void excuse_skipped_runs(const KnownSchedule& known, const TrialWrites& baseline,
                         const TrialWrites& trial, Comparison& result);

}  // namespace redeliver::tester
