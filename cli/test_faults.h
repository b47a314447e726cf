#pragma once

#include <string>
#include <vector>

#include "cli/test.h"

namespace redeliver::cli {

/// The kinds of fault that a run of `redeliver test` injects.
struct FaultChoice {
    std::vector<processes::Fault> faults = {};
    /// Which usual kinds are missing, and why. Empty if none is.
    std::string left_out = {};
};

FaultChoice choose_faults(const TestOptions& options);

}  // namespace redeliver::cli
