#pragma once

#include "cli/exit_code.h"
#include "cli/run.h"
#include "tester/topology/options.h"

namespace redeliver::cli {

using TestOptions = tester::Options;

/// `redeliver test`: worker processes that somebody else wrote, under every single fault.
ExitCode test(const TestOptions& options, Streams& streams);

}  // namespace redeliver::cli
