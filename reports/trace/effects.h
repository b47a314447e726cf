#pragma once

#include "reports/trace/trace.h"

namespace redeliver::reports {

/// Sets `meaning` to `effect` on the steps at which a message takes effect, because trace files do
/// not store that meaning. In a pipeline or a C++ system, the promises say which event is the
/// effect.
void derive_effects(Trace& trace);

}  // namespace redeliver::reports
