#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "explore/search/exploration.h"

namespace redeliver::scenarios {

/// How an exploration did against its story. A promise under `holds` must hold in every trial,
/// whatever is under `breaks`.
struct ExplorationJudgement {
    using Outcome = Conclusion;
    /// One reason why the outcome is not as expected.
    struct Problem {
        Outcome outcome;
        std::string_view promise;  ///< Empty if it is about the whole search.
        std::string sentence;
    };

    Outcome outcome;
    /// One sentence each: the problems, and what broke as expected.
    std::vector<std::string> sentences;
    std::vector<Problem> problems = {};
    /// What does not bear on the outcome.
    std::vector<std::string> notes = {};
    /// The paths of the coverage points that make it inconclusive, and show no mistake.
    std::vector<std::string> unreached = {};
    bool needs_two_faults = false;  ///< To reach one of those.
};

/// With only some kinds of fault, a branch that never ran is a note, and leaves the outcome alone.
enum class FaultChoice : std::uint8_t { narrowed, all };

/// `minimum_hits` is how many effective hits every kind of fault needs at every phase.
ExplorationJudgement judge(const Scenario& story, const Exploration& result,
                           std::uint64_t minimum_hits, FaultChoice faults = FaultChoice::narrowed);

/// A sentence for each kind and phase that had fewer effective hits, or that there were none to
/// count.
std::vector<std::string> too_few_hits(const Exploration& result, std::uint64_t least);

}  // namespace redeliver::scenarios
