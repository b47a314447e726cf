#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explore/search/campaign.h"
#include "explore/trial/judgement.h"
#include "explore/trial/trial_result.h"
#include "reports/steps/timeline.h"
#include "reports/text/look.h"
#include "scenarios/story/plan.h"
#include "scenarios/story/scenario.h"

namespace redeliver::reports {

/// Whether `--verbose` was given.
enum class Verbosity : std::uint8_t { normal, verbose };

/// A trial's inputs and its result. Holds references, which must outlive it.
struct Trial {
    const scenarios::Scenario& scenario;
    const scenarios::Plan& plan;
    std::uint64_t seed;
    /// Must include the recording.
    const explore::TrialResult& result;
};

/// How one trial compares with its story's expectations. A promise under `breaks` must break in
/// every trial only if all faults are pinned. An unreached `reaches` path or an untested `holds`
/// promise is no complaint here, because those are checked over all seeds together.
struct Judgement {
    using Outcome = explore::Conclusion;
    Outcome outcome;
    /// One sentence for each unmet expectation.
    std::vector<std::string> complaints;
};
Judgement judge(const Trial& trial);

/// The harm that a trial demonstrates: `LOST`, `ANSWERED TWICE`, `WORKED TWICE` or `BROKEN`. Empty
/// if no promise under `breaks` broke.
std::string harm_shown(const Trial& trial);
/// Like harm_shown, given the names of the promises that broke as expected.
std::string harm_of(const std::vector<std::string_view>& broken, bool is_lost, bool is_twice);

/// The story's name, seed and description, and the plan's faults, each marked `fired` or `inert`
/// (never fired).
std::string trial_heading(const Trial& trial, const Look& look);

/// What became of every promise, the rare paths that were reached, and the fingerprint. If verbose,
/// also the totals.
std::string trial_verdicts(const Trial& trial, Verbosity verbosity, const Look& look);

/// The closing line for a trial that went as expected: the harm that it shows, or that its promises
/// held.
std::string expected_verdict(const Trial& trial);

}  // namespace redeliver::reports
