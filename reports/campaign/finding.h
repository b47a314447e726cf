#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "explore/explain/diagnosis.h"
#include "reports/campaign/surprise_block.h"
#include "reports/trial/explanation.h"
#include "reports/trial/sentences.h"
#include "reports/trial/trial_report.h"

namespace redeliver::reports {

/// What a story expects, a name each, as test reports list it: `no_run_lost holds`.
std::vector<std::string> expectations_of(const scenarios::Scenario& story);

/// One thing that is not as expected, in words.
struct Objection {
    Judgement::Outcome outcome = Judgement::Outcome::wrong;
    std::string expectation = {};  ///< That was not met: one of `expectations_of`.
    /// `run-2 has 2 replies: exactly_one_reply should hold, but broke in 2 of 2 seeds`.
    std::string sentence = {};
    std::string promise = {};        ///< What the promise says, if it is about one.
    std::vector<Sentence> why = {};  ///< How it came about, if a trial shows it.
};

/// A line to copy, and what it shows: `same seed`.
struct Command {
    std::string shows;
    std::string line;
};

/// What one seed shows that is worth telling, or no single seed does. A terminal gets it from
/// `surprise_block`; pages, JUnit's XML, GitHub and programs are told this.
struct Finding {
    std::optional<std::uint64_t> seed = {};
    /// At least one; the explanation is about the first.
    std::vector<Objection> objections = {};
    /// What the whole trial came to, if one shows it: `of 300 messages 287 were lost, …`
    std::string extent = {};
    /// How much smaller the case became, and which values would have kept the promise.
    std::string shrunk = {};
    std::vector<std::string> remedies = {};
    std::vector<Command> commands = {};
    /// The page of the shrunk trial where the promise breaks, from the folder that holds the
    /// report; empty if there is none.
    std::string page = {};
    /// What `explain --json` prints, if it was explained.
    std::string explanation = {};
};

/// A diagnosis in words: for files, and as a block for the terminal.
struct Rendered {
    Finding finding;
    std::string block;
};

Rendered render(const explore::Diagnosis& diagnosis, const scenarios::Scenario& story,
                const explore::StoryResult& result, const Replays& replays, const Look& look);

/// Adds what an explanation found: the smaller case, its reasons, and what would have helped.
void add_explanation(const ExplainedCase& explained, Finding& to);

}  // namespace redeliver::reports
