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
    fitted,  ///< fewer where the tables are so large that all steps would take a long time
    exact
};

/// The trace of a case, with the trials around it. `replay` is the command that shows it. Throws
/// BadInput for a window round a step that there is not.
Trace traced_case(scenarios::TrialRunner& runner, const scenarios::Case& of,
                  const std::optional<WhyBroken>& why, const std::string& replay,
                  scenarios::Hints hints, const TraceWindow& window = {},
                  WindowSize size = WindowSize::fitted);

/// The trace of the shrunk case, with its explanation. `explained.file` must be set.
Trace traced_case(scenarios::TrialRunner& runner, const explore::ExplainedCase& explained);

}  // namespace redeliver::reports
