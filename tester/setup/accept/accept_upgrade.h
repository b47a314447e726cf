#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tester/setup/accept/known.h"

namespace redeliver::tester {

/// An accept file with windows in place of lines that name a fault and a step.
struct WindowsForFaults {
    std::vector<std::string> removed = {};
    Acceptance added = {};
    /// The file without the removed lines. All else is as it was.
    std::string rest = {};
};

/// Replaces each line and each `finding` that has accepted some of these violations, if `windows`
/// cover all that it has accepted. `file` is valid, and has the newest version.
std::optional<WindowsForFaults> windows_for_faults(
    const std::string& file, const Acceptance& windows,
    const std::vector<std::pair<Breach, TrialPlan>>& violations);

}  // namespace redeliver::tester
