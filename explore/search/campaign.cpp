#include "explore/search/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <mutex>
#include <stdexcept>
#include <utility>

#include "explore/trial/knobs.h"
#include "explore/trial/thread_pool.h"
#include "explore/trial/trial_series.h"
#include "properties/checking/property.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/units.h"
#include "sim/choices.h"

namespace redeliver::scenarios {

namespace {

/// The seed of the fault-free trial that says where faults can be placed.
constexpr std::uint64_t survey_seed = 0;

/// Distinct behaviours that a randomised story must show in 1,000 seeds, and in fewer its share.
constexpr std::uint64_t least_behaviours = 50;

constexpr std::uint64_t seeds_per_share = 64;

/// Violating seeds after which a repair that was never seen to help counts as none.
constexpr std::size_t repair_attempts = 20;

/// What some of the seeds of a story came to; sums of these are the same in any order.
struct Share {
    std::uint64_t seeds = 0;
    std::uint64_t fingerprint = 0;
    std::vector<std::uint64_t> behaviours;
    std::vector<PromiseResult> promises;
    std::vector<ReachedPath> reached;
    properties::Outcomes outcomes;
    std::uint64_t faults = 0;
    std::uint64_t faults_struck = 0;
    std::vector<std::uint64_t> pinned_struck;  ///< In how many seeds each did that the story pins.
    std::optional<SurpriseReport> wrong_total;
    std::optional<std::uint64_t> inconclusive_seed;
    /// Of each promise, the first violating seeds.
    std::vector<std::vector<std::uint64_t>> violating;
};

Share empty_share(const Scenario& scenario) {
    Share share;
    for (const properties::PromiseInfo& promise : system_of(scenario).promises())
        share.promises.push_back({.name = promise.name,
                                  .expected = expected_of(scenario, promise.name),
                                  .is_cost = is_a_cost(scenario, promise.name)});
    for (const properties::RarePathInfo& path : system_of(scenario).rare_paths())
        share.reached.push_back({.name = path.name});
    share.violating.resize(share.promises.size());
    share.pinned_struck.resize(scenario.faults.pinned.size());
    return share;
}

void keep_least(std::optional<std::uint64_t>& least, std::optional<std::uint64_t> candidate) {
    if (candidate && (!least || *candidate < *least)) least = candidate;
}

void count(PromiseResult& promise, const properties::Verdict& verdict, std::uint64_t seed) {
    promise.excused += verdict.excused;
    switch (verdict.holds) {
    case properties::Holds::holds: ++promise.held; break;
    case properties::Holds::vacuous: ++promise.vacuous; break;
    case properties::Holds::inconclusive: ++promise.inconclusive; break;
    case properties::Holds::violated:
        ++promise.violated;
        keep_least(promise.first_violating_seed, seed);
        break;
    }
}

void check_totals(Share& share, const Scenario& scenario, const TrialResult& result,
                  std::uint64_t seed) {
    if (share.wrong_total || (scenario.expect.totals.empty() && result.checks.empty())) return;
    for (const Objection& each : objections(scenario, result))
        if (each.what == Objection::What::total_differs) {
            share.wrong_total =
                SurpriseReport{Surprise::total_differs, each.name, each.found, seed};
            return;
        }
}

void count(Share& share, const Scenario& scenario, const Plan& plan, const TrialResult& result,
           std::uint64_t seed) {
    ++share.seeds;
    share.outcomes.add(result.outcomes);
    share.faults += plan.faults.size();
    share.faults_struck += plan.faults.size() - result.inert_faults.size();
    for (std::uint32_t fault = 0; fault < share.pinned_struck.size(); ++fault)
        if (std::ranges::count(result.inert_faults, fault) == 0) ++share.pinned_struck[fault];
    share.fingerprint += sim::mix(seed, result.fingerprint);
    share.behaviours.push_back(result.behaviour);
    for (std::size_t index = 0; index < share.promises.size(); ++index) {
        const properties::Verdict& verdict = result.verdicts[index].verdict;
        count(share.promises[index], verdict, seed);
        auto& violating = share.violating[index];
        if (verdict.holds == properties::Holds::violated && violating.size() < repair_attempts)
            violating.push_back(seed);
    }
    for (std::size_t index = 0; index < share.reached.size(); ++index)
        if (result.reached[index].count > 0) ++share.reached[index].count;
    check_totals(share, scenario, result, seed);
    if (is_cut_short(result)) keep_least(share.inconclusive_seed, seed);
}

void add(Share& sum, Share&& share) {
    sum.seeds += share.seeds;
    sum.fingerprint += share.fingerprint;
    sum.behaviours.insert(sum.behaviours.end(), share.behaviours.begin(), share.behaviours.end());
    for (std::size_t index = 0; index < sum.promises.size(); ++index) {
        PromiseResult& into = sum.promises[index];
        const PromiseResult& from = share.promises[index];
        into.held += from.held;
        into.violated += from.violated;
        into.vacuous += from.vacuous;
        into.inconclusive += from.inconclusive;
        into.excused += from.excused;
        keep_least(into.first_violating_seed, from.first_violating_seed);
        auto& seeds = sum.violating[index];
        seeds.insert(seeds.end(), share.violating[index].begin(), share.violating[index].end());
        std::ranges::sort(seeds);
        if (seeds.size() > repair_attempts) seeds.resize(repair_attempts);
    }
    for (std::size_t index = 0; index < sum.reached.size(); ++index)
        sum.reached[index].count += share.reached[index].count;
    sum.outcomes.add(share.outcomes);
    sum.faults += share.faults;
    sum.faults_struck += share.faults_struck;
    for (std::size_t fault = 0; fault < sum.pinned_struck.size(); ++fault)
        sum.pinned_struck[fault] += share.pinned_struck[fault];
    if (share.wrong_total && (!sum.wrong_total || share.wrong_total->seed < sum.wrong_total->seed))
        sum.wrong_total = share.wrong_total;
    keep_least(sum.inconclusive_seed, share.inconclusive_seed);
}

/// Runs the seeds in shares. An interruption leaves the sum of those that are done.
Share run_seeds(const Scenario& story, const CampaignOptions& options) {
    struct Runner {
        TrialSeries trials;
        Planner planner;
        Runner(const Scenario& scenario, const AddressBook& book, const Attendant& attend)
            : trials(scenario, attend), planner(scenario, book) {}
    };
    Scenario scenario = story;
    // Otherwise it is looked for among all messages, for each place of each fault.
    scenario.faults.until = faults_until(story);
    const std::uint32_t jobs = system_of(scenario).runs_in_threads() ? options.jobs : 1;
    AddressBook book;
    std::vector<std::optional<Runner>> runners(jobs);
    std::mutex mutex;
    Share sum = empty_share(scenario);

    const auto run_share = [&](std::size_t thread, std::uint64_t number) {
        if (!runners[thread]) runners[thread].emplace(scenario, book, options.attend);
        Runner& runner = *runners[thread];
        const std::uint64_t first = number * seeds_per_share;
        const std::uint64_t seeds = std::min(seeds_per_share, options.seeds - first);
        Share share = empty_share(scenario);
        bool is_interrupted = false;
        try {
            for (std::uint64_t seed = options.first_seed + first; share.seeds < seeds; ++seed) {
                const Plan plan = runner.planner.draw(seed).plan;
                count(share, scenario, plan, runner.trials.run(plan, seed, Level::ledger), seed);
            }
        } catch (const Interrupted&) {
            is_interrupted = true;
        }
        const std::lock_guard lock(mutex);
        add(sum, std::move(share));
        if (is_interrupted) throw Interrupted();
        if (thread == 0 && options.progress) options.progress(sum.seeds);
    };
    try {
        TrialRunner surveyor;
        surveyor.attend(options.attend);
        book = survey(surveyor, story);
        ThreadPool(jobs).run((options.seeds - 1) / seeds_per_share + 1, run_share);
    } catch (const Interrupted&) {}
    return sum;
}

bool holds_and_reaches(const TrialResult& result, std::size_t promise, const std::string& window) {
    if (result.verdicts[promise].verdict.holds != properties::Holds::holds) return false;
    const auto reached = std::ranges::find(result.reached, window, &ReachedPath::name);
    return window.empty() || (reached != result.reached.end() && reached->count > 0);
}

/// A mistake is one only if, under the very same plan, its repaired twin keeps the promise while
/// the same dangerous window (the first of `reaches`) is reached.
void check_repair(StoryResult& story, const Scenario& scenario, const Share& share) {
    if (!scenario.repaired_by) return;
    const auto twin = find_repair(*scenario.repaired_by);
    if (!twin) {
        story.surprises.push_back({Surprise::not_repaired,
                                   scenario.repaired_by->scenario,
                                   "there is no such story here; a file has to be named as well",
                                   {}});
        return;
    }
    Scenario repaired = scenario;
    if (const auto setting = repairing_setting(scenario)) {
        apply_setting(repaired, *setting);  // And all else as it was set.
    } else {
        repaired.system = twin->system;
        repaired.settings = twin->settings;
    }
    const std::string window =
        scenario.expect.reaches.empty() ? std::string{} : scenario.expect.reaches.front();
    TrialRunner runner;
    for (std::size_t index = 0; index < share.promises.size(); ++index) {
        const PromiseResult& promise = share.promises[index];
        if (promise.expected != Expected::breaks || promise.violated == 0) continue;
        const bool helps = std::ranges::any_of(share.violating[index], [&](std::uint64_t seed) {
            const Plan plan = plan_of(runner, scenario, seed);
            return holds_and_reaches(runner.run(repaired, plan, seed, Level::ledger), index,
                                     window);
        });
        if (helps) continue;
        story.surprises.push_back(
            {Surprise::not_repaired, std::string{promise.name},
             fmt::format("{} does not keep it under the same plans", twin->name),
             promise.first_violating_seed});
    }
}

void check_promise(StoryResult& story, const Scenario& scenario, const PromiseResult& promise) {
    const std::uint64_t needed = strikes_always(scenario) ? story.seeds : 1;
    const std::optional<Surprise> surprise = surprise_of(promise, scenario, needed);
    if (!surprise) return;
    SurpriseReport report{*surprise, std::string(promise.name), "no seed put it to the test"};
    if (surprise == Surprise::promise_broken) {
        report.detail = fmt::format("in {} of {} seeds", promise.violated, story.seeds);
        report.seed = promise.first_violating_seed;
    } else if (surprise == Surprise::promise_unbroken) {
        report.detail = fmt::format("broke in {} of {} seeds, expected {}", promise.violated,
                                    story.seeds, needed == 1 ? "one at least" : "all");
    }
    story.surprises.push_back(std::move(report));
}

/// `; there is no pruner`
std::string absent_text(const Scenario& scenario) {
    if (scenario.faults.absent.empty()) return {};
    return fmt::format("; there is no {}", fmt::join(scenario.faults.absent, ", no "));
}

/// Faults that the story pins, struck in no seed, and would have had they gone on for longer.
/// Others may be there for the twin of the story, which does what this one does not.
void check_pinned(StoryResult& story, const Scenario& scenario, const Share& share) {
    if (std::ranges::count(share.pinned_struck, 0u) == 0) return;
    Scenario longer = scenario;
    longer.faults.until = faults_until(scenario) + quiet_of(scenario);
    TrialRunner runner;
    const Plan plan = plan_of(runner, longer, story.first_seed);
    const TrialResult result = runner.run(longer, plan, story.first_seed, Level::ledger);
    for (std::uint32_t fault = 0; fault < share.pinned_struck.size(); ++fault)
        if (share.pinned_struck[fault] == 0 && std::ranges::count(result.inert_faults, fault) == 0)
            story.surprises.push_back(
                {Surprise::no_fault_struck,
                 scenario.name,
                 fmt::format("fault {} comes too late: the faults are over at {}", fault + 1,
                             json::duration_text(faults_until(scenario))),
                 {}});
}

void check(StoryResult& story, const Scenario& scenario, const Share& share) {
    for (const PromiseResult& promise : story.promises) check_promise(story, scenario, promise);
    if (share.wrong_total) story.surprises.push_back(*share.wrong_total);
    for (const std::string& path : scenario.expect.reaches) {
        const auto found = std::ranges::find(story.reached, path, &ReachedPath::name);
        sim::ensure(found != story.reached.end(), "a scenario reaches paths that exist");
        if (found->count == 0)
            story.surprises.push_back(
                {Surprise::path_unreached, path, fmt::format("in {} seeds", story.seeds), {}});
    }
    if (story.faults > 0 && story.faults_struck == 0)
        story.surprises.push_back({Surprise::no_fault_struck,
                                   scenario.name,
                                   fmt::format("{} planned in {} {}", story.faults, story.seeds,
                                               story.seeds == 1 ? "seed" : "seeds") +
                                       absent_text(scenario),
                                   {}});
    else
        check_pinned(story, scenario, share);
    if (share.inconclusive_seed)
        story.surprises.push_back({Surprise::trial_inconclusive, scenario.name,
                                   "a trial ended in a step or time cap", share.inconclusive_seed});
    const std::uint64_t least = std::min(least_behaviours, story.seeds / 20);
    if (!scenario.faults.random.empty() && story.distinct_behaviours < least)
        story.surprises.push_back(
            {Surprise::too_few_behaviours,
             scenario.name,
             fmt::format("{} distinct behaviours in {} seeds, at least {} are needed",
                         story.distinct_behaviours, story.seeds, least),
             {}});
}

}  // namespace

AddressBook survey(TrialRunner& runner, const Scenario& scenario) {
    if (!needs_address_book(scenario)) return {};
    return runner.address_book(scenario, survey_seed);
}

bool is_wrong(const SurpriseReport& surprise) {
    switch (surprise.what) {
    case Surprise::promise_broken:
    case Surprise::promise_unbroken:
    case Surprise::not_repaired:
    case Surprise::total_differs: return true;
    case Surprise::promise_vacuous:
    case Surprise::path_unreached:
    case Surprise::no_fault_struck:
    case Surprise::trial_inconclusive:
    case Surprise::too_few_behaviours:
    case Surprise::overloaded: return false;
    }
    return true;
}

bool StoryResult::is_wrong() const { return std::ranges::any_of(surprises, scenarios::is_wrong); }

StoryResult run_story(const Scenario& scenario, const CampaignOptions& options) {
    sim::ensure(options.seeds > 0 && options.jobs > 0, "a campaign has seeds and a thread");
    const auto start = std::chrono::steady_clock::now();
    Share share = run_seeds(scenario, options);
    StoryResult story{.name = scenario.name,
                      .first_seed = options.first_seed,
                      .seeds = share.seeds,
                      .fingerprint = share.fingerprint,
                      .promises = share.promises,
                      .reached = share.reached,
                      .outcomes = share.outcomes,
                      .faults = share.faults,
                      .faults_struck = share.faults_struck,
                      .surprises = {}};
    std::ranges::sort(share.behaviours);
    const auto repeated = std::ranges::unique(share.behaviours);
    story.distinct_behaviours = share.behaviours.size() - repeated.size();
    check(story, scenario, share);
    if (!scenario.expect.checks.empty() && story.seeds > 0) {
        const std::uint64_t seed =
            share.wrong_total ? share.wrong_total->seed.value() : options.first_seed;
        TrialRunner runner;
        const Plan plan = plan_of(runner, scenario, seed);
        story.checks = check_lines(scenario, runner.run(scenario, plan, seed, Level::ledger));
    }
    if (story.seeds == options.seeds) {
        check_repair(story, scenario, share);
    } else {  // What no single seed shows, those that were not tried might have mended.
        std::erase_if(story.surprises, [](const SurpriseReport& each) { return !each.seed; });
    }
    story.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
    return story;
}

Plan plan_of(TrialRunner& runner, const Scenario& scenario, std::uint64_t seed) {
    return expand(scenario, survey(runner, scenario), seed);
}

}  // namespace redeliver::scenarios
