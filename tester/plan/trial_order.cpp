#include "tester/plan/trial_order.h"

#include <algorithm>

#include "tester/plan/plans.h"

namespace redeliver::tester {
namespace {

/// The other kinds, such as a pause, seldom show a bug of their own.
bool finds_much(Fault kind) {
    return kind == Fault::requests_overlap || kills(kind) ||
           std::ranges::count(causes_of_retries(), kind) > 0;
}

PlannedFault retry_of(const PlannedFault& fault) {
    return {fault.at, Fault::request_retried, fault.batch_names, fault.injected()};
}

/// The trials that keep their processes share one wait, and so do the kills in each service.
void put_kills_last(std::vector<PlannedFault>& faults) {
    std::ranges::stable_sort(faults, {}, [](const PlannedFault& each) {
        return ends_process(each) ? std::optional(each.at.service) : std::nullopt;
    });
}

}  // namespace

TrialOrder order_singles(const std::vector<PlannedFault>& faults, const OrderRules& rules) {
    TrialOrder order;
    const auto is_merged_with_retry = [&](const PlannedFault& fault) {
        return rules.merges_retries && rules.effects &&
               rules.effects->precedes_all_effects(fault) &&
               std::ranges::count(faults, retry_of(fault)) > 0;
    };
    const auto group_of = [&](const PlannedFault& fault) -> std::vector<PlannedFault>& {
        if (fault.fault == Fault::backlog || base_of(fault.fault) != fault.fault) return order.last;
        if (is_merged_with_retry(fault)) return fault.cause ? order.first : order.deferred;
        if (fault.cause) return order.retries;
        const auto covers_it = [&](const auto& other) {
            return is_same_kill(fault, other, rules.kept);
        };
        if (rules.merges_kills && std::ranges::any_of(faults, covers_it)) return order.deferred;
        return rules.effects && !finds_much(fault.fault) ? order.last : order.first;
    };
    // No other trial can show that each replica has the schedule.
    for (const PlannedFault& fault : faults)
        if (fault.at.command == schedule_step && fault.fault == Fault::second_replica)
            order.search.push_back(fault);
    for (PlannedFault fault : rules.effects ? rules.effects->search(faults) : TrialOrder().search) {
        // Its retry shows the same and more.
        if (is_merged_with_retry(fault)) fault = retry_of(fault);
        if (&group_of(fault) != &order.deferred && std::ranges::count(order.search, fault) == 0)
            order.search.push_back(std::move(fault));
    }
    for (const PlannedFault& fault : likeliest_first(faults, rules.points))
        if (std::ranges::count(order.search, fault) == 0) group_of(fault).push_back(fault);
    if (rules.effects)
        for (auto* const group : {&order.first, &order.deferred, &order.retries, &order.last})
            put_kills_last(*group);
    // An outage leaves broken connections in pools.
    std::ranges::stable_partition(order.last, [](const PlannedFault& each) {
        return each.fault != Fault::short_outage && each.fault != Fault::long_outage;
    });
    // These take longest, and seldom show what no other trial has.
    std::ranges::stable_sort(order.last, {}, [](const PlannedFault& each) {
        return std::pair(measures_limit(each.fault), base_of(each.fault) != each.fault);
    });
    return order;
}

}  // namespace redeliver::tester
