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

/// One trial and all that determined it. Refers to what it is about.
struct Trial {
    const scenarios::Scenario& scenario;
    const scenarios::Plan& plan;
    std::uint64_t seed;
    /// With its recording.
    const scenarios::TrialResult& result;
};

/// How one trial did against its scenario's expectations. A `breaks` has to break in each single
/// trial only when all faults are pinned; a `reaches` or a vacuous `holds` never counts here, since
/// they are for all seeds together.
struct Judgement {
    using Outcome = scenarios::Conclusion;
    Outcome outcome;
    /// One sentence each, of what is not as expected.
    std::vector<std::string> complaints;
};
Judgement judge(const Trial& trial);

/// What came of a story that is there to show harm: `LOST`, `ANSWERED TWICE`, `WORKED TWICE` or
/// `BROKEN`; empty where nothing broke that was to break.
std::string harm_shown(const Trial& trial);
/// The same of the promises that broke and were to.
std::string harm_of(const std::vector<std::string_view>& broken, bool is_lost, bool is_twice);

/// The name, the story's sentence, and the faults of the plan, each marked fired or inert.
std::string trial_heading(const Trial& trial, const Look& look);

/// What became of every promise, the rare paths that were reached, and the fingerprint. If verbose,
/// also the totals.
std::string trial_verdicts(const Trial& trial, Verbosity verbosity, const Look& look);

/// The last words on a trial that is as expected: the harm that it shows, or that its promises
/// held.
std::string expected_verdict(const Trial& trial);

}  // namespace redeliver::reports
