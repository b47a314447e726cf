#pragma once

#include <filesystem>
#include <optional>
#include <string>

/// The files of repaired stories: `repaired.json`, `repaired-2.json` and so on. A user may edit
/// them, so each has a hidden copy beside it, which shows whether it is still as we wrote it.
namespace redeliver::cli {

/// Never overwrites a file: a different story gets the next number. Returns the path of the file,
/// or nothing if it cannot be written.
std::optional<std::string> save_repaired_story(const std::filesystem::path& wanted,
                                               const std::string& text);

/// Removes the stories that earlier commands saved as `wanted`, unless the user has edited them.
/// Removes none if `input` is one of them, because the user is then checking those fixes.
void remove_earlier_repaired_stories(const std::filesystem::path& wanted, const std::string& input);

}  // namespace redeliver::cli
