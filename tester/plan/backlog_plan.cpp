// Plans the trials in which several jobs wait while one of them gets a fault.

#include <algorithm>
#include <set>
#include "tester/plan/plans.h"

namespace redeliver::tester {
namespace {

/// The steps of one service for one request, from the first that takes a job.
std::vector<Step> job_around(const Step& at, const Record& baseline) {
    std::vector<Step> steps;
    for (const Step& step : baseline.steps) {
        if (step.service != at.service || step.request != at.request) continue;
        const StepTraits& traits = baseline.traits.at(step);
        const bool takes_job = traits.is_fetch || traits.is_late ||
                               (traits.is_job && traits.changes_broker && !traits.is_work);
        if (!steps.empty() || takes_job) steps.push_back(step);
    }
    return steps;
}

/// The steps at which a single job can fail. Those that claim the jobs are for the whole batch.
std::vector<Step> own_steps_of(const std::vector<Step>& job, const Record& baseline) {
    const auto lasts = [&](const Step& step) { return baseline.traits.at(step).leaves_trace; };
    auto first = job.begin() + 1;
    // As in SELECT ... FOR UPDATE, UPDATE, COMMIT, and then the work.
    if (const auto end = std::ranges::find_if(job, lasts);
        !baseline.traits.at(job.front()).is_for_broker && end != job.end() &&
        baseline.traits.at(*end).access == model::Access::commits &&
        std::any_of(end + 1, job.end(), lasts))
        first = end + 1;
    std::vector<Step> steps;
    std::copy_if(first, job.end(), std::back_inserter(steps), [&](const Step& step) {
        const StepTraits& traits = baseline.traits.at(step);
        if (!traits.is_job || traits.is_fetch || traits.is_late || traits.settles ||
            traits.access == model::Access::commits)
            return false;
        const bool is_bookkeeping = traits.is_for_broker && !traits.is_work &&
                                    traits.server == baseline.traits.at(job.front()).server;
        return !is_bookkeeping &&
               (traits.leaves_trace || traits.row_of(Fault::deadlock) != nullptr);
    });
    return steps;
}

}  // namespace

std::vector<PlannedFault> plan_backlogs(const Record& baseline) {
    const ApplicationResult& application = baseline.application.value();
    if (!baseline.has_worker_clock || !application.writes) return {};
    std::vector<PlannedFault> plans;
    std::set<std::pair<std::string, std::uint32_t>> seen;
    for (const Step& each : baseline.steps) {
        if (!seen.emplace(each.service, each.request).second) continue;
        const std::vector<Step> job = job_around(each, baseline);
        const std::vector<Step> own = job.empty() ? job : own_steps_of(job, baseline);
        if (own.empty()) continue;
        const Rival rival =
            application.keyed_requests.contains(each.request) ? Rival::other_key : Rival::same_key;
        const auto add = [&](const Step& step, std::span<const Fault> kinds,
                             std::uint32_t position) {
            const auto kind = std::ranges::find_if(
                kinds, [&](Fault fault) { return planned_at(step, fault, baseline).has_value(); });
            if (kind != kinds.end())
                plans.push_back({step, Fault::backlog, {}, *kind, rival, position});
        };
        // A batch may be claimed row by row. The second UPDATE is then still a part of the claim.
        const auto claim = std::ranges::subrange(job.begin(), std::ranges::find(job, own.front()));
        const auto unmistakable = std::ranges::find_if(own, [&](const Step& step) {
            return !std::ranges::contains(claim, step.command, &Step::command);
        });
        add(unmistakable == own.end() ? own.front() : *unmistakable, faults_in_backlog(), 0);
        add(own.front(), {&Fault::killed_before, 1}, 1);
    }
    return plans;
}

Staging staging_of_backlog(const PlannedFault& backlog, const Record& baseline) {
    const std::vector<Step> job = job_around(backlog.at, baseline);
    if (job.empty()) return {};
    return {.fetch = job.front().command,
            .steps_per_job = static_cast<std::uint32_t>(
                std::ranges::count(job, backlog.at.command, &Step::command))};
}

}  // namespace redeliver::tester
