#pragma once

#include <set>

#include "model/recording.h"

// A script decides in code that no step shows. What it had read is the nearest evidence.
namespace redeliver::reports {

/// For each of these steps that is a write of a script, the last read of its process before it.
std::set<sim::StepNumber> reads_before(const model::Recording& recording,
                                       const std::set<sim::StepNumber>& steps);

/// For an effect that never came: the next change that another line made to the row or the key of
/// this write. It may have removed what the write had stored.
sim::StepNumber overwrite_of(const model::Recording& recording, sim::StepNumber write);

/// For an effect that never came: the last answer to each query that a loop polls with, and the
/// last write to that query's table.
std::set<sim::StepNumber> last_polls(const model::Recording& recording);

}  // namespace redeliver::reports
