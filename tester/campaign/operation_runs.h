#pragma once

#include "tester/campaign/run_context.h"

namespace redeliver::tester {

/// Tests each operation of the flows. All of them get their search before any gets its other
/// trials, so that a user who stops early has the findings of all.
Result test_flows(const Options& options, RunContext& context);

}  // namespace redeliver::tester
