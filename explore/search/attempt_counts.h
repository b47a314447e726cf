#pragma once

#include <cstdint>
#include <optional>

#include "explore/search/behaviours.h"
#include "explore/search/exploration.h"

namespace redeliver::scenarios {

/// What some attempts of an exploration came to. These add up to the same in any order.
struct AttemptCounts {
    Exploration counts;
    Behaviours behaviours;

    AttemptCounts(const Scenario& story, const Strategy& strategy);

    /// `number` counts all attempts of the exploration from 1, and grows from call to call.
    void count(const Scenario& story, std::uint64_t number, const Attempt& attempt,
               const TrialResult& result, std::optional<std::uint64_t> base_behaviour);
    /// Writes all counts, or adds those of the entry. A finding keeps only its number.
    void pass(JournalEntry& entry);
    /// Moves the counts out, with their behaviours.
    Exploration finish();
};

}  // namespace redeliver::scenarios
