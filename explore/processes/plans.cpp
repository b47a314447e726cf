#include "explore/processes/plans.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace redeliver::processes {
namespace {

/// The fault at this step, if it can be injected there.
std::optional<PlannedFault> planned_at(const Step& step, Fault fault, const Record& record) {
    const auto found = record.traits.find(step);
    const StepTraits traits = found == record.traits.end() ? StepTraits() : found->second;
    const bool can_precede = !traits.is_late || traits.can_undo;
    bool applies = true;
    switch (fault) {
    case Fault::killed_before:
    case Fault::request_lost:
    case Fault::renamed: applies = can_precede; break;
    case Fault::forgotten: applies = can_precede && traits.server_faults.contains(fault); break;
    case Fault::memory_full:
    case Fault::failed:
    case Fault::slow: applies = !traits.is_late && traits.server_faults.contains(fault); break;
    default: break;
    }
    if (!applies || traits.is_incidental) return {};
    return PlannedFault{step, fault, traits.former_names};
}

/// What was done about a message, and how often it was delivered. A fault that changes nothing of
/// that has come too early or too late to matter.
using Course = std::vector<std::pair<std::string, std::uint32_t>>;

Course course_of(std::uint32_t message, const Record& record) {
    using Kind = Event::Kind;
    static const std::set<Kind> done = {Kind::delivered, Kind::claimed, Kind::acknowledged,
                                        Kind::asked};
    Course course;
    for (const Event& event : record.events)
        if (event.message == message && done.contains(event.kind))
            course.emplace_back(event.what, event.deliveries);
    return course;
}

}  // namespace

std::vector<PlannedFault> plan_singles(const Record& calm, const std::vector<Fault>& faults,
                                       const Effects& expected) {
    std::vector<PlannedFault> all;
    std::vector<PlannedFault> others;
    std::set<std::pair<Fault, std::string>> begun;
    for (const Fault fault : faults)
        for (const Step& step : calm.steps) {
            const auto planned = planned_at(step, fault, calm);
            if (!planned) continue;
            const bool counts = expected.contains(step.message);
            const bool is_new = counts && begun.emplace(fault, step.command).second;
            (is_new ? all : others).push_back(*planned);
        }
    all.insert(all.end(), others.begin(), others.end());
    return all;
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
    const auto last = std::ranges::find(record.steps, struck.back().at);
    if (last == record.steps.end()) return sequel;
    std::map<std::uint32_t, bool> goes_its_way;
    for (auto step = last + 1; step != record.steps.end(); ++step) {
        const auto [known, is_new] = goes_its_way.emplace(step->message, false);
        if (is_new)
            known->second = course_of(step->message, record) == course_of(step->message, calm);
        for (const Fault fault : faults) {
            const auto planned = planned_at(*step, fault, record);
            if (!planned) continue;
            if (known->second)
                ++sequel.left_out;
            else
                sequel.next.push_back(*planned);
        }
    }
    return sequel;
}

}  // namespace redeliver::processes
