#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explore/explain/guards.h"
#include "explore/search/campaign.h"
#include "reports/text/look.h"
#include "scenarios/story/scenario.h"

/// The lines below a story's row. They say what its result covers, and what it does not.
namespace redeliver::reports {

/// The promises that the story expects to break, and that did.
std::vector<std::string_view> broken_on_purpose(const explore::StoryResult& result);

/// The promises that broke on purpose, that held, and that were not tested. Then the faults that
/// fired, and the safeguards that are off.
std::vector<std::string> promise_notes(const scenarios::Scenario& story,
                                       const explore::StoryResult& result);

/// Further notes: the story's checks, the defaults that it depends on, the promises that broke
/// although the story expects nothing of them, how often poison was processed, why violations were
/// excused, and how many faults fired.
std::vector<std::string> notes_of(const scenarios::Scenario& story,
                                  const explore::StoryResult& result,
                                  const std::optional<explore::Guards>& guards,
                                  Charset charset = Charset::utf8);

}  // namespace redeliver::reports
