#pragma once

#include <string>

#include "explore/trial/state_snapshot.h"
#include "reports/text/look.h"

namespace redeliver::reports {

/// All tables as they are after a step, each row marked `+` (added), `-` (removed) or `~` (changed,
/// with the old value of a cell in square brackets) against the moment before it.
std::string state_text(const explore::StateChange& change, const Look& look);

}  // namespace redeliver::reports
