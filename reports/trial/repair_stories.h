#pragma once

#include <span>
#include <string>
#include <string_view>

#include "reports/text/look.h"

namespace redeliver::reports {

/// An included story that shows how to keep a promise which a headline story breaks. The search for
/// fixes cannot offer these: they are another design, or they survive only some faults.
struct RepairStory {
    std::string_view broken_story;
    std::string_view broken_promise;
    std::string_view name;
    std::string_view keeps;  ///< The same promise, by its name in the system of the repair.
    std::string_view how;    ///< Follows `NAME, which keeps PROMISE`, and gives the limits.
};

std::span<const RepairStory> repair_stories();

/// A paragraph and a command for each repair of this story and promise. Empty if there is none.
std::string repair_story_lines(std::string_view story, std::string_view promise, const Look& look);

}  // namespace redeliver::reports
