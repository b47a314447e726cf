#pragma once

#include <filesystem>
#include <optional>
#include <string>

/// The files of repaired stories: `repaired.json`, `repaired-2.json` and so on. A user may edit
/// them, so each has a hidden copy beside it, which shows whether it is still as we wrote it.
namespace redeliver::cli {

/// Saves a repaired story as `wanted`. Never overwrites a file: if that name holds a different
/// story, the next free number is used. Returns the path, or nullopt if the file cannot be written.
std::optional<std::string> save_repaired_story(const std::filesystem::path& wanted,
                                               const std::string& text);

/// Removes the stories that earlier commands saved as `wanted`, unless the user has edited them.
/// Removes none if `input` is one of them, because the user is then checking those fixes.
void remove_earlier_repaired_stories(const std::filesystem::path& wanted, const std::string& input);

}  // namespace redeliver::cli
