#pragma once

#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/explore.h"
#include "cli/inputs.h"
#include "explore/explain/explained_case.h"
#include "explore/search/exploration.h"
#include "reports/campaign/exploration.h"

namespace redeliver::cli {

/// Explores one story, and then saves and explains what broke.
class StoryExploration {
public:
    /// All arguments must outlive it.
    StoryExploration(const ExploreOptions& options, const Selected& story, Streams& streams);
    StoryExploration(const StoryExploration&) = delete;
    StoryExploration& operator=(const StoryExploration&) = delete;

    /// Runs the trials, or takes them from the journal. `earlier_seconds` were spent on those.
    const reports::Explored& search(scenarios::Journal* journal, double earlier_seconds = 0);
    /// Call it once, after `search`. With `--out`, it writes a case for each broken promise, and
    /// links their pages from `page_folder`. It explains up to `most` of the story's promises,
    /// and with `--out` as many more of those under `breaks`.
    void examine_violations(std::size_t most, const std::filesystem::path& page_folder);

    const reports::Explored& explored() const { return explored_.value(); }
    const std::vector<reports::ReplayableBreach>& breaches() const { return breaches_; }
    /// The command that explores this story alone.
    std::string command() const;

private:
    /// The number of trials if that is known, and else 0.
    std::uint64_t expected_trials() const;
    scenarios::Finding example_of(const scenarios::ExploredPromise& promise);
    const explore::ExplainedCase* explain(std::string_view promise, scenarios::Case found);
    void describe_original(explore::ExplainedCase& explained);
    std::filesystem::path path_of(std::string_view promise, std::string_view file) const;
    /// Writes a case, and returns the command that replays it.
    std::string save_case(std::string_view promise, std::string_view file,
                          const scenarios::Case& found) const;
    /// A command about the same trial that needs no file but the story.
    std::string command_by_settings(std::string_view name, const scenarios::Finding& finding) const;
    bool prints_all_fixes() const;

    const ExploreOptions& options_;
    const Selected& story_;
    Streams& streams_;
    std::unique_ptr<scenarios::Strategy> strategy_;
    scenarios::TrialRunner runner_;
    scenarios::Exploration result_;
    std::optional<reports::Explored> explored_;
    std::deque<explore::ExplainedCase> explained_;  // The breaches point into it.
    std::vector<reports::ReplayableBreach> breaches_;
};

}  // namespace redeliver::cli
