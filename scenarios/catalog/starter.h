#pragma once

#include <string>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

/// Returns the text of a small starter story, for a user to edit. It lists the important settings
/// with their defaults, each with a comment that gives its meaning and allowed values.
///
/// For the chat system, that is a selection of its settings. For any other system, it is all
/// declared settings, plus the faults and promises of the system's default story.
std::string starter_story(const std::string& name, const SystemKind& system);

}  // namespace redeliver::scenarios
