#pragma once

#include <span>
#include <string>
#include <string_view>

#include "explore/search/campaign.h"
#include "reports/text/look.h"

/// A run of all included stories, on one screen of 80 columns and 24 lines.
namespace redeliver::reports {

std::string systems_heading(const Look& look);
/// The columns are fixed, so that each line can be printed as soon as its system is done.
std::string system_line(std::string_view system, std::span<const scenarios::StoryResult> results,
                        const Look& look);

/// The four promises that a new user should see first, each with the result of its story, and the
/// commands to try next. A promise whose story did not run is left out.
std::string headline_promises(std::span<const scenarios::StoryResult> results, const Look& look);

}  // namespace redeliver::reports
