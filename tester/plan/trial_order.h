#pragma once

#include <optional>
#include <vector>

#include "tester/plan/effect_plan.h"

namespace redeliver::tester {

/// The single faults, in groups that run one after the other.
struct TrialOrder {
    /// Only for an application. All operations get these before any gets the others.
    std::vector<PlannedFault> search;
    std::vector<PlannedFault> first;
    /// A trial of those two groups may cover these.
    std::vector<PlannedFault> deferred;
    /// Each is needed only if its fault alone has made the request fail.
    std::vector<PlannedFault> retries;
    std::vector<PlannedFault> last;
};

struct OrderRules {
    const Record& points;
    /// A trial without faults, in processes that have run before.
    const Record& kept;
    /// Only for an application.
    const std::optional<EffectPlan>& effects;
    /// Whether one trial may serve two equivalent kills, or a fault and its retry.
    bool merges_kills = false;
    bool merges_retries = false;
};

TrialOrder order_singles(const std::vector<PlannedFault>& faults, const OrderRules& rules);

}  // namespace redeliver::tester
