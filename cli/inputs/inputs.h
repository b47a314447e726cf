#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "cli/io/output.h"
#include "scenarios/story/case.h"
#include "scenarios/story/scenario.h"

namespace redeliver::cli {

/// The one story that is for measuring only: it takes long and shows nothing new.
inline constexpr std::string_view measuring_story = "long";

/// Whether an argument names a file rather than a story: it has a `/` or ends in `.json`
/// or `.jsonc`.
bool is_file(std::string_view argument);

/// Whether it names a folder, and no story of the catalogue.
bool is_folder(const std::string& argument);

/// What an argument stands for: a story of the catalogue or of a file, or a case. Throws UsageError
/// for a name that is no story, with the nearest one, and BadInput for what a file says.
using Input = std::variant<scenarios::Scenario, scenarios::Case>;
Input read_input(const std::string& argument);

/// A story that will be run.
struct Selected {
    std::string argument;  ///< As `replay` would be told.
    scenarios::Scenario scenario;
    /// Of a case, which is one trial; none of a story.
    std::optional<std::uint64_t> seed = {};
    /// What reports call it, and its subfolder of `--out`: the name, with a number if an earlier
    /// story has the same name.
    std::string folder = {};
    /// Another story of the same command has its name, so only its file identifies it.
    bool shares_name = false;
};

/// A case as the story of its one trial.
Selected selected_case(const std::string& argument, scenarios::Case recorded);

/// Throws UsageError if it is a case.
void refuse_case(const Selected& story);

/// Whether the name of a system stands for all its stories, or for the story of that name.
enum class Takes : bool { stories, systems };

/// The stories and cases of these arguments, or, if there are none, the whole catalogue but the one
/// that is for measuring, with the settings applied to each. A folder stands for its suite, and
/// `err` gets a note about the files that it skips. What one of these files names as its repair is
/// looked for among the others first. Throws UsageError for a name that may not become part of a
/// path.
std::vector<Selected> select_stories(const std::vector<std::string>& arguments,
                                     const std::vector<std::string>& settings, Output& err,
                                     Takes takes = Takes::systems);

/// The one story of this argument. Throws UsageError for a case.
Selected select_story(const std::string& argument, const std::vector<std::string>& settings);

/// A warning for each key that the user has set, in a file or with `settings`, and that has no
/// effect on the story's system.
std::vector<std::string> ignored_key_notes(const Selected& story,
                                           const std::vector<std::string>& settings);

}  // namespace redeliver::cli
