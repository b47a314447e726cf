#pragma once

#include <compare>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/json/bad_input.h"
#include "tester/evidence/plan.h"
#include "tester/evidence/promise.h"
#include "tester/setup/accept/accepted_endings.h"
#include "tester/setup/accept/accepted_findings.h"
#include "tester/setup/accept/accepted_windows.h"
#include "tester/setup/accept/answers.h"

namespace redeliver::tester {

/// A test reads it without --accept, and `redeliver review` writes it.
inline constexpr const char* default_accept_file = "redeliver-accept.txt";

/// The lines that accept one finding.
struct Acceptance {
    std::vector<AcceptedWindow> windows = {};
    /// For the damage in an application that has no shape.
    std::vector<AcceptedFinding> findings = {};

    std::string text() const;
};

/// The violations that --accept allows, such as the duplicates of at-least-once delivery. A file
/// has one on each line:
///
///     TWICE  killed before  XACK
///     LOST   answer lost  XACK, then paused  POST /charges
///     LOST   poison message
///     TAKEN  no fault
///
/// A line also covers trials with further faults, so the last two cover every trial. The file also
/// has windows, the answers to questions, and for an application its findings and endings.
class KnownBreaches {
public:
    KnownBreaches() = default;
    /// Throws scenarios::BadInput.
    KnownBreaches(std::string_view text, const std::string& file);
    /// Adds the lines of another file.
    void read_all(std::string_view text, const std::string& file);
    /// Adds one line of the newest version, or throws the same.
    void read(std::string_view line, const scenarios::Place& place);

    bool has(const Breach& breach, const TrialPlan& plan) const;
    /// The damage of a located violation that is not accepted.
    Damage new_damage(const Breach& breach, const TrialPlan& plan) const;
    Likeness likeness_of(const Breach& breach, const TrialPlan& plan) const;
    /// Whether a line can accept this violation. Workers that end or go deaf without any fault
    /// leave nothing to test.
    static bool can_accept(const Breach& breach, const TrialPlan& plan);
    /// Adds a line, or an ending if the data of an application differs.
    void add(const Breach& breach, const TrialPlan& plan);
    void add(const Acceptance& lines);
    const UserAnswers& answers() const { return answers_; }
    void answer(const std::string& claim, bool is_true) { answers_[claim] = is_true; }
    bool empty() const { return size() == 0; }
    std::size_t size() const {
        return all_.size() + windows_.size() + findings_.size() + endings_.size() + answers_.size();
    }

    /// The lines that match none of these violations.
    std::vector<std::string> unmatched(const std::vector<std::pair<Breach, TrialPlan>>& seen) const;
    /// The promises that no trial can break any more, because a line accepts them without a fault.
    std::vector<Promise> given_up() const;
    /// Reading this text gives the same lines and answers.
    std::string text() const { return text(false); }
    /// The text of a file that no user has read yet. A "best effort" answer hides too much to be
    /// given unread, so it is a comment.
    std::string proposed_text() const { return text(true); }

private:
    std::string text(bool is_proposal) const;

    struct Rule {
        Promise promise = Promise::none_lost;
        bool is_for_poison = false;
        FaultPattern faults = {};
        /// `failed_request_words`, `in_table_words`, or empty.
        std::string_view condition = {};

        bool matches(const Breach& breach, const TrialPlan& plan) const;
        std::string text() const;
        friend auto operator<=>(const Rule&, const Rule&) = default;
    };

    /// A line has a rule for each of its labels: `HALF DONE or TWICE`.
    static std::vector<Rule> parse(std::string_view line, const scenarios::Place& place);

    /// Each with the line that it comes from.
    std::map<Rule, std::string> all_;
    AcceptedWindows windows_;
    AcceptedFindings findings_;
    AcceptedEndings endings_;
    UserAnswers answers_;
};

/// The default accept file may also belong to an application in the same folder, so a test of
/// workers takes only these answers from it.
void add_answers_about_workers(const KnownBreaches& file, KnownBreaches& known);

}  // namespace redeliver::tester
