#include "tester/campaign/run_pace.h"

#include <algorithm>

#include "tester/plan/plans.h"
#include "tester/verdict/evidence.h"

namespace redeliver::tester {
namespace {

/// Many retries are needless because their fault alone makes no request fail.
constexpr double share_of_retries = 0.5;

}  // namespace

Pace pace_of(const ProcessRunner& runner, const Baseline& baseline, const Options& options,
             const Topology& topology, std::uint32_t jobs) {
    Pace pace = {.start = runner.start_time(),
                 .processes = 0,
                 .trial = baseline.shortest_trial,
                 .jobs = jobs,
                 .keeps_processes = !options.is_exhaustive,
                 .restarts_at_errors = options.setup.is_supervised,
                 .is_real_time = !runner.has_worker_clock()};
    if (options.setup.publish && !options.setup.is_producer)
        pace.recovery = std::min<Seconds>(options.setup.patience, timing::assumed_threshold);
    for (const Service& service : topology.services)
        if (!service.is_request) pace.processes += service.replicas;
    const std::shared_ptr<const Evidence> evidence = runner.evidence();
    if (!evidence) return pace;
    pace.keeps_processes &= !evidence->facts.needs_fresh_processes;
    const Observation* const idle = evidence->find(Purpose::idle, 0);
    const Observation* const first = evidence->find(Purpose::baseline, 0);
    if (options.setup.is_scheduled || first == nullptr || options.is_exhaustive) {
        // Each baseline has had its whole horizon.
        pace.horizon = pace.trial;
        pace.trial = pace.trial / 10;
        pace.shares_horizon = options.setup.is_scheduled;
    } else if (idle != nullptr) {
        pace.horizon = std::min(idle->record.took, first->record.took);
    }
    return pace;
}

std::map<PlannedFault, Seconds> costs_of(const std::vector<PlannedFault>& singles,
                                         const TrialOrder& order, const Pace& pace) {
    std::map<PlannedFault, Seconds> costs;
    for (const PlannedFault& fault : singles) costs[fault] = cost_of(fault, pace);
    for (const PlannedFault& fault : order.deferred) costs.erase(fault);
    for (const PlannedFault& fault : order.retries) costs.at(fault) *= share_of_retries;
    return costs;
}

std::vector<PlannedFault> likely_faults(const Record& first, const CampaignPlan& plan) {
    Record points = first;
    std::erase_if(points.steps,
                  [&](const Step& step) { return first.traits.at(step).is_incidental; });
    const std::vector<PlannedFault> all = plan_singles(points, plan.faults, plan.expected);
    return plan.is_sample ? EffectPlan(points, first, first).sample(all, plan.faults_at_all_steps)
                          : all;
}

Seconds cost_of_operation(const std::vector<PlannedFault>& faults, const Pace& pace) {
    constexpr int baselines = 4;
    return pace.start + baselines * pace.trial + cost_of(faults, pace);
}

std::string advice_for(const std::vector<PlannedFault>& singles, const Pace& pace,
                       const Setup& setup, const Baseline& baseline) {
    const auto halves = [&](const std::vector<PlannedFault>& faults, const Pace& other) {
        return 2 * cost_of(faults, other) <= cost_of(singles, pace);
    };
    const Record& points = baseline.points;
    if (!points.application) {
        std::vector<PlannedFault> fewer = singles;
        std::erase_if(fewer, [](const PlannedFault& each) { return each.at.message > 1; });
        return halves(fewer, pace)
                   ? "--messages 1 would halve that, and test no batches and no order"
                   : "";
    }
    // Jumps grow unless something keeps them short, so a shorter horizon mostly saves few of them.
    const bool has_even_jumps = setup.is_scheduled || points.waited < model::TimeLimits().horizon;
    Pace shorter = pace;
    shorter.horizon = pace.horizon / 8;
    return !setup.horizon && points.has_worker_clock && has_even_jumps && halves(singles, shorter)
               ? "--horizon 15m would halve that, and miss what comes later"
               : "";
}

}  // namespace redeliver::tester
