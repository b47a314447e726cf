#pragma once

#include <functional>

#include "tester/campaign/run_context.h"

namespace redeliver::tester {

/// Calls `work`, and returns whether it has ended by itself. If an exception has ended it, the
/// result says why. `has_begun` is false until the first trial, or the survey of the flows, is
/// over.
bool attempt(RunContext& context, const bool& has_begun, Result& result,
             const std::function<void()>& work);

/// A bug in redeliver has ended the run.
void stop_for(std::string internal_error, Result& result);
/// If that bug was in the making of the result itself, the last one that was saved takes its place.
void fall_back_to(std::optional<Result>& checkpoint, Result& result);

}  // namespace redeliver::tester
