#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/inputs/inputs.h"
#include "cli/io/format.h"
#include "cli/search/explore.h"
#include "explore/explain/explained_case.h"

/// A fix is proven for one promise, but the command that a user runs next checks all of them. So we
/// save the repaired story, run that command ourselves, and say what it will still find.
namespace redeliver::cli {

/// A redeliver command, such as `explore`, that can be run on any repaired story.
struct CheckCommand {
    std::string name;          ///< Such as `explore`.
    std::string options = {};  ///< Such as ` --only crash`, with the leading space.
    /// Runs the command with a trial limit, and fills in what `check` says about its result.
    std::function<void(const Selected& story, const std::string& promise, explore::FixCheck& check)>
        run;
};

/// Checks a fix by running `explore` with these options.
CheckCommand explore_check(ExploreOptions options);
/// Checks a fix by running `run`. Without `seeds`, the story's own seed count is used.
CheckCommand run_check(std::optional<std::uint64_t> seeds, std::uint64_t first_seed,
                       std::uint32_t jobs);

/// Which suggested fixes will be printed, and therefore need a check.
enum class Fixes : std::uint8_t { first, all };

struct FixCheckOptions {
    CheckCommand command;
    std::vector<std::string> settings;  ///< The settings that the user passed with `--set`.
    /// Where to save a repaired story. If unset, the check command passes the fix as `--set`
    /// options.
    std::optional<std::filesystem::path> file;
    Fixes fixes = Fixes::all;
    /// False for a story's further explanations in one command, which must not delete the repaired
    /// stories that the first explanation saved.
    bool is_first_explanation = true;
};

/// Returns `FOLDER/<story>/repaired.json`. Without `--out`, FOLDER is `out`, as for `redeliver
/// test`. Returns nullopt for JSON output without `--out`, so that scripts get no stray file.
std::optional<std::filesystem::path> repaired_story_path(
    const std::optional<std::filesystem::path>& folder, Format format, const Selected& story);

/// Sets `check`, the command that verifies a fix, on harmless suggestions: on redesigns, and on
/// proven changes of a value if the story expects the promise to hold. With `options.file`, also
/// saves each proven redesign as a story file, unless the input is a saved case. Those story files
/// replace an earlier command's, unless the user has edited them.
void add_fix_checks(explore::ExplainedCase& explained, const Selected& story,
                    const FixCheckOptions& options);

}  // namespace redeliver::cli
