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
};
/// `minimum_hits` is how many effective hits every kind of fault needs at every phase.
ExplorationJudgement judge(const Scenario& story, const Exploration& result,
                           std::uint64_t minimum_hits);

/// A sentence for each kind and phase that had fewer effective hits, or that there were none to
/// count.
std::vector<std::string> too_few_hits(const Exploration& result, std::uint64_t least);

}  // namespace redeliver::scenarios
