#pragma once

#include <optional>

#include "explore/trial/trial.h"

namespace redeliver::explore {

/// Runs a case up to the end that it has recorded, wherever this build would end the trial. Returns
/// the time of that end if all steps until then, and the servers' data, are as recorded.
std::optional<sim::Instant> recorded_end(TrialRunner& runner, const Case& recorded);

}  // namespace redeliver::explore
