#pragma once

#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/inputs/inputs.h"
#include "cli/search/explore.h"
#include "explore/explain/explained_case.h"
#include "explore/search/exploration.h"
#include "reports/campaign/exploration.h"

namespace redeliver::cli {

/// Explores one story, and then saves and explains what broke.
class StoryExploration {
public:
    /// All arguments must outlive this object, and `check_search` must have accepted them.
    StoryExploration(const ExploreOptions& options, const Selected& story, Streams& streams);
    StoryExploration(const StoryExploration&) = delete;
    StoryExploration& operator=(const StoryExploration&) = delete;

    /// Runs the trials, or reads the results that shards have stored in `journal`.
    /// `earlier_seconds` is the time that the journal's trials took.
    const reports::Explored& search(explore::Journal* journal, double earlier_seconds = 0);
    /// Call this once, after `search`. Explains up to `most` of the violated promises that the
    /// story expects to hold or to break. With `--out`, each of these two groups has its own limit
    /// of `most`, every violated promise gets a case file, and links to pages are relative to
    /// `page_folder`.
    void examine_violations(std::size_t most, const std::filesystem::path& page_folder);

    const reports::Explored& explored() const { return explored_.value(); }
    const std::vector<reports::ReplayableBreach>& breaches() const { return breaches_; }
    /// The command that explores this story alone.
    std::string command() const;

private:
    const explore::ExplainedCase* explain(std::string_view promise, scenarios::Case found);
    std::filesystem::path path_of(std::string_view promise, std::string_view file) const;
    /// Writes a case, and returns the command that replays it.
    std::string save_case(std::string_view promise, std::string_view file,
                          const scenarios::Case& found) const;
    /// Returns a `replay` or `explain` command for the finding's trial. It passes the faults as
    /// `--set` options, so it needs no case file.
    std::string command_by_settings(std::string_view name, const explore::Finding& finding) const;
    bool prints_all_fixes() const;

    const ExploreOptions& options_;
    const Selected& story_;
    Streams& streams_;
    std::unique_ptr<explore::Strategy> strategy_;
    explore::TrialRunner runner_;
    explore::Exploration result_;
    std::optional<reports::Explored> explored_;
    std::deque<explore::ExplainedCase> explained_;  // `breaches_` points into this deque.
    std::vector<reports::ReplayableBreach> breaches_;
};

}  // namespace redeliver::cli
