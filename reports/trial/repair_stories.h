#pragma once

#include <span>
#include <string>
#include <string_view>

#include "reports/text/look.h"

namespace redeliver::reports {

/// A built-in story that shows how to keep a promise which another built-in story breaks. The
/// search for fixes cannot offer these: they use another design, or survive only some faults.
struct RepairStory {
    std::string_view broken_story;
    std::string_view broken_promise;
    std::string_view name;
    std::string_view keeps;  ///< The name of the corresponding promise in the repaired story.
    /// How, and with which limits. Printed after `NAME, which keeps PROMISE`.
    std::string_view how;
};

std::span<const RepairStory> repair_stories();

/// A paragraph and a command for each repair of this story and promise. Empty if there is none.
std::string repair_story_lines(std::string_view story, std::string_view promise, const Look& look);

}  // namespace redeliver::reports
