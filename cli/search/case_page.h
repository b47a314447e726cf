#pragma once

#include "explore/explain/explained_case.h"
#include "explore/trial/trial.h"

namespace redeliver::cli {

/// Writes the trace and the page of a shrunk case into the folder of its file, and sets
/// `explained.page`. The unshrunk case must be `case.json` in that folder, because the page shows
/// the command that replays it.
void write_page(explore::TrialRunner& runner, explore::ExplainedCase& explained);

}  // namespace redeliver::cli
