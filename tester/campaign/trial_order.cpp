#include "tester/campaign/trial_order.h"

#include <algorithm>

#include "tester/campaign/plans.h"

namespace redeliver::tester {
namespace {

/// The other kinds, such as a pause, seldom show a bug of their own.
bool finds_much(Fault kind) {
    return kind == Fault::requests_overlap || kills(kind) ||
           std::ranges::count(causes_of_retries(), kind) > 0;
}

}  // namespace

TrialOrder order_singles(const std::vector<PlannedFault>& faults, const OrderRules& rules) {
    TrialOrder order;
    const auto group_of = [&](const PlannedFault& fault) -> std::vector<PlannedFault>& {
        if (fault.fault == Fault::backlog) return order.last;
        const PlannedFault retry = {fault.at, Fault::request_retried, fault.former_names,
                                    fault.injected()};
        const bool is_early = rules.effects && rules.effects->precedes_all_effects(fault);
        if (rules.merges_retries && is_early && std::ranges::count(faults, retry) > 0)
            return fault.cause ? order.first : order.deferred;
        if (fault.cause) return order.retries;
        const auto covers_it = [&](const auto& other) {
            return is_same_kill(fault, other, rules.kept);
        };
        if (rules.merges_kills && std::ranges::any_of(faults, covers_it)) return order.deferred;
        return rules.effects && !finds_much(fault.fault) ? order.last : order.first;
    };
    if (rules.effects) order.first = rules.effects->most_telling(faults);
    // No other trial can show that each replica has the schedule.
    for (const PlannedFault& fault : faults)
        if (fault.at.command == schedule_step && fault.fault == Fault::second_replica)
            order.first.insert(order.first.begin(), fault);
    for (const PlannedFault& fault : likeliest_first(faults, rules.points))
        if (std::ranges::count(order.first, fault) == 0) group_of(fault).push_back(fault);
    // An outage leaves broken connections in pools.
    std::ranges::stable_partition(order.last, [](const PlannedFault& each) {
        return each.fault != Fault::short_outage && each.fault != Fault::long_outage;
    });
    return order;
}

}  // namespace redeliver::tester
