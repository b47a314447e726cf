#pragma once

#include <string>
#include <string_view>

#include "scenarios/format/table_files.h"
#include "scenarios/json/value.h"

namespace redeliver::scenarios::json {

/// The member of `system` under which a script's file is handed to its SystemKind. Unlike `source`,
/// which written stories have, it means that the script's own workload still has to be applied.
inline constexpr std::string_view script_file_text = "file_text";

/// Whether the file's name ends in `.js` or `.mjs`.
bool is_script_file(std::string_view file_name);

/// Derives a story's name from a file's: `stories/Our System.json` gives `our-system`.
std::string story_name_of(std::string_view file_name);

/// The story that runs just this script. Its sentence is the comment at the start of the script.
Value story_of_script(std::string_view text, std::string_view file_name);

/// If the story names a script's file, adds that file's text. Throws whatever `read` throws.
void take_in_script(Value& story, const FileReader& read);

}  // namespace redeliver::scenarios::json
