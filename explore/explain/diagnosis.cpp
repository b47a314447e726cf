#include "explore/explain/diagnosis.h"

#include <algorithm>
#include <chrono>
#include <map>

namespace redeliver::explore {

namespace {

/// Reruns the trial without each fault in turn, to see which faults the violation needs. Stops when
/// it has used the events of the `brief` budget.
std::vector<FaultNeed> fault_needs(TrialRunner& runner, const scenarios::Case& whole,
                                   const scenarios::PromiseVerdict& broken) {
    using Need = FaultNeed::Need;
    std::vector<FaultNeed> needs;
    const std::uint64_t last_event = runner.events() + brief.events;
    scenarios::Plan plan = whole.plan;
    while (needs.size() < whole.plan.faults.size() && runner.events() < last_event) {
        plan.faults = without_faults(whole.plan.faults, {needs.size()});
        const auto result = runner.run(whole.scenario, plan, whole.seed, Level::ledger);
        const properties::Verdict& without = verdict_of(result, broken.name);
        const bool still_breaks = without.holds == properties::Holds::violated &&
                                  without.subject == broken.verdict.subject;
        needs.push_back({still_breaks ? Need::not_needed : Need::needed, without.holds});
    }
    return needs;
}

}  // namespace

std::vector<std::vector<SurpriseReport>> surprises_by_seed(const scenarios::Scenario& story,
                                                           const StoryResult& result) {
    std::map<std::pair<bool, std::uint64_t>, std::vector<SurpriseReport>> sorted;
    for (const SurpriseReport& surprise : result.surprises)
        sorted[{!surprise.seed, surprise.seed.value_or(0)}].push_back(surprise);
    std::vector<std::vector<SurpriseReport>> groups;
    groups.reserve(sorted.size());
    for (auto& [seed, surprises] : sorted) groups.push_back(std::move(surprises));

    const auto is_implied = [&](const SurpriseReport& each) {
        return each.what == Surprise::promise_broken && outline_of(story).implies(each.name);
    };
    const auto is_own = [&](const SurpriseReport& each) {
        return each.what == Surprise::promise_broken && !is_implied(each);
    };
    if (std::ranges::none_of(result.surprises, is_implied)) return groups;
    for (auto& group : groups) std::ranges::stable_partition(group, is_own);
    std::ranges::stable_partition(groups, [&](const auto& group) { return is_own(group.front()); });
    return groups;
}

RecordedTrial Investigator::record(const scenarios::Scenario& story, std::uint64_t seed) {
    scenarios::Plan plan = plan_of(runner_, story, seed);
    TrialResult result = runner_.run(story, plan, seed, Level::everything);
    return {std::move(plan), std::move(result)};
}

Diagnosis Investigator::diagnose(const scenarios::Scenario& story,
                                 std::vector<SurpriseReport> surprises, bool explains) {
    Diagnosis found{.surprises = std::move(surprises)};
    const SurpriseReport& first = found.surprises.front();
    if (!first.seed) return found;
    const std::uint64_t seed = *first.seed;
    const RecordedTrial& trial = found.trial.emplace(record(story, seed));
    if (!explains || first.what != Surprise::promise_broken || left_.length().count() <= 0)
        return found;

    Patience patience = brief;
    patience.events = std::min(brief.events, left_.events);
    // Shrinking gets a third of the time, so that some is left to find the causes.
    if (left_.time) patience.time = *left_.time / 3;
    spend(story, [&](TrialRunner& runner) {
        found.explained = explain_briefly(runner, make_case(story, trial.plan, seed, trial.result),
                                          first.name, patience, hints_);
        if (found.explained)
            found.faults = fault_needs(runner, found.explained->original,
                                       {first.name, verdict_of(trial.result, first.name)});
    });
    return found;
}

void Investigator::spend(const scenarios::Scenario& story,
                         const std::function<void(TrialRunner&)>& work) {
    using Clock = std::chrono::steady_clock;
    const auto began = Clock::now();
    const std::uint64_t first_event = runner_.events();
    const Patience whole = left_;
    const auto count_down = [&] {
        const auto taken = std::chrono::ceil<std::chrono::milliseconds>(Clock::now() - began);
        if (whole.time)
            left_.time = std::max(*whole.time - taken, std::chrono::milliseconds::zero());
        else
            left_.events = whole.events - std::min(whole.events, runner_.events() - first_event);
        ran_out_ = left_.length().count() <= 0;
    };
    runner_.attend([&](const Whereabouts&) {
        count_down();
        if (ran_out_ && whole.time) throw Interrupted();
        watch_(story, left_);
    });
    try {
        work(runner_);
    } catch (const Interrupted&) {  // NOLINT(bugprone-empty-catch)
        // The caller keeps what was found by then.
    }
    runner_.attend({});
    count_down();
}

}  // namespace redeliver::explore
