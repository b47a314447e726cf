#pragma once

#include <set>
#include <vector>

#include "model/recording.h"

namespace redeliver::reports {

/// The writes to what a promise that is written as code has read, in order, up to step `horizon`.
///
/// Only reads of tables can be seen. So a check at the end is also taken to read every Redis key
/// and recorded event, and every table if it has read none. If the violation is about a message,
/// only the rows and keys that this message has written count. Of many writes, those of the
/// `needed` messages are preferred, and then the last.
std::vector<sim::StepNumber> writes_read(const model::Recording& recording,
                                         const model::Recording::Counted& promise,
                                         sim::Subject message, sim::StepNumber horizon,
                                         const std::set<sim::Subject>& needed);

}  // namespace redeliver::reports
