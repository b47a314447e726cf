#pragma once

#include "reports/trace/trace.h"

namespace redeliver::reports {

/// Gives the meaning `effect` to the steps at which a message takes effect. Trace files do not have
/// that meaning. In a user's own system, the effect is the event that the first promise counts.
void derive_effects(Trace& trace);

}  // namespace redeliver::reports
