#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "explore/search/campaign.h"
#include "reports/text/look.h"
#include "reports/trial/explanation.h"
#include "reports/trial/trial_report.h"

namespace redeliver::reports {

/// What is not as expected, in half a line: `no_run_lost broke 12/200`.
std::string brief(const explore::SurpriseReport& surprise, const explore::StoryResult& result);

/// The same as a sentence, with what the trial of its seed shows of it, if there is one:
/// `run-2 has 2 replies: exactly_one_reply should hold, but broke in 12 of 200 seeds`.
std::string sentence(const explore::SurpriseReport& surprise, const explore::StoryResult& result,
                     const Trial* trial);

/// How to see a surprise again: command lines.
struct Replays {
    /// Of the seed that shows it, or, when no single one does, of some seed.
    std::string by_seed;
    std::optional<std::string> by_file = {};  ///< When a case file was written.
    std::optional<std::string> as_page = {};  ///< Writes a page, when none was written.
    /// Of the explanation, with a command for each thing that it says.
    std::optional<std::string> explanation = {};
};

/// What a reader wants to know first of something unexpected, in a dozen lines where the terminal
/// is wide enough: which trial, what is wrong, why (the causal chain from the first breach back to
/// the fault or decision), and the commands that show it again.
///
/// With an explanation, it also shows the nearest fix. The chain is always of the trial that the
/// first command replays, because shrinking may change which worker does what: the shrunk trial if
/// it was saved, and else `trial`, whose needed faults are in `faults`.
///
/// The surprises are those of one seed, or those of none; there is at least one. `trial` is the one
/// of that seed.
std::string surprise_block(std::span<const explore::SurpriseReport> surprises,
                           const explore::StoryResult& result, const Trial* trial,
                           const std::optional<Replays>& replays, const Look& look,
                           const ExplainedCase* explained = nullptr,
                           std::span<const explore::FaultNeed> faults = {});

}  // namespace redeliver::reports
