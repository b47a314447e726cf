#pragma once

#include "tester/trial/state/trial_state.h"

namespace redeliver::tester {

/// In an overlay, a read-only map keeps showing the original file after the first write to it. That
/// is the sandbox's doing, so the trial gets no verdict.
void repeat_if_map_is_stale(TrialState& trial);

}  // namespace redeliver::tester
