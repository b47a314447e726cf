#include "explore/explain/failure_search.h"

#include "explore/search/campaign.h"
#include "explore/search/enumeration.h"
#include "explore/shrink/breakage.h"
#include "explore/trial/judgement.h"

namespace redeliver::explore {

namespace {

/// Whether what was asked for broke.
bool is_broken(const Scenario& scenario, const TrialResult& result,
               const std::optional<std::string>& promise) {
    if (!promise) return first_broken(scenario, result).has_value();
    return verdict_of(result, *promise).holds == properties::Holds::violated;
}

/// Returns the violated promise that the user asked for. If the user named none, returns the first
/// violated promise that the story expects to hold or to break. Null if there is no such promise.
const ExploredPromise* promise_to_explain(const Scenario& story, const Exploration& result,
                                          const std::optional<std::string>& asked_for) {
    for (const ExploredPromise* const promise : broken_promises(story, result))
        if (asked_for ? promise->name == *asked_for : promise->expected != Expected::nothing)
            return promise;
    return nullptr;
}

}  // namespace

std::optional<Case> failing_seed(TrialRunner& runner, const Scenario& scenario,
                                 std::optional<std::uint64_t> only_seed,
                                 const std::optional<std::string>& asked_for) {
    const std::uint64_t first = only_seed.value_or(1);
    const std::uint64_t seeds = only_seed ? 1 : scenario.seeds;
    std::optional<Case> only_implied;
    std::optional<Case> only_a_cost;
    for (std::uint64_t tried = 0; tried < seeds; ++tried) {
        const std::uint64_t seed = first + tried;
        const Plan plan = plan_of(runner, scenario, seed);
        const TrialResult result = runner.run(scenario, plan, seed, Level::ledger);
        if (!is_broken(scenario, result, asked_for)) continue;
        const auto found = [&] { return make_case(scenario, plan, seed, result); };
        if (asked_for) return found();
        const std::string promise = first_broken(scenario, result).value();
        if (is_a_cost(scenario, promise)) {
            if (!only_a_cost) only_a_cost = found();
        } else if (outline_of(scenario).implies(promise)) {
            if (!only_implied) only_implied = found();
        } else if (!only_implied || expected_of(scenario, promise) == Expected::holds) {
            return found();
        }
    }
    return only_implied ? only_implied : only_a_cost;
}

SingleFaultSearch failing_single_fault(const Scenario& story,
                                       const std::optional<std::string>& asked_for,
                                       const ExplorationOptions& options) {
    // If a promise was asked for, keep searching even if the baseline trial violates one, which may
    // be a different one.
    const auto strategy =
        enumerate(story, {.variants = {}, .stops_at_broken_baseline = !asked_for});
    SingleFaultSearch search{.exploration = explore(story, *strategy, options)};
    const ExploredPromise* const promise = promise_to_explain(story, search.exploration, asked_for);
    if (promise == nullptr) return search;
    const Finding& finding = promise->example.value();
    const TrialResult trial =
        TrialRunner().run(strategy->scenario(), finding.plan, finding.seed, Level::ledger);
    search.broken = make_case(strategy->scenario(), finding.plan, finding.seed, trial);
    search.promise = promise->name;
    return search;
}

Finding example_of(const ExploredPromise& promise, const SearchOptions& options,
                   const Strategy& strategy, TrialRunner& runner) {
    const Finding& example = promise.example.value();
    if (options.strategy != SearchOptions::Strategy::enumerate) return example;
    Finding plain = example;
    plain.plan.faults.clear();
    const TrialResult result =
        runner.run(strategy.scenario(), plain.plan, plain.seed, Level::verdicts);
    return verdict_of(result, promise.name).holds == properties::Holds::violated ? plain : example;
}

}  // namespace redeliver::explore
