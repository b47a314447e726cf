#pragma once

#include <string>

#include "cli/io/output.h"
#include "reports/text/look.h"

namespace redeliver::cli {

/// Where a command talks to.
struct Streams {
    Output& out;
    Output& err;
    reports::Look look;      ///< Of `out`.
    reports::Look err_look;  ///< Of `err`.
    bool err_is_terminal = false;
    /// The command line as it was typed: what a report says to make it again.
    std::string typed = {};
    /// Set as soon as a violation is confirmed. The exit code is then 1 even if a write fails.
    bool has_violation = false;
};

}  // namespace redeliver::cli
