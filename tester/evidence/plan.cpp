#include "tester/evidence/plan.h"

#include <algorithm>

namespace redeliver::tester {

std::string Step::name() const { return service.empty() ? command : command + " in " + service; }

bool PlannedFault::includes(Fault kind) const {
    return kind == fault || kind == cause || kind == base_of(fault) ||
           (fault == Fault::deployment && kind == Fault::terminated && is_request(at)) ||
           (fault == Fault::killed_twice && kind == Fault::killed_before) ||
           (fault == Fault::second_replica && kind == Fault::paused && is_request(at));
}

std::string idle_step_of(std::string_view server) {
    return std::string(idle_step).append(" (").append(server).append(")");
}

bool is_request(const Step& step) {
    return !step.command.starts_with(idle_step) && step.command != publish_step &&
           step.command != schedule_step;
}

bool has_single_message(const TrialPlan& plan) {
    return plan.is_single || std::ranges::any_of(faults_of(plan), [](const PlannedFault& each) {
               return each.at.is_inferred || measures_limit(each.fault) ||
                      each.fault == Fault::short_pause;
           });
}

bool ends_process(const PlannedFault& fault) {
    constexpr std::array others = {Fault::killed_twice, Fault::child_killed, Fault::terminated,
                                   Fault::deployment};
    return kills(fault.injected()) || std::ranges::count(others, fault.fault) > 0;
}

bool strikes_at_start(const TrialPlan& plan) {
    return std::ranges::any_of(faults_of(plan), [](const PlannedFault& each) {
        return each.at.message == 0 && is_request(each.at);
    });
}

bool resets_offset(const TrialPlan& plan) {
    return std::ranges::any_of(faults_of(plan), [](const PlannedFault& each) {
        return each.fault.name == "no committed offset" || each.fault.name == "offset out of range";
    });
}

Calls calls_of(const TrialPlan& plan, std::size_t requests) {
    if (Calls calls = plan.serial_order; !calls.empty()) {
        for (Call& call : calls) call.is_late = false;
        return calls;
    }
    if (!plan.fault || !plan.fault->has_rival()) return calls_in_order(requests);
    const std::uint32_t held = plan.fault->at.request;
    // The other key needs what its earlier requests create.
    Calls calls = plan.fault->rival == Rival::other_key ? mirrored(calls_in_order(held)) : Calls();
    for (const Call call : calls_in_order(held + 1)) calls.push_back(call);
    return calls;
}

Call rival_of(const PlannedFault& overlap) {
    if (overlap.fault == Fault::swapped) return {.request = overlap.at.request + 1};
    if (overlap.rival == Rival::other_operation) return {.request = overlap.other};
    return {.request = overlap.at.request + (overlap.rival == Rival::next_request ? 1 : 0),
            .has_other_key = overlap.rival == Rival::other_key};
}

bool needs_other_key(const TrialPlan& plan) {
    return (plan.fault && plan.fault->rival == Rival::other_key) ||
           std::ranges::any_of(plan.serial_order, &Call::has_other_key);
}

std::vector<PlannedFault> faults_of(const TrialPlan& plan) {
    std::vector<PlannedFault> faults = plan.then;
    if (plan.fault) faults.insert(faults.begin(), *plan.fault);
    return faults;
}

TrialPlan with_faults(TrialPlan plan, const std::vector<PlannedFault>& faults) {
    plan.fault.reset();
    plan.then.clear();
    if (faults.empty()) return plan;
    plan.fault = faults.front();
    plan.then.assign(faults.begin() + 1, faults.end());
    return plan;
}

}  // namespace redeliver::tester
