#include "tester/history/plan.h"

#include <algorithm>

namespace redeliver::tester {

std::string Step::name() const { return service.empty() ? command : command + " in " + service; }

std::string idle_step_of(std::string_view server) {
    return std::string(idle_step).append(" (").append(server).append(")");
}

bool is_request(const Step& step) {
    return !step.command.starts_with(idle_step) && step.command != publish_step;
}

bool has_single_message(const TrialPlan& plan) {
    return plan.is_single || std::ranges::any_of(faults_of(plan), [](const PlannedFault& each) {
               return each.at.is_inferred;
           });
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
