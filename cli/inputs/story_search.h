#pragma once

#include <string_view>
#include <vector>

#include "scenarios/story/scenario.h"

namespace redeliver::cli {

/// The stories that mention every word of `subject`, ignoring letter case and suffixes such as
/// `-ing`. Some synonyms match too. Those that have the words in their names come first.
std::vector<scenarios::Scenario> stories_about(std::string_view subject,
                                               std::vector<scenarios::Scenario> stories);

}  // namespace redeliver::cli
