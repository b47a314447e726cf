#pragma once

#include <string>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

/// Returns the text of a small starter story, for a user to edit. It lists the important settings,
/// mostly with their defaults, and explains them in comments.
///
/// For the chat system, that is a selection of its settings. A pipeline has a fixed text, from
/// `SystemSettings::starter`. Other systems get all their declared settings, plus the faults and
/// promises of their default story.
std::string starter_story(const std::string& name, const SystemKind& system);

}  // namespace redeliver::scenarios
