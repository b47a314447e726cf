#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "explore/processes/campaign.h"
#include "explore/processes/coverage.h"
#include "reports/text/look.h"

/// The text that `redeliver test` prints.
namespace redeliver::reports {

/// What is known about a campaign besides its result.
struct CampaignWords {
    std::string effects_from;  ///< `the stream 'done'`, or the command that shows the effects.
    double seconds = 0;
    /// The shares of single faults, faults at start-up, pairs and random trials.
    double on_singles = 0;
    double on_starts = 0;
    double on_pairs = 0;
    double on_random = 0;
    std::vector<std::string> notes;
    std::vector<processes::Gap> gaps;
    bool passes = false;
    /// Why it ended early, if it did.
    std::string stopped;
    /// The path of the index page, if it was written.
    std::string index_page;
};

/// A finding with its files.
struct ToldFinding {
    const processes::Finding* finding = nullptr;
    std::string key = {};  ///< Empty if it is about no message.
    std::vector<std::string> other_keys = {};
    std::string case_file = {};
    std::string page = {};
    std::string replay = {};
    std::vector<std::string> logs = {};
};

/// A paragraph with a label in the margin.
std::string labelled(std::string_view label, const std::string& text, const Look& look);

std::string baseline_line(const processes::Record& first, const CampaignWords& words,
                          const Look& look);
/// Lists the steps that only trials with a single message have. Empty if there are none.
std::string inferred_line(const processes::Baseline& baseline, const Look& look);

/// The tables of faults, what was not tested, the notes, the findings and the result.
std::string summary(const processes::CampaignResult& result, const CampaignWords& words,
                    const std::vector<ToldFinding>& findings, const Look& look);

/// Why the run passed, or why it is incomplete. Empty if the findings say it all.
std::string result_text(const processes::CampaignResult& result, const CampaignWords& words);

/// `o-1 in 3 trials: its worker is killed before XACK; it is processed again; 5 of 5 times …`
std::string finding_text(const ToldFinding& told);

/// The lines of a failed worker's output that name the cause.
std::string output_lines(const processes::WorkerLog& log);

/// The faults of a finding, and what follows from them.
std::string sentence(const processes::Finding& finding);

/// The name of a finding's files: `twice-o-2`, `twice-o-2-by-2` for two faults, or
/// `twice-o-2-at-start`.
std::string file_name(const processes::Finding& finding, const std::string& key);

/// One line for each event of a trial.
std::string timeline(const processes::Record& record, const Look& look);

}  // namespace redeliver::reports
