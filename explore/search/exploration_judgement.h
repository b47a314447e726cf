#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "explore/search/exploration.h"

namespace redeliver::explore {

/// The result of checking an exploration against what its story expects. A promise under `holds`
/// must hold in every trial, even if the story lists others under `breaks`.
struct ExplorationJudgement {
    using Outcome = Conclusion;
    /// One reason why the outcome is not as expected.
    struct Problem {
        Outcome outcome;
        std::string_view promise;  ///< Empty if the problem concerns the whole search.
        std::string sentence;
    };

    Outcome outcome;
    /// One sentence each: the problems, and what broke as expected.
    std::vector<std::string> sentences;
    std::vector<Problem> problems = {};
    /// Remarks that do not affect the outcome.
    std::vector<std::string> notes = {};
    /// The paths of unreached coverage points that make the outcome inconclusive. A point is left
    /// out if an evident error in the story, such as a misspelt name, explains it.
    std::vector<std::string> unreached = {};
    /// Reaching some unreached point takes two faults in one trial.
    bool needs_two_faults = false;
};

/// Whether the search used all kinds of fault. If it was `narrowed` to some, a branch that never
/// ran is only a note and does not change the outcome.
enum class FaultChoice : std::uint8_t { narrowed, all };

/// Checks an exploration against its story. Every kind of random fault must have changed the state
/// at least `minimum_hits` times in each of its phases, such as before a request is sent.
ExplorationJudgement judge(const Scenario& story, const Exploration& result,
                           std::uint64_t minimum_hits, FaultChoice faults = FaultChoice::narrowed);

/// Returns a sentence for each fault kind and phase with fewer than `least` effective hits (faults
/// that changed the state). If the story has no random faults, one sentence says so.
std::vector<std::string> too_few_hits(const Exploration& result, std::uint64_t least);

}  // namespace redeliver::explore
