#include "explore/search/campaign.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <stdexcept>
#include <utility>

#include "explore/search/seed_counts.h"
#include "explore/trial/knobs.h"
#include "model/subjects.h"
#include "properties/checking/property.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/units.h"

namespace redeliver::explore {

namespace {

/// The seed of the baseline trial that lists the injection points.
constexpr std::uint64_t survey_seed = 0;

/// A story with random faults must show this many distinct behaviours in 1,000 seeds or more. With
/// fewer seeds, the minimum is proportionally lower.
constexpr std::uint64_t least_behaviours = 50;

bool holds_and_reaches(const TrialResult& result, std::size_t promise, const std::string& window) {
    if (result.verdicts[promise].verdict.holds != properties::Holds::holds) return false;
    const auto reached = std::ranges::find(result.reached, window, &ReachedPath::name);
    return window.empty() || (reached != result.reached.end() && reached->count > 0);
}

/// Checks that the story named in `repaired_by` really fixes the violation. Under the plan of at
/// least one violating seed, the repaired system must keep the promise and still reach the first
/// rare path of `reaches`.
void check_repair(StoryResult& story, const Scenario& scenario, const SeedCounts& share) {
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
        apply_setting(repaired, *setting);  // All other settings keep their values.
    } else {
        repaired.system = twin->system;
        repaired.kind = twin->kind;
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
    if (surprise == Surprise::promise_vacuous) {
        if (const std::string_view challenge = challenge_of(scenario, promise.name);
            !challenge.empty() && promise.held + promise.vacuous > 0)
            report.detail = challenge;
    } else if (surprise == Surprise::promise_broken) {
        report.detail = fmt::format("in {} of {} seeds", promise.violated, story.seeds);
        report.seed = promise.first_violating_seed;
    } else if (surprise == Surprise::promise_unbroken) {
        report.detail = fmt::format("broke in {} of {} seeds, expected {}", promise.violated,
                                    story.seeds, needed == 1 ? "one at least" : "all");
    }
    story.surprises.push_back(std::move(report));
}

/// A suffix that lists the nodes under `faults.absent`: `; there is no pruner`.
std::string absent_text(const Scenario& scenario) {
    if (scenario.faults.absent.empty()) return {};
    return fmt::format("; there is no {}", fmt::join(scenario.faults.absent, ", no "));
}

/// Reports each pinned fault (one placed at a fixed step or time) that fired in no seed, but would
/// fire with a later `faults.until`. Other faults that never fire are fine: they may wait for a
/// step that only the repaired version of this story has.
void check_pinned(StoryResult& story, const Scenario& scenario, const SeedCounts& share) {
    if (std::ranges::count(share.pinned_struck, 0u) == 0) return;
    Scenario longer = scenario;
    longer.faults.until =
        faults_until(scenario) + quiet_of(scenario) + system_of(scenario).work_delay(scenario);
    TrialRunner runner;
    const Plan plan = plan_of(runner, longer, story.first_seed);
    const TrialResult result = runner.run(longer, plan, story.first_seed, Level::ledger);
    for (std::uint32_t fault = 0; fault < share.pinned_struck.size(); ++fault)
        if (share.pinned_struck[fault] == 0 && std::ranges::count(result.inert_faults, fault) == 0)
            story.surprises.push_back(
                {Surprise::no_fault_struck,
                 scenario.name,
                 fmt::format(
                     "fault {} comes too late: the faults are over at {}; set a later faults.{}",
                     fault + 1, json::duration_text(faults_until(scenario)),
                     scenario.faults.until ? "until" : "start_until"),
                 {}});
}

/// Whether at least one message was answered, and every answered one took longer than `time`.
bool all_took_longer(const properties::Outcomes& outcomes, Duration time) {
    const auto& answered = outcomes.waits.answered();
    return !answered.empty() && answered.front().waited > time;
}

/// Describes an operation on messages that first happens after random faults have ended, if any.
std::optional<std::string> why_faults_miss_an_operation(const Scenario& scenario) {
    const AddressBook book = TrialRunner().address_book(scenario, survey_seed);
    const Duration until = faults_until(scenario);
    std::set<sim::OperationKind> seen;
    for (const AddressEntry& entry : book.entries)
        if (model::is_run(entry.address.subject) && seen.insert(entry.address.operation).second &&
            entry.at > sim::at(until))
            return fmt::format(
                "random faults end at {}, before the first '{}': set a later faults.start_until",
                json::duration_text(until), book.operations[entry.address.operation]);
    return {};
}

void check(StoryResult& story, const Scenario& scenario, const SeedCounts& share) {
    for (const PromiseResult& promise : story.promises) check_promise(story, scenario, promise);
    if (const auto seed = share.wrong_total_seed) {
        // SeedCounts holds only numbers, so rerun the seed to get the text.
        TrialRunner runner;
        const Plan plan = plan_of(runner, scenario, *seed);
        const auto wrong =
            wrong_total(scenario, runner.run(scenario, plan, *seed, Level::ledger), *seed);
        sim::ensure(wrong.has_value(), "a seed gives the same totals every time");
        story.surprises.push_back(*wrong);
    }
    for (const std::string& path : scenario.expect.reaches) {
        const auto found = std::ranges::find(story.reached, path, &ReachedPath::name);
        sim::ensure(found != story.reached.end(), "a scenario reaches paths that exist");
        if (found->count == 0)
            story.surprises.push_back(
                {Surprise::path_unreached, path, fmt::format("in {} seeds", story.seeds), {}});
    }
    const std::size_t before_pinned = story.surprises.size();
    check_pinned(story, scenario, share);
    if (story.faults > 0 && story.faults_struck == 0 && story.surprises.size() == before_pinned)
        story.surprises.push_back({Surprise::no_fault_struck,
                                   scenario.name,
                                   fmt::format("{} planned in {} {}", story.faults, story.seeds,
                                               story.seeds == 1 ? "seed" : "seeds") +
                                       absent_text(scenario),
                                   {}});
    // why_faults_miss_the_work runs an extra trial, so call it only if the counts look suspicious.
    if (story.surprises.empty() &&
        (story.outcomes.unawaited > 0 || all_took_longer(story.outcomes, faults_until(scenario))))
        if (const auto why = why_faults_miss_the_work(scenario))
            story.surprises.push_back({Surprise::no_fault_struck, scenario.name, *why, {}});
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

void list_fired_faults(StoryResult& story, const Scenario& scenario, const SeedCounts& share) {
    for (std::size_t fault = 0; fault < share.pinned_struck.size(); ++fault)
        if (share.pinned_struck[fault] > 0)
            story.pinned_fired.push_back(scenario.faults.pinned[fault]);
    std::size_t index = 0;
    for (const auto& [kind, intensity] : scenario.faults.random)
        if (share.random_fired[index++] > 0) story.random_fired.push_back(kind);
}

}  // namespace

AddressBook survey(TrialRunner& runner, const Scenario& scenario) {
    if (!needs_address_book(scenario)) return {};
    return runner.address_book(scenario, survey_seed);
}

std::optional<std::string> why_faults_miss_the_work(const Scenario& scenario) {
    // The chat system (`kind` is null) starts its work at once, so its faults cannot miss it.
    if (scenario.kind == nullptr || scenario.faults.until || scenario.faults.start_until ||
        scenario.faults.random.empty() || !scenario.expect.breaks.empty())
        return {};
    const Plan plan{.messages = draw_messages(scenario, survey_seed), .faults = {}};
    const TrialResult result = TrialRunner().run(scenario, plan, survey_seed, Level::ledger);
    // Without a promise that awaits an effect, no message has a time at which it is done.
    if (result.outcomes.unawaited > 0) return why_faults_miss_an_operation(scenario);
    if (!all_took_longer(result.outcomes, faults_until(scenario))) return {};
    return fmt::format(
        "random faults end at {}, but every message takes at least {}: set faults.until, or call "
        "delays_work_by",
        json::duration_text(faults_until(scenario)),
        json::duration_text(result.outcomes.waits.answered().front().waited));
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

bool takes_many_trials(const SurpriseReport& surprise) {
    return surprise.what == Surprise::promise_vacuous ||
           surprise.what == Surprise::path_unreached || surprise.what == Surprise::not_repaired;
}

bool StoryResult::is_wrong() const { return std::ranges::any_of(surprises, explore::is_wrong); }

StoryResult run_story(const Scenario& scenario, const CampaignOptions& options) {
    sim::ensure(options.seeds > 0 && options.jobs > 0, "a campaign has seeds and a thread");
    const auto start = std::chrono::steady_clock::now();
    const SeedCounts share = run_seeds(scenario, options);
    StoryResult story{.name = scenario.name,
                      .first_seed = options.first_seed,
                      .seeds = share.seeds,
                      .fingerprint = share.fingerprint,
                      .promises = share.promises,
                      .reached = share.reached,
                      .outcomes = share.outcomes,
                      .faults = share.faults,
                      .faults_struck = share.faults_struck,
                      .faults_cut_short = share.faults_cut_short,
                      .surprises = {}};
    story.coverage = share.coverage;
    list_fired_faults(story, scenario, share);
    story.distinct_behaviours = share.behaviours.count();
    story.behaviours_are_estimated = share.behaviours.weight() > 1;
    check(story, scenario, share);
    if (!scenario.expect.checks.empty() && story.seeds > 0) {
        const std::uint64_t seed = share.wrong_total_seed.value_or(options.first_seed);
        TrialRunner runner;
        const Plan plan = plan_of(runner, scenario, seed);
        story.checks = check_lines(scenario, runner.run(scenario, plan, seed, Level::ledger));
    }
    if (story.seeds == options.seeds) {
        check_repair(story, scenario, share);
    } else {  // Interrupted: keep only the unexpected results that name a seed.
        std::erase_if(story.surprises, [](const SurpriseReport& each) { return !each.seed; });
    }
    story.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
    return story;
}

Plan plan_of(TrialRunner& runner, const Scenario& scenario, std::uint64_t seed) {
    return expand(scenario, survey(runner, scenario), seed);
}

}  // namespace redeliver::explore
