// Plans the faults that depend on the role of a step: retries, overlaps and failing jobs.

#include <algorithm>
#include <set>

#include "tester/durations.h"
#include "tester/evidence/delayed_work.h"
#include "tester/plan/plans.h"

namespace redeliver::tester {
namespace {

using Plans = std::vector<PlannedFault>;

/// Before a fetch nothing has begun, and at the settlement all is done.
bool is_inner(const StepTraits& traits) { return !traits.is_fetch && !traits.settles; }

template <class Test>
Plans plan_where(Fault fault, const Record& baseline, std::uint32_t message, const Test& fits) {
    Plans plans;
    for (const Step& step : baseline.steps)
        if (const auto planned = planned_at(step, fault, baseline);
            planned && step.message == message && fits(step, baseline.traits.at(step)))
            plans.push_back(*planned);
    return plans;
}

Plans plan_retries(const Record& baseline, const std::vector<Fault>& kinds) {
    const auto is_chosen = [&](Fault kind) { return std::ranges::count(kinds, kind) > 0; };
    const bool uses_all = std::ranges::none_of(causes_of_retries(), is_chosen);
    const auto can_fail = [](const Step&, const StepTraits& traits) {
        return traits.is_during_request;
    };
    Plans plans;
    for (const Fault cause : causes_of_retries())
        for (const PlannedFault& each :
             uses_all || is_chosen(cause) ? plan_where(cause, baseline, 1, can_fail) : Plans())
            plans.push_back({each.at, Fault::request_retried, each.batch_names, cause});
    return plans;
}

Plans plan_overlaps(const Record& baseline) {
    const ApplicationResult& application = baseline.application.value();
    Plans plans;
    for (PlannedFault& each :
         plan_where(Fault::requests_overlap, baseline, 1,
                    [](const Step&, const StepTraits& traits) { return is_inner(traits); })) {
        plans.push_back(each);
        each.rival = Rival::other_key;
        if (application.keyed_requests.contains(each.at.request)) plans.push_back(each);
        each.rival = Rival::next_request;
        if (each.at.request + 1 < application.calls.size()) plans.push_back(each);
        // An operation that comes before the jobs of another are done may rightly end in a new way.
        if (baseline.traits.at(each.at).is_job) continue;
        each.rival = Rival::other_operation;
        for (each.other = 1; each.other < application.request_names.size(); ++each.other)
            plans.push_back(each);
    }
    return plans;
}

/// A service that has several replicas already gets the same from `paused`.
Plans plan_replicas(const Record& baseline) {
    const std::set<std::string>& scalable = baseline.application.value().scalable;
    Plans plans = plan_where(
        Fault::second_replica, baseline, 1, [&](const Step& step, const StepTraits& traits) {
            return traits.is_job && is_inner(traits) && scalable.contains(step.service);
        });
    for (const std::string& service : scalable)
        plans.push_back({{.command = std::string(idle_step), .message = 0, .service = service},
                         Fault::second_replica});
    if (const ApplicationResult& application = baseline.application.value();
        !application.recurring.empty() && !application.may_run_twice.empty())
        plans.push_back({{std::string(schedule_step), 1}, Fault::second_replica});
    return plans;
}

Plans plan_deployments(const Record& baseline) {
    const ApplicationResult& application = baseline.application.value();
    Plans plans =
        plan_where(Fault::deployment, baseline, 1, [&](const Step& step, const StepTraits& traits) {
            return traits.is_job && is_inner(traits) &&
                   application.may_run_twice.contains(step.service);
        });
    if (baseline.has_worker_clock && !application.is_scheduled && delayed_work_in(baseline))
        plans.push_back({{std::string(idle_step), 1}, Fault::deployment});
    if (!application.recurring.empty())
        plans.push_back({{std::string(schedule_step), 1}, Fault::deployment});
    return plans;
}

/// The steps of the work itself. In a service whose work shows no step, the last one stands in for
/// it.
Plans plan_in_work(Fault fault, const Record& baseline, std::uint32_t message, bool needs_write) {
    const auto is_work = [&](const PlannedFault& each) {
        const StepTraits& traits = baseline.traits.at(each.at);
        return traits.is_work && !traits.settles && (traits.leaves_trace || !needs_write);
    };
    const Plans all = plan_where(
        fault, baseline, message,
        [](const Step&, const StepTraits& traits) { return traits.is_job && !traits.is_fetch; });
    Plans plans;
    for (auto each = all.begin(); each != all.end(); ++each) {
        const auto is_same_service = [&](const PlannedFault& other) {
            return other.at.service == each->at.service;
        };
        const bool stands_in = fault != Fault::always_fails &&
                               std::none_of(each + 1, all.end(), is_same_service) &&
                               std::ranges::none_of(all, [&](const PlannedFault& other) {
                                   return is_same_service(other) && is_work(other);
                               });
        // A message may consist of several jobs, of which only the last shows its effect.
        const bool is_first =
            fault == Fault::killed_twice && !baseline.application && each == all.begin();
        if (is_work(*each) || stands_in || is_first) plans.push_back(*each);
    }
    return plans;
}

/// Whether the step comes so long after its request that no hold could wait for a second one.
bool comes_late(const Step& step, const Record& baseline) {
    std::chrono::microseconds sent{0};
    const auto steps = timed_steps(baseline);
    const auto own = std::ranges::find(steps, step, &decltype(steps)::value_type::first);
    if (own == steps.end()) return false;
    for (const Event* event = baseline.events.data(); event != own->second; ++event)
        if (event->kind == Event::Kind::published) sent = event->at;
    return own->second->at - sent > timing::longest_overlap - timing::overlap_in_request;
}

}  // namespace

Staging staging_of(const PlannedFault& fault, const Record& baseline) {
    if (fault.fault == Fault::backlog) return staging_of_backlog(fault, baseline);
    if (fault.fault == Fault::idle_break)
        return {.strikes_after = middle_of_wait_in(baseline).value_or(Milliseconds())};
    // A rival with the same key still comes during the hold, because its request may meet the job.
    if (fault.fault == Fault::requests_overlap)
        return {.sends_rival_early =
                    fault.rival == Rival::other_key && comes_late(fault.at, baseline)};
    if (fault.fault != Fault::deployment) return {};
    // A jump may double the quiet time, so the middle of the delay could be too late.
    const DelayedWork work = delayed_work_in(baseline).value_or(DelayedWork());
    return {.strikes_after = work.began + work.delay / 3};
}

Plans plan_by_role(Fault fault, const Record& baseline, const std::vector<Fault>& kinds,
                   std::uint32_t message) {
    if (fault == Fault::child_killed)
        return plan_where(fault, baseline, message, [](const Step&, const StepTraits& traits) {
            return traits.is_from_child;
        });
    if (fault == Fault::killed_twice || fault == Fault::slow_work || fault == Fault::always_fails)
        return plan_in_work(fault, baseline, message, fault == Fault::killed_twice);
    if (!baseline.application) return {};
    if (fault == Fault::second_replica) return plan_replicas(baseline);
    if (fault == Fault::deployment) return plan_deployments(baseline);
    if (baseline.application->calls.empty()) return {};
    if (fault == Fault::backlog) return plan_backlogs(baseline);
    if (fault == Fault::request_retried) return plan_retries(baseline, kinds);
    if (fault == Fault::requests_overlap) return plan_overlaps(baseline);
    Plans repeats;
    for (const SentCall& each : baseline.application->calls)
        repeats.push_back(
            {{.command = std::string(idle_step), .message = 1, .request = each.call.request},
             fault});
    // Each request changes places with the next.
    if (fault == Fault::swapped) repeats.pop_back();
    return repeats;
}

}  // namespace redeliver::tester
