#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tester/campaign/campaign.h"

/// What reports say about one finding: its damage, its cause, and where that lies.
namespace redeliver::reports {

struct StepSource {
    std::string step = {};
    tester::SourceLine origin = {};
};

/// A finding with its files, and with all that reports say about its record.
struct ToldFinding {
    const tester::Finding* finding = nullptr;
    std::string key = {};  ///< Empty if it is about no message.
    std::vector<std::string> other_keys = {};
    std::string case_file = {};
    std::string page = {};
    std::string replay = {};
    std::vector<std::string> logs = {};
    /// The folder with the files that the trial has written, if there are any.
    std::string files = {};

    /// With flows: `POST /orders/{id}/pay`.
    std::string operation = {};

    std::string sentence = {};
    /// With `{key}` where it names the message: `{key} is processed again`.
    std::string damage = {};
    /// `billing is killed after its INSERT payments, and before it acknowledges the message`
    std::string when = {};
    std::vector<StepSource> source = {};
    bool is_in_library = false;
    /// All faults of its cause lie between the two lines of `source`.
    bool holds_all = false;
    std::string why_no_source = {};
    /// These four are empty unless the cause is recognised.
    tester::CauseId cause = {};
    std::string title = {};
    std::string advice = {};
    std::string lesson = {};
    /// In their place: what happened around the fault.
    std::vector<std::string> facts = {};
    std::vector<std::string> rows = {};
    /// The same with the key and the cells that differ, for a terminal.
    std::vector<std::string> short_rows = {};
    /// Only for a race between two requests.
    std::vector<std::string> race_steps = {};
    std::vector<std::string> race_endings = {};
    std::vector<std::string> questions = {};
    /// If a worker has ended or gone deaf, the lines of its output that name the cause.
    std::optional<std::vector<std::string>> output = {};
    /// Whether the sentence names one of several places that may show effects.
    bool names_place = false;
};
/// The result has no keys and no files yet.
ToldFinding in_words(const tester::Finding& finding);

/// One bug can break several promises. People read the first finding, and a line for each other.
struct Bug {
    const ToldFinding* first = nullptr;
    std::vector<const ToldFinding*> others = {};
};
/// One for each recognised cause, service and operation, and one for each other finding. The exits
/// of a service are one bug in all operations.
std::vector<Bug> bugs_of(const std::vector<ToldFinding>& findings);

/// The title of the cause, or else the damage.
std::string heading_text(const ToldFinding& told);
/// `DIFFERENT in 3 trials: customers.balance is …`
std::string other_damage_text(const ToldFinding& told);
/// `answer lost: COMMIT in web`, for each other trial of the finding.
std::vector<std::string> other_fault_lines(const ToldFinding& told);
std::string damage_text(const ToldFinding& told);
/// `billing.py:41  db.execute("insert into payments …`, for each step whose origin is sure.
std::vector<std::string> source_lines(const ToldFinding& told);
/// `under 6 other faults between these two lines`. It may be empty.
std::string also_text(const ToldFinding& told);
/// `5 of 5 times with fresh processes`
std::string repeats_text(const tester::Finding& finding);
/// The faults of a finding.
std::string cause_of(const tester::Finding& finding);

/// `o-1 in 3 trials: its worker is killed before XACK; it is processed again; 5 of 5 times …`
std::string finding_text(const ToldFinding& told);

/// The faults of a finding, and what follows from them.
std::string sentence(const tester::Finding& finding);

/// The name of a finding's files: `twice-o-2`, `twice-o-2-by-2` for two faults, or
/// `twice-o-2-at-start`.
std::string file_name(const tester::Finding& finding, const std::string& key);

}  // namespace redeliver::reports
