#include "explore/processes/fault.h"

#include <algorithm>
#include <array>

namespace redeliver::processes {
namespace {

constexpr std::array faults = {
    FaultInfo{Fault::killed_before, "killed before", "its worker is killed before {}"},
    FaultInfo{Fault::killed_after, "killed after",
              "its worker is killed after {}, before it gets the reply"},
    FaultInfo{Fault::request_lost, "request lost", "the connection breaks before {} arrives"},
    FaultInfo{Fault::answer_lost, "answer lost",
              "the connection breaks after {} is executed, and the reply is lost"},
    FaultInfo{Fault::paused, "paused", "its worker is paused at {} while others may take over"},
    FaultInfo{Fault::terminated, "terminated", "its worker gets SIGTERM at {}"},
    FaultInfo{Fault::renamed, "renamed",
              "its worker is killed before {} and restarts under another name"},
    FaultInfo{Fault::forgotten, "forgotten",
              "the broker fails over after {} to a replica that has not received it"},
    FaultInfo{Fault::memory_full, "memory full", "the broker's memory is full at {}"},
    FaultInfo{Fault::failed, "failed", "the HTTP stub answers {} with 503 and does nothing"},
    FaultInfo{Fault::slow, "slow", "the HTTP stub answers {} only after the idle threshold"},
};

}  // namespace

std::span<const FaultInfo> every_fault() { return faults; }

const FaultInfo& info_of(Fault fault) { return faults.at(static_cast<std::size_t>(fault)); }

std::optional<Fault> fault_named(std::string_view name) {
    std::string words(name);
    std::ranges::replace(words, '-', ' ');
    const auto found = std::ranges::find(faults, words, &FaultInfo::name);
    if (found == faults.end()) return {};
    return found->fault;
}

bool has_single_message(const TrialPlan& plan) {
    return plan.is_single || std::ranges::any_of(faults_of(plan), [](const PlannedFault& each) {
               return each.at.is_inferred;
           });
}

bool strikes_at_start(const TrialPlan& plan) {
    return std::ranges::any_of(faults_of(plan),
                               [](const PlannedFault& each) { return each.at.message == 0; });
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

}  // namespace redeliver::processes
