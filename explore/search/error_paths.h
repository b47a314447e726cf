#pragma once

#include <vector>

#include "explore/search/enumeration.h"

namespace redeliver::explore {

/// Builds trials for the calls of a script that run only after a fault, such as those of a `catch`
/// block. No single fault can hit them. Each trial has a failed call or a crash that leads there,
/// and then fails one of those calls, or crashes before or after it. It uses only faults of these
/// `variants`.
std::vector<Attempt> error_paths_of(const BaseTrial& base,
                                    const std::vector<FaultVariant>& variants);

}  // namespace redeliver::explore
