#pragma once

#include <optional>
#include <string>

#include "explore/explain/explain.h"
#include "explore/shrink/shrink.h"
#include "explore/trial/trial.h"
#include "explore/trial/trial_budget.h"
#include "scenarios/story/case.h"

namespace redeliver::explore {

/// A case that breaks a promise, shrunk and explained.
struct ExplainedCase {
    scenarios::Case original;
    Shrunk shrunk;
    Explanation explanation;
    TrialResult result;  ///< The shrunk case's trial, with its recording.
    /// Where the shrunk case was written. Without a file, reports cannot print commands for it.
    std::optional<std::string> file = {};
    /// Where the case's HTML page was written, with the step at which the page opens.
    std::optional<std::string> page = {};

    const scenarios::PromiseVerdict& broken() const;
};

/// Shrinks a broken case and searches for changes that keep its promise. Returns nothing if the
/// case does not break the promise that the options name.
std::optional<ExplainedCase> explain_case(TrialRunner& runner, scenarios::Case broken,
                                          const ShrinkOptions& shrinking,
                                          const ExplainOptions& explaining);

/// The budget for an explanation that the user did not ask for: usually a second or two.
inline constexpr Patience brief = {.trials = 3'000, .events = 4'000'000, .time = {}};

/// Shrinks and explains a case, with the budget `patience` for each phase. Pass `story` if a search
/// has removed the story's own faults from the case.
std::optional<ExplainedCase> explain_briefly(TrialRunner& runner, scenarios::Case broken,
                                             std::string promise, const Patience& patience,
                                             Hints hints,
                                             const scenarios::Scenario* story = nullptr,
                                             Simplify simplify = Simplify::kinds_of_faults);

/// Keeps the fixes, but describes the trial that was found in place of the shrunk one, so that the
/// names and times are those of its replay.
void describe_original(TrialRunner& runner, ExplainedCase& explained);

}  // namespace redeliver::explore
