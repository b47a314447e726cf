#pragma once

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"
#include "tester/setup/options.h"

namespace redeliver::tester {
struct Result;
}

namespace redeliver::cli {

using TestOptions = tester::Options;

/// `redeliver test`: runs the user's real worker processes and injects faults into them.
ExitCode test(const TestOptions& options, Streams& streams);

/// Prints a result that `redeliver review` has found, and writes its reports.
ExitCode report_review(const TestOptions& options, const tester::Result& result, Streams& streams);

}  // namespace redeliver::cli
