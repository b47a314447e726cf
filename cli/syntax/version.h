#pragma once

#include "cli/io/exit_code.h"
#include "cli/io/format.h"
#include "cli/io/output.h"

namespace redeliver::cli {

/// `redeliver version`: which build this is, as case files record it.
ExitCode version(Format format, Output& out);

}  // namespace redeliver::cli
