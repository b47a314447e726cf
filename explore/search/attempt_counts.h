#pragma once

#include <cstdint>
#include <optional>

#include "explore/search/behaviours.h"
#include "explore/search/exploration.h"

namespace redeliver::explore {

/// The summed results of some attempts (trials) of an exploration.
struct AttemptCounts {
    Exploration counts;
    Behaviours behaviours;

    AttemptCounts(const Scenario& story, const Strategy& strategy);

    /// Adds the result of one attempt. `number` is its position in the exploration, from 1, and
    /// must grow from call to call.
    void count(const Scenario& story, std::uint64_t number, const Attempt& attempt,
               const TrialResult& result);
    /// Writes all counts to `entry`, or adds the entry's counts if it is being read. For a finding
    /// (a trial that broke a promise), only the attempt number and the rank are stored.
    void pass(JournalEntry& entry);
    /// Moves the counts out, after adding the statistics on distinct behaviours.
    Exploration finish();
};

}  // namespace redeliver::explore
