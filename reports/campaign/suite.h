#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explore/bugs/bug_bench.h"
#include "explore/explain/guards.h"
#include "explore/search/campaign.h"
#include "reports/campaign/finding.h"
#include "reports/campaign/story_lines.h"
#include "scenarios/story/scenario.h"

/// What a call of `run` leaves behind, for people and for continuous integration.
namespace redeliver::reports {

/// A story that was run and what came of it. Refers to what it is about.
struct StoryReport {
    const scenarios::Scenario& story;
    const explore::StoryResult& result;
    std::vector<Finding> findings;  ///< The lowest seed first; what no single seed shows last.
    std::string command;            ///< Runs this story again in the same way.
    /// Of a story that is as expected: unwritten values without which it would not be.
    std::optional<explore::Guards> guards = {};
    /// For each promise of the story that has broken, expectedly or not: its first such trial.
    std::vector<Command> replays = {};
};

/// All stories of one call.
struct Suite {
    std::vector<StoryReport> stories;
    RunTotals totals;
    std::string command;  ///< Runs all of it again.
    /// Planted bugs that were hunted as well; their cases are in the folder `bug_cases` beside the
    /// report.
    const explore::BugBench* bugs = nullptr;
    std::string bug_cases = {};
};

/// One HTML file with everything in it, which needs no network: the verdict, what failed with a way
/// to the page of its trial, every story, the rare paths, the planted bugs.
std::string suite_page(const Suite& suite);

/// A test suite for each story, with a case for each thing that the story expects. What was not
/// shown is an error, so the file is red whenever `run` does not end with 0.
std::string suite_junit(const Suite& suite);

/// Markdown for GITHUB_STEP_SUMMARY, which takes no more than a MiB: cut, with a note that says so.
std::string suite_summary(const Suite& suite);

/// Workflow commands that annotate a job of GitHub Actions. It shows ten of a kind for each step,
/// so there are no more, and the last of them counts what is left out.
std::string suite_annotations(const Suite& suite);

/// `run --json`; docs/schemas/run-report.schema.json describes it.
std::string run_document(const std::vector<StoryReport>& stories);
/// Like run_document(), but an unfinished run is not `as_expected`, even if each story is so far.
std::string suite_document(const Suite& suite);

}  // namespace redeliver::reports
