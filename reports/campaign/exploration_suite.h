#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "reports/campaign/exploration.h"

/// The reports of `explore` for several stories together.
namespace redeliver::reports {

/// One explored story of a suite. It holds references to the results, which must outlive it.
struct ExploredStory {
    std::string name;  ///< Unique in the suite. The story's own reports are in this subfolder.
    const Explored& explored;
    const std::vector<ReplayableBreach>& breaches;
    std::string command;  ///< The command that explores this story alone.
};

explore::Conclusion worst_outcome(std::span<const ExploredStory> suite);

/// The story's name and outcome. If the outcome is as expected, what was tried follows below.
std::string suite_row(std::string_view name, std::size_t name_width, const Explored& explored,
                      const Look& look);
/// `3 stories, 1,204 trials, 1 FAIL in 0.4 s, fingerprint 0123456789abcdef`.
std::string explorations_total(std::span<const ExploredStory> suite, const Look& look);

/// Returns a JSON document with the worst outcome and the report of each story.
std::string explorations_document(std::span<const ExploredStory> suite);
/// A row for each story, with a link to its own page.
std::string explorations_page(std::span<const ExploredStory> suite, std::string_view command);

/// Returns JUnit XML: a test suite for each story, with a test case for each of its promises and
/// one for the search. An inconclusive result counts as an error, so CI shows a failure whenever
/// `explore` does not exit with 0.
std::string explorations_junit(std::span<const ExploredStory> suite);

}  // namespace redeliver::reports
