#pragma once

#include <span>
#include <string>
#include <string_view>

#include "explore/search/campaign.h"
#include "explore/search/exploration.h"
#include "reports/text/look.h"

/// Formats the summary of running all built-in stories, to fit a screen of 80 columns and 24 lines.
namespace redeliver::reports {

std::string systems_heading(const Look& look);
/// The columns are fixed, so that each line can be printed as soon as its system is done.
std::string system_line(std::string_view system, std::span<const explore::StoryResult> results,
                        const Look& look);

/// The story whose promises a new user should see first.
inline constexpr std::string_view headline_story = "four-promises";

/// Formats the four promises of the headline story, with their results for the story's own seeds
/// and for a crash at every step. The commands to try next follow.
std::string headline_promises(const scenarios::Scenario& story, const explore::StoryResult& seeds,
                              const explore::Exploration& crashes, const Look& look);

}  // namespace redeliver::reports
