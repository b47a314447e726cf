#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "explore/explain/explained_case.h"
#include "explore/trial/trial.h"
#include "reports/trace/trace_of.h"
#include "reports/trial/explanation.h"
#include "scenarios/story/case.h"

namespace redeliver::cli {

/// Whether a trace may hold fewer steps than its window allows.
enum class WindowSize : std::uint8_t {
    fitted,  ///< fewer where the tables are so large that all steps would take a long time
    exact
};

/// The trace of a case, with the trials around it. `replay` is the command that shows it. Throws
/// UsageError for a window round a step that there is not.
reports::Trace traced_case(scenarios::TrialRunner& runner, const scenarios::Case& of,
                           const std::optional<reports::WhyBroken>& why, const std::string& replay,
                           scenarios::Hints hints, const reports::TraceWindow& window = {},
                           WindowSize size = WindowSize::fitted);

/// Writes the trace and the page of a shrunk case that is in a file into the folder of that file,
/// where the case before it was shrunk is `case.json`, and says where the page is.
void write_page(scenarios::TrialRunner& runner, explore::ExplainedCase& explained);

}  // namespace redeliver::cli
