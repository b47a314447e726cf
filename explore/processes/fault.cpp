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
    FaultInfo{Fault::killed_late, "killed late",
              "{} does not get through for a while, and then its worker is killed"},
    FaultInfo{Fault::expelled, "expelled", "its worker is removed from the consumer group at {}"},
    FaultInfo{Fault::joined, "joined", "another worker joins the consumer group during {}"},
    FaultInfo{Fault::timed_out, "timed out", "the broker closes its worker's channel at {}"},
    FaultInfo{Fault::cancelled, "cancelled", "the broker cancels its worker's consumer at {}"},
    FaultInfo{Fault::broker_restarts, "broker restarts", "the broker restarts at {}"},
    FaultInfo{Fault::failed_in_part, "failed in part", "{} succeeds, but one of its entries fails"},
    FaultInfo{Fault::ignored, "ignored", "{} succeeds, but deletes nothing"},
    FaultInfo{Fault::delivered_twice, "delivered twice",
              "the broker delivers it once more after {}, without any cause"},
    FaultInfo{Fault::short_outage, "short outage", "the server is down for 3 s {}"},
    FaultInfo{Fault::long_outage, "long outage", "the server is down for a minute {}"},
    FaultInfo{Fault::published_twice, "published twice", "it is published a second time {}"},
    FaultInfo{Fault::empty_restart, "empty restart", "the broker restarts without its data {}"},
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

std::vector<Fault> faults_named(std::string_view name) {
    if (name == "outage") return {Fault::short_outage, Fault::long_outage};
    const auto fault = fault_named(name);
    return fault ? std::vector{*fault} : std::vector<Fault>();
}

std::vector<std::string_view> fault_names() {
    std::vector<std::string_view> names;
    for (const FaultInfo& info : faults) {
        if (info.fault == Fault::short_outage) names.emplace_back("outage");
        names.push_back(info.name);
    }
    return names;
}

bool is_for_groups(Fault fault) { return fault >= Fault::killed_late && fault <= Fault::joined; }

bool is_for_queues(Fault fault) {
    return fault >= Fault::timed_out && fault <= Fault::delivered_twice;
}

bool is_new_kind(Fault fault) { return fault >= Fault::short_outage; }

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
