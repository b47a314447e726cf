#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/explore.h"
#include "cli/format.h"
#include "cli/inputs.h"
#include "explore/explain/explained_case.h"

/// A fix is proven for one promise, but the command that a user runs next checks all of them. So we
/// save the repaired story, run that command ourselves, and say what it will still find.
namespace redeliver::cli {

/// A command of ours, for any story.
struct CheckCommand {
    std::string name;          ///< `explore`
    std::string options = {};  ///< ` --only crash`
    /// Runs it with a limit on trials, and fills in `remains` and `stopped_after`.
    std::function<void(const Selected& story, scenarios::FixCheck& check)> run;
};

/// `explore` with the search of these options.
CheckCommand explore_check(ExploreOptions options);
/// `run` with these seeds, or else with the story's own number.
CheckCommand run_check(std::optional<std::uint64_t> seeds, std::uint64_t first_seed,
                       std::uint32_t jobs);

/// The suggestions that will be printed.
enum class Fixes : std::uint8_t { first, all };

struct FixCheckOptions {
    CheckCommand command;
    std::vector<std::string> settings;  ///< Those that the user has passed with `--set`.
    /// Where to save a repaired story. Without it, the check has the repair as `--set` options.
    std::optional<std::filesystem::path> file;
    Fixes fixes = Fixes::all;
    /// A later explanation of the story in the same command must keep the files of the first.
    bool is_first_explanation = true;
};

/// `FOLDER/<story>/repaired.json`. Without `--out`, the folder is `out`, as for `redeliver test`,
/// but a script that asks for JSON gets no file.
std::optional<std::filesystem::path> repaired_story_path(
    const std::optional<std::filesystem::path>& folder, Format format, const Selected& story);

/// Gives each suggestion that does no harm its check, and saves the stories of the proven fixes in
/// place of those of an earlier command.
void add_fix_checks(explore::ExplainedCase& explained, const Selected& story,
                    const FixCheckOptions& options);

}  // namespace redeliver::cli
