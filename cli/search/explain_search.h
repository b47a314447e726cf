#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/search/explain.h"
#include "scenarios/story/case.h"

namespace redeliver::cli {

/// The result of trying single faults in a story, to give `explain` a failure to work on.
struct FailureSearch {
    std::optional<scenarios::Case> broken = {};
    std::string promise = {};  ///< The promise to explain in the case `broken`.
    /// If nothing broke: what was tried, and what never ran.
    std::vector<std::string> notes = {};
};

/// Explores the story within the budget of `options`. Throws explore::Interrupted after a signal.
FailureSearch search_single_faults(const scenarios::Scenario& story, const ExplainOptions& options,
                                   Streams& streams);

}  // namespace redeliver::cli
