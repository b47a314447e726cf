#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tester/campaign/confirming/campaign.h"

/// The texts that reports print about one finding: its damage, its window and its source lines.
namespace redeliver::reports {

struct StepSource {
    std::string step = {};
    tester::SourceLine origin = {};
};

/// A finding, with the paths of its files and all the texts that reports print about it.
struct FindingReport {
    const tester::Finding* finding = nullptr;
    std::string key = {};  ///< The key of the affected message. Empty if there is none.
    std::vector<std::string> other_keys = {};
    std::string case_file = {};
    std::string page = {};
    std::string replay = {};
    std::vector<std::string> logs = {};
    /// The folder with the files that the trial has written, if there are any.
    std::string files = {};

    /// With --flow, the HTTP request under test, such as `POST /orders/{id}/pay`.
    std::string operation = {};

    std::string sentence = {};
    /// What went wrong, with `{key}` as a placeholder for the message: `{key} is processed again`.
    std::string damage = {};
    /// See `horizon_warning`. `sentence` starts with it too.
    std::string horizon_warning = {};
    /// When the fault fired: `billing is killed before XACK`.
    std::string when = {};
    std::vector<StepSource> source = {};
    /// The start of the SQL of each shown step that has no source line.
    std::vector<std::string> statements = {};
    bool is_in_library = false;
    std::string why_no_source = {};
    /// See window_words.h. Both are empty without a fault.
    std::string title = {};
    std::string advice = {};
    /// See `tester::Finding`.
    std::string next_attempt = {};
    std::vector<std::string> observations = {};
    /// The events around the fault, if no next attempt and no race shows them.
    std::vector<std::string> facts = {};
    std::vector<std::string> rows = {};
    /// A shorter form of `rows` for the terminal, which leaves out less informative cells.
    std::vector<std::string> short_rows = {};
    /// Only for a race between two requests.
    std::vector<std::string> race_steps = {};
    std::vector<std::string> race_endings = {};
    std::vector<std::string> questions = {};
    /// If a worker has exited or stopped consuming, the lines of its output that show why.
    std::optional<std::vector<std::string>> output = {};
    /// Whether the sentence names the table, key or topic in which an effect is missing or
    /// repeated.
    bool names_place = false;
};
/// Builds the texts for a finding. The caller fills in the message keys and the file paths.
FindingReport in_words(const tester::Finding& finding);

/// Fills in what follows from the finding's windows, which a merge of shards may have widened.
void add_window_words(FindingReport& told);

/// The findings that share one group of windows, since one bug can violate several promises.
/// Reports show the first finding in full, and one line for each of the others.
struct Bug {
    const FindingReport* first = nullptr;
    std::vector<const FindingReport*> others = {};
    /// Marks its window in the table of effects: `A`.
    std::string mark = {};
};
/// The worst damage comes first in each bug and in the list. Operations share a bug if their
/// windows lie in the same code.
std::vector<Bug> bugs_of(const std::vector<FindingReport>& findings);

/// What several findings may have in common, each once: a short --horizon, and why there are no
/// source lines.
std::vector<std::string> finding_notes(const std::vector<FindingReport>& findings);

/// The title of the window, or else the damage.
std::string heading_text(const FindingReport& told);
/// One line about a further finding of the same bug: `DIFFERENT in 3 trials: customers.balance is
/// …`
std::string other_damage_text(const FindingReport& told);
/// One line for each other fault that led to the same finding: `answer lost: COMMIT in web`.
std::vector<std::string> other_fault_lines(const FindingReport& told);
std::string damage_text(const FindingReport& told);
/// One line for each step whose source location or statement is known: `billing.py:41
/// db.execute("insert into payments …`
std::vector<std::string> source_lines(const FindingReport& told);
/// Says how many other faults led to the finding: `under 6 other faults, such as 'paused'`.
/// Empty if there were none.
std::string also_text(const FindingReport& told);
/// The title and the requirement of each further window that the first one's requirement would not
/// close.
std::vector<std::pair<std::string, std::string>> further_windows(const FindingReport& told);
/// Says how often the finding was reproduced: `5 of 5 times with fresh processes`.
std::string repeats_text(const tester::Finding& finding);
/// Describes the faults that were injected in the finding's trial.
std::string cause_of(const tester::Finding& finding);

/// The whole finding on one line: `o-1 in 3 trials: its worker is killed before XACK; it is
/// processed again; 5 of 5 times …`
std::string finding_text(const FindingReport& told);

/// The faults of a finding, and what follows from them.
std::string sentence(const tester::Finding& finding);

/// The name of a finding's files: `twice-o-2`, `twice-o-2-by-2` for two faults, or
/// `twice-o-2-at-start`.
std::string file_name(const tester::Finding& finding, const std::string& key);

}  // namespace redeliver::reports
