#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/inputs/inputs.h"
#include "cli/io/files.h"
#include "cli/io/progress.h"
#include "cli/stories/run.h"
#include "explore/explain/diagnosis.h"
#include "reports/campaign/finding.h"
#include "reports/text/look.h"

namespace redeliver::cli {

/// What was unexpected about a story: for files, and for a terminal.
struct Told {
    std::vector<reports::Finding> findings;  ///< One for each seed that shows some of it.
    std::string text;                        ///< A block for each of the first few.
};

/// Has what was unexpected diagnosed and rendered, and writes its cases and pages if there is a
/// folder. Once a file cannot be written, it goes on without the folder.
class Findings {
public:
    /// The options must outlive it.
    Findings(const RunOptions& options, Progress& progress, Writing& writing);

    /// Writes a case for each seed that a surprise names: `FOLDER/<story>/<seed>/case.json`.
    void keep(const Selected& story, const explore::StoryResult& result);

    /// Everything that was unexpected about a story. The first broken promise is explained, and its
    /// shrunk case and its page are written beside the case.
    Told tell(const Selected& story, const explore::StoryResult& result, const reports::Look& look);

    /// Whether some broken promise was not explained, or not to the end, as the patience ended.
    bool ran_out() const { return investigator_.ran_out(); }

    /// `redeliver COMMAND STORY --seed SEED` with the settings.
    std::string by_seed(std::string_view command, const Selected& story, std::uint64_t seed) const;

private:
    /// `first` is of the surprises that one seed shows, or no single one does.
    reports::Replays replays_of(const Selected& story, const explore::StoryResult& result,
                                const explore::SurpriseReport& first) const;
    /// Links the finding to its page, or else adds the command that writes one.
    void add_page(const Selected& story, const explore::Diagnosis& diagnosis,
                  reports::Finding& finding) const;
    /// Writes the shrunk case and its page.
    void keep(const Selected& story, std::uint64_t seed, explore::ExplainedCase& explained);
    bool has_case(const Selected& story, std::uint64_t seed) const;
    /// Where that cannot be done, there is no folder from then on.
    void write(const std::function<void()>& what);
    std::filesystem::path path_of(const Selected& story, std::uint64_t seed,
                                  std::string_view file) const;

    std::optional<std::filesystem::path> folder_;
    std::set<std::filesystem::path> cases_;  ///< That were written.
    const RunOptions& options_;
    Progress& progress_;
    Writing& writing_;
    explore::Investigator investigator_;
};

}  // namespace redeliver::cli
