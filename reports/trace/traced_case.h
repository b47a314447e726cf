#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "explore/explain/explained_case.h"
#include "explore/trial/trial.h"
#include "reports/trace/trace_of.h"
#include "reports/trial/explanation.h"
#include "scenarios/story/case.h"

namespace redeliver::reports {

/// Whether a trace may hold fewer steps than its window allows.
enum class WindowSize : std::uint8_t {
    fitted,  ///< fewer steps, if the tables are so large that tracing all would be slow
    exact
};

/// The trace of a case, with its neighbours (reruns with one change) unless hints are hidden.
/// `replay` is the command that replays the case. Throws BadInput if `window.around` is beyond the
/// trial's last step.
Trace traced_case(explore::TrialRunner& runner, const scenarios::Case& of,
                  const std::optional<WhyBroken>& why, const std::string& replay,
                  explore::Hints hints, const TraceWindow& window = {},
                  WindowSize size = WindowSize::fitted);

/// The trace of the shrunk case, with its explanation. `explained.file` must be set.
Trace traced_case(explore::TrialRunner& runner, const explore::ExplainedCase& explained);

}  // namespace redeliver::reports
