#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/scenario.h"

/// Stories as the text that a person edits. write_scenario() would spell out every default.
/// All functions throw BadInput, and drop comments.
namespace redeliver::scenarios {

/// The text with these arguments of `--set` applied, and otherwise as short as it was.
std::string text_with_settings(std::string_view text, const std::vector<std::string>& settings);

/// The same, changed so that it reads as `after`.
std::string text_changed_to(std::string_view text, const Scenario& after);

/// The text of a story that expects its promises to hold, also those that it was written to break.
/// Expected totals and rare paths are left out, because they describe the design before an edit.
std::string text_to_edit(std::string_view text);

}  // namespace redeliver::scenarios
