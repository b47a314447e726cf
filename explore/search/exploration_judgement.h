#pragma once

#include <string>
#include <vector>

#include "explore/search/exploration.h"

namespace redeliver::scenarios {

/// How an exploration did against its story.
///
/// A strategy that uses the story's own faults is judged as `run` judges. One that tries other
/// faults says nothing about what a story that is meant to break `holds`: those faults are not the
/// story's, so what else they break is shown and not judged. A story that is not meant to break has
/// to stand them all.
struct ExplorationJudgement {
    using Outcome = Conclusion;
    Outcome outcome;
    /// One sentence each.
    std::vector<std::string> sentences;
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
