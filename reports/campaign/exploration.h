#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explore/search/exploration_judgement.h"
#include "reports/text/look.h"
#include "reports/trial/explanation.h"
#include "scenarios/story/scenario.h"

namespace redeliver::reports {

using explore::ExplorationJudgement;

/// An exploration and what it was of. Refers to what it is about.
struct Explored {
    const scenarios::Scenario& story;
    std::string_view strategy;  ///< As `--strategy` names it.
    const explore::Exploration& result;
    /// Effective hits that every kind of fault has to have at every phase.
    std::uint64_t minimum_hits = 0;
    explore::FaultChoice faults = explore::FaultChoice::narrowed;
    explore::ExplorationJudgement judgement = judge(story, result, minimum_hits, faults);
};

/// A promise that broke, and the commands that show its first breach again; of some also why.
struct ReplayableBreach {
    std::string_view promise;
    std::vector<std::string> commands;
    /// Explains the breach, with a command for each thing that it says.
    std::string explain;
    const ExplainedCase* explanation = nullptr;
    /// The page of the explained trial, from the folder that holds the report; empty if there is
    /// none.
    std::string page = {};
};

/// The outcome, and what has led to it. One of the next two follows it.
std::string exploration_verdict(const Explored& explored, const Look& look);

/// The reason for the first violation with one fix, and what was tried.
std::string exploration_summary(const Explored& explored,
                                const std::vector<ReplayableBreach>& breaches, const Look& look);

/// What was tried, where, what broke, what was reached, and whether new things still appeared.
std::string exploration_text(const Explored& explored,
                             const std::vector<ReplayableBreach>& breaches, const Look& look);

/// The same as one HTML file, which needs no network. `command` explores again in the same way.
std::string exploration_page(const Explored& explored,
                             const std::vector<ReplayableBreach>& breaches,
                             std::string_view command);

/// `explore --json`; docs/schemas/explore-report.schema.json describes it.
std::string exploration_document(const Explored& explored,
                                 const std::vector<ReplayableBreach>& breaches);

/// The kinds of single fault that broke a promise which should hold. Empty if pairs were tried.
std::string breaking_kinds(const explore::Exploration& result);

}  // namespace redeliver::reports
