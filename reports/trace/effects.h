#pragma once

#include "reports/trace/trace.h"

namespace redeliver::reports {

/// Gives the meaning `effect` to the steps at which a message takes effect. Trace files do not have
/// that meaning. In a pipeline or a C++ system, the promises say which event is the effect.
void derive_effects(Trace& trace);

}  // namespace redeliver::reports
