#include "tester/plan/plans.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace redeliver::tester {
namespace {

/// Whether it is planned only at a few steps, which are chosen by their role.
bool has_own_plan(Fault fault) {
    return first_row(fault).site == WorkerFault::Site::by_role || base_of(fault) != fault;
}

/// The moments that are no request at which this fault can be injected.
std::vector<Step> other_moments(Fault fault, const Record& calm, const Effects& expected) {
    if (calm.steps.empty() || expected.empty() || !fires_outside_requests(fault)) return {};
    if (fault == Fault::published_twice) {
        std::vector<Step> steps = {{std::string(idle_step), expected.begin()->first}};
        for (const auto& [message, times] : expected)
            if (!calm.unpublished.contains(message))
                steps.push_back({std::string(publish_step), message});
        return steps;
    }
    std::set<Step> steps;
    if (calm.uses_broker) steps.insert({std::string(idle_step)});
    if (first_row(fault).when_idle) {
        const auto row = std::ranges::find(calm.idle_faults, fault.name, &WorkerFault::name);
        if (row == calm.idle_faults.end() || ((*row)->needs_clock && !calm.has_worker_clock))
            return {};
        return {steps.begin(), steps.end()};
    }
    if (fault != Fault::empty_restart) {
        for (const auto& [step, traits] : calm.traits)
            if (!traits.is_for_broker || (!calm.broker.empty() && traits.server != calm.broker))
                steps.insert({idle_step_of(traits.server)});
        for (const std::string& server : calm.cached_servers) steps.insert({idle_step_of(server)});
    }
    return {steps.begin(), steps.end()};
}

/// What was done about a message, and how often it was delivered. A fault that changes nothing of
/// that has come too early or too late to matter.
using StepNames = std::vector<std::pair<std::string, std::uint32_t>>;

StepNames course_of(std::uint32_t message, const Record& record) {
    using Kind = Event::Kind;
    static const std::set<Kind> done = {Kind::delivered, Kind::claimed, Kind::acknowledged,
                                        Kind::asked};
    StepNames course;
    for (const Event& event : record.events)
        if (event.message == message && done.contains(event.kind))
            course.emplace_back(event.what, event.deliveries);
    return course;
}

}  // namespace

std::optional<PlannedFault> planned_at(const Step& step, Fault fault, const Record& record) {
    const auto found = record.traits.find(step);
    const StepTraits traits = found == record.traits.end() ? StepTraits() : found->second;
    const WorkerFault* const row = traits.row_of(fault);
    if (!row || traits.is_incidental || (row->needs_clock && !record.has_worker_clock)) return {};
    using IfExecuted = WorkerFault::IfExecuted;
    if (traits.is_late && row->if_executed != IfExecuted::fires &&
        !(row->if_executed == IfExecuted::needs_undo && traits.can_undo))
        return {};
    return PlannedFault{step, fault, traits.batch_names};
}

std::vector<PlannedFault> plan_singles(const Record& calm, const std::vector<Fault>& faults,
                                       const Effects& expected) {
    std::vector<PlannedFault> all;
    std::vector<PlannedFault> others;
    std::set<std::pair<Fault, std::string>> begun;
    const auto add = [&](const PlannedFault& planned) {
        const bool counts = planned.at.message == 0 || expected.contains(planned.at.message);
        const bool is_new = counts && begun.emplace(planned.fault, planned.at.name()).second;
        (is_new ? all : others).push_back(planned);
    };
    for (const Fault fault : faults) {
        if (has_own_plan(fault)) {
            if (expected.empty()) continue;
            const std::uint32_t message = expected.begin()->first;
            for (const PlannedFault& planned : base_of(fault) == fault
                                                   ? plan_by_role(fault, calm, faults, message)
                                                   : plan_variant(fault, calm, message))
                add(planned);
            continue;
        }
        if (fault == Fault::silent_connection)
            for (const PlannedFault& planned : plan_idle_silences(calm)) add(planned);
        for (const Step& step : other_moments(fault, calm, expected)) add({step, fault});
        for (const Step& step : calm.steps)
            if (const auto planned = planned_at(step, fault, calm)) add(*planned);
    }
    all.insert(all.end(), others.begin(), others.end());
    return all;
}

std::vector<PlannedFault> likeliest_first(std::vector<PlannedFault> faults, const Record& calm) {
    std::map<std::pair<std::string, std::uint32_t>, const Step*> last_changes;
    std::set<std::string> names;
    std::set<std::pair<Fault, Step>> likely;
    for (const Step& step : calm.steps) {
        const auto traits = calm.traits.find(step);
        if (traits == calm.traits.end() || !traits->second.leaves_trace || traits->second.is_fetch)
            continue;
        const Step* const change = std::exchange(last_changes[{step.service, step.message}], &step);
        if (change && names.insert(step.name()).second)
            likely.insert({{Fault::answer_lost, *change}, {Fault::killed_before, step}});
    }
    std::ranges::stable_partition(faults, [&](const PlannedFault& each) {
        return likely.contains({each.fault, each.at});
    });
    return faults;
}

bool is_same_kill(const PlannedFault& earlier, const PlannedFault& later, const Record& record) {
    const auto state_at = [&](const PlannedFault& kill) {
        const auto found = record.traits.find(kill.at);
        return found == record.traits.end()        ? 0
               : kill.fault == Fault::killed_after ? found->second.state_after
                                                   : found->second.state_before;
    };
    const auto moment_of = [&](const PlannedFault& kill) {
        return std::pair(std::ranges::find(record.steps, kill.at),
                         kill.fault == Fault::killed_after);
    };
    // A fault at an inferred step has a trial with fewer messages.
    return kills(earlier.fault) && kills(later.fault) &&
           (earlier.fault == Fault::renamed) == (later.fault == Fault::renamed) &&
           earlier.at.is_inferred == later.at.is_inferred && state_at(earlier) != 0 &&
           state_at(earlier) == state_at(later) && moment_of(earlier) < moment_of(later);
}

std::vector<PlannedFault> plan_starts(const Record& calm, const std::vector<Fault>& faults) {
    // Others leave time to those who have messages, and there are none.
    const std::set<Fault> fitting = {Fault::killed_before, Fault::killed_after, Fault::request_lost,
                                     Fault::answer_lost};
    std::vector<PlannedFault> all;
    for (const Fault fault : faults)
        for (const Step& step : calm.start)
            if (fitting.contains(fault) && step.occurrence == 1) all.push_back({step, fault});
    return all;
}

Sequel sequel_of(const TrialPlan& plan, const Record& record, const Record& calm,
                 const std::vector<Fault>& faults) {
    Sequel sequel{.plan = plan};
    const std::vector<PlannedFault> struck = faults_of(plan);
    // Those are combinations already.
    if (has_own_plan(struck.front().fault)) return sequel;
    auto first = record.steps.begin();
    if (is_request(struck.back().at)) {
        first = std::ranges::find(record.steps, struck.back().at);
        if (first == record.steps.end()) return sequel;
        ++first;
    }
    std::map<std::uint32_t, bool> goes_its_way;
    for (auto step = first; step != record.steps.end(); ++step) {
        const auto [known, is_new] = goes_its_way.emplace(step->message, false);
        if (is_new)
            known->second = course_of(step->message, record) == course_of(step->message, calm);
        for (const Fault fault : faults) {
            const auto planned = planned_at(*step, fault, record);
            if (!planned || has_own_plan(fault)) continue;
            if (known->second)
                ++sequel.left_out;
            else
                sequel.next.push_back(*planned);
        }
    }
    return sequel;
}

}  // namespace redeliver::tester
