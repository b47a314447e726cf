#pragma once

#include <string>

#include "explore/processes/campaign.h"
#include "reports/trace/trace.h"

namespace redeliver::reports {

/// The trial of a finding as a trace, for pages and exports. `command` is what was tested, `replay`
/// shows the trial again.
///
/// What workers do by themselves is not in it: a trace holds what they asked the broker, and when
/// an effect was first seen.
Trace worker_trace(const processes::Finding& finding, const std::string& broker,
                   const std::string& command, const std::string& replay);

}  // namespace redeliver::reports
