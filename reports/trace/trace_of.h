#pragma once

#include <optional>
#include <string>

#include "explore/explain/explain.h"
#include "explore/trial/state_snapshot.h"
#include "explore/trial/trial_result.h"
#include "reports/trace/trace.h"
#include "reports/trial/trial_report.h"

/// Builds a trace from a trial. This header is separate so that code which only reads traces need
/// not include it, and compiles in half the time.
namespace redeliver::reports {

/// A promise that the trial broke, and the explanation found by rerunning the trial with changes.
struct WhyBroken {
    std::string promise;
    explore::Explanation explanation;
};

/// Converts a recorded step into a TraceStep, without its changes to tables.
TraceStep trace_step(const scenarios::Recording& recording, const sim::Step& step);

/// The part of a trace that says what happened. Its promises have only their names, because their
/// verdicts and explanations take longer to write than the steps.
Trace trace_of_steps(const Trial& trial, const explore::States& states);

/// Builds the trace of one trial, without neighbours. `states` supplies that trial's tables. If
/// `why` is given, the sentences about its promise use the explanation's findings.
Trace trace_of(const Trial& trial, const explore::States& states,
               const std::optional<WhyBroken>& why = {}, const TraceWindow& window = {});

}  // namespace redeliver::reports
