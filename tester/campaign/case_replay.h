#pragma once

#include "tester/campaign/run.h"
#include "tester/campaign/run_context.h"

namespace redeliver::tester {

/// Runs the trial of a case, and stores it in `result.replay`.
void replay(const Case& recorded, RunContext& context, Result& result);

}  // namespace redeliver::tester
