#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/scenario.h"

/// Edits the text of a story and keeps it short, whereas write_scenario() spells out every default.
/// All functions drop comments, and throw BadInput for invalid input.
namespace redeliver::scenarios {

/// Returns the text with these `--set` arguments applied. Omitted defaults stay omitted, unless the
/// short text would be invalid or mean something else. Then every default is written.
std::string text_with_settings(std::string_view text, const std::vector<std::string>& settings);

/// Returns the text with the changes that make it describe `after`. Omitted defaults are handled as
/// in `text_with_settings`.
std::string text_changed_to(std::string_view text, const Scenario& after);

/// Prepares a story for a user to edit. Promises that the original expects to break are expected to
/// hold in the result. Expected totals and rare paths are removed, because they describe the design
/// before the edit.
std::string text_to_edit(std::string_view text);

}  // namespace redeliver::scenarios
