// Where the faults with an open end, and those at idle connections, are injected.

// Plans the few trials that measure limits, such as long outages and silent connections.

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "tester/evidence/delayed_work.h"
#include "tester/plan/plans.h"

namespace redeliver::tester {
namespace {

using FaultList = std::vector<PlannedFault>;

/// Those in jobs come first, because their work has been accepted.
FaultList candidates_for(Fault fault, const Record& baseline, std::uint32_t message) {
    FaultList all;
    for (const Step& step : baseline.steps)
        if (const auto planned = planned_at(step, fault, baseline);
            planned && step.message == message)
            all.push_back(*planned);
    std::ranges::stable_partition(
        all, [&](const PlannedFault& each) { return baseline.traits.at(each.at).is_job; });
    return all;
}

FaultList plan_limits(Fault fault, const Record& baseline, std::uint32_t message) {
    constexpr std::size_t most_calls = 3;
    // Scheduled runs are watched for a fixed time, which such a fault would use up.
    if (baseline.application && baseline.application->is_scheduled) return {};
    // A flow has many operations, and their requests all fail at once.
    const bool needs_job = baseline.application && !baseline.application->request_names.empty();
    FaultList plans = candidates_for(fault, baseline, message);
    std::set<std::string> done;
    std::erase_if(plans, [&](const PlannedFault& each) {
        const StepTraits& traits = baseline.traits.at(each.at);
        if (fault == Fault::slow_reply)
            return done.size() == most_calls || !done.insert(each.at.command).second;
        return (needs_job && !traits.is_job) || !done.insert(traits.server).second;
    });
    return plans;
}

/// A job that is fetched by a plain read is open to other workers until the first write. The two
/// ends of that window get a pause.
FaultList plan_short_pauses(const Record& baseline, std::uint32_t message) {
    std::map<std::string, FaultList> windows;
    std::set<std::string> begun;
    std::set<std::string> closed;
    for (const PlannedFault& each : candidates_for(Fault::short_pause, baseline, message)) {
        const std::string& service = each.at.service;
        const StepTraits& traits = baseline.traits.at(each.at);
        const auto& application = baseline.application;
        const bool has_rival = baseline.with_replicas.contains(service) ||
                               (application && application->scalable.contains(service) &&
                                application->may_run_twice.contains(service));
        if (!traits.is_job || !has_rival || closed.contains(service)) continue;
        const bool is_first = begun.insert(service).second;
        // A broker whose requests are unknown hands a message to one worker only.
        const bool writes = traits.is_for_broker
                                ? traits.changes_broker || traits.access == model::Access::unknown
                                : traits.leaves_trace;
        if (writes) closed.insert(service);
        // A fault comes before its step, unless that is known only by its result.
        if (traits.is_late ? !writes : !is_first) windows[service].push_back(each);
    }
    FaultList plans;
    for (const auto& [service, window] : windows) {
        plans.push_back(window.front());
        if (window.size() > 1) plans.push_back(window.back());
    }
    return plans;
}

bool has_schedule(const Record& baseline) {
    return baseline.application && !baseline.application->recurring.empty() &&
           !baseline.application->is_scheduled;
}

}  // namespace

std::vector<PlannedFault> plan_variant(Fault fault, const Record& baseline, std::uint32_t message) {
    if (!baseline.has_worker_clock || baseline.steps.empty()) return {};
    if (measures_limit(fault)) return plan_limits(fault, baseline, message);
    if (fault == Fault::short_pause) return plan_short_pauses(baseline, message);
    FaultList plans = {{{std::string(idle_step)}, fault}};
    if (middle_of_wait_in(baseline)) plans.push_back({{std::string(idle_step), message}, fault});
    if (has_schedule(baseline)) plans.push_back({{std::string(schedule_step), 1}, fault});
    return plans;
}

std::vector<PlannedFault> plan_idle_silences(const Record& baseline) {
    FaultList plans;
    if (!baseline.has_worker_clock || baseline.steps.empty()) return plans;
    for (const std::string& server : baseline.silenced_servers)
        if (server != baseline.broker)
            plans.push_back({{idle_step_of(server)}, Fault::silent_connection});
    // Watching a schedule takes hours, so it waits for the server's steps to get this fault.
    const auto can_go_silent = [](const auto& each) {
        return each.second.row_of(Fault::silent_connection) != nullptr;
    };
    if (has_schedule(baseline) && (std::ranges::any_of(baseline.traits, can_go_silent) ||
                                   baseline.silenced_servers.contains(baseline.broker)))
        plans.push_back({{std::string(schedule_step), 1}, Fault::silent_connection});
    return plans;
}

}  // namespace redeliver::tester
