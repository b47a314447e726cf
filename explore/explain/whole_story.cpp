#include "explore/explain/whole_story.h"

#include <fmt/format.h>

#include <algorithm>

#include "explore/search/campaign.h"
#include "explore/shrink/breakage.h"
#include "explore/trial/judgement.h"
#include "explore/trial/knobs.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"
#include "sim/choices.h"
#include "sim/fault_table.h"
#include "sim/words.h"

namespace redeliver::explore {

namespace {

using properties::Holds;

/// A changed number or duration must also pass this many times as many further seeds, usually with
/// shifted times. The value may be slightly too small, or pass by luck because a fault at a fixed
/// time just misses its target.
constexpr std::uint64_t confirming_factor = 2;

/// The budget should cover this many runs of all seeds: enough for the unchanged story, two numeric
/// changes and one other change.
constexpr std::uint64_t rounds_in_budget = 8;

/// The unchanged story is run until at least this many seeds have broken the promise, or its seeds
/// run out. With fewer, passing the same seeds would say little about a change.
constexpr std::uint64_t fewest_violations = 3;

/// Limits for move_instants. All messages and timed faults are delayed by up to `latest`, which
/// shifts them against periodic timers. Each fault also moves by up to `fault_sooner_or_later`.
constexpr Duration latest = std::chrono::seconds{60};
constexpr Duration fault_sooner_or_later = std::chrono::seconds{2};

/// Far from the low seeds that users and searches start with.
constexpr std::uint64_t first_seed = 1'000'000'007;

/// A change of one setting is rejected if it multiplies the longest wait by more than this. The
/// story's own repair (`repaired_by`) is exempt.
constexpr std::int64_t max_wait_factor = 3;

void move_instants(Plan& plan, std::uint64_t seed) {
    const auto drawn = [&](std::uint64_t what, Duration most) {
        return Duration{static_cast<std::int64_t>(sim::mix(seed, what) %
                                                  static_cast<std::uint64_t>(most.count()))};
    };
    const Duration all = drawn(1, latest);
    for (Message& message : plan.messages) message.at += all;
    for (std::size_t fault = 0; fault < plan.faults.size(); ++fault)
        if (auto* const when = std::get_if<sim::AtInstant>(&plan.faults[fault].when))
            when->at = std::max(sim::Instant{}, when->at + all - fault_sooner_or_later +
                                                    drawn(2 + fault, 2 * fault_sooner_or_later));
}

void add_broken(const TrialResult& result, std::vector<std::string>& broken) {
    for (const PromiseVerdict& each : result.verdicts)
        if (each.verdict.holds == Holds::violated && std::ranges::count(broken, each.name) == 0)
            broken.emplace_back(each.name);
}

bool breaks_a_promise(const Scenario& story, const TrialResult& result) {
    return std::ranges::any_of(result.verdicts, [&](const PromiseVerdict& each) {
        return each.verdict.holds == Holds::violated && !is_a_cost(story, each.name);
    });
}

std::string more_text(std::string_view what, std::uint64_t before, std::uint64_t after,
                      std::uint64_t seeds) {
    return fmt::format("more messages are {} in {}: {} instead of {}", what,
                       sim::counted(seeds, "seed"), sim::grouped(after), sim::grouped(before));
}

std::string slower_text(const Price& price) {
    const auto after = price.after.waits.percentile(100);
    if (!after) return "some message then never gets its answer";
    return fmt::format("the longest wait grows from {} to {}",
                       sim::length(price.before.waits.percentile(100).value()),
                       sim::length(*after));
}

bool is_much_slower(const Price& price) {
    const auto before = price.before.waits.percentile(100);
    const auto after = price.after.waits.percentile(100);
    return before && (!after || *after > *before * max_wait_factor);
}

}  // namespace

WholeStory::WholeStory(TrialRunner& runner, const Scenario& story, std::string promise,
                       TrialBudget& budget, const Patience& patience)
    : runner_(runner),
      story_(story),
      promise_(std::move(promise)),
      budget_(budget),
      baseline_events_(
          static_cast<std::uint64_t>(patience.length().count() * Patience::events_in_a_second) /
          rounds_in_budget) {}

std::optional<Price> WholeStory::price_of(const std::string& setting, Change change) {
    counterexample_.reset();
    rejection_.reset();
    if (!before_) before_ = run(story_, Until::baseline_is_known, {first_seed, Price::most_seeds});
    if (!before_) return {};
    const std::uint64_t seeds = before_->seeds;
    Scenario changed = story_;
    try {
        apply_setting(changed, setting);
        // Many pairs of settings may be tried, so limit their trials more tightly to save the
        // budget.
        const std::uint64_t growth = change == Change::two_values ? 2 : 20;
        const CappedTrials capped(runner_, 100'000 + growth * before_->events);
        const auto after = run(changed, Until::one_is_worse, {first_seed, seeds});
        const bool was_tested =
            before_->has_held || std::ranges::count(before_->broken, promise_) > 0;
        if (!after) return {};
        if (was_tested && !after->has_held) return reject("no seed then tests " + promise_);
        Price price{before_->outcomes,   after->outcomes,          seeds,
                    before_->violations, after->has_endless_retry, after->has_held};
        if (price.after.lost > price.before.lost)
            return reject(more_text("lost", price.before.lost, price.after.lost, seeds));
        if (after->forbidden_duplicates > price.before.answered_twice)
            return reject(more_text("answered twice", price.before.answered_twice,
                                    price.after.answered_twice, seeds));
        if (change != Change::value) {
            // Also check the story's own seeds, which the suggested command will run.
            const Seeds own{1, std::min<std::uint64_t>(story_.seeds, seeds)};
            return run(changed, Until::one_is_worse, own) ? std::optional(price) : std::nullopt;
        }
        // The story's author has accepted that the repair in `repaired_by` may take longer, or
        // depend on when the messages arrive.
        const bool is_named = setting == repairing_setting(story_);
        if (is_much_slower(price) && !is_named) return reject(slower_text(price));
        const char first = setting[setting.find('=') + 1];
        const bool is_amount = first >= '0' && first <= '9';
        // Faults stop at some time. A duration that only waits until then fixes nothing.
        if (is_amount && after->struck * 100 < before_->struck * 95)
            return reject("it only avoids the faults of the story, of which fewer then fire");
        const Instants instants = is_named ? Instants::as_written : Instants::moved;
        if (is_amount && !run(changed, Until::one_is_worse,
                              {first_seed + seeds, confirming_factor * seeds, instants}))
            return {};
        return price;
    } catch (const BadInput&) {
        return {};
    } catch (const sim::PlanError&) {
        return {};
    }
}

std::optional<WholeStory::Tally> WholeStory::run(const Scenario& story, Until until,
                                                 const Seeds& seeds) {
    Tally tally;
    std::uint64_t events = 0;
    const AddressBook book = survey(runner_, story);
    Scenario later = story;
    if (seeds.instants == Instants::moved)
        extend_fault_window(later, latest + 2 * fault_sooner_or_later);
    for (std::uint64_t seed = seeds.first; seed < seeds.first + seeds.count; ++seed) {
        if (!budget_.take()) return {};
        Plan plan = expand(story, book, seed);
        if (seeds.instants == Instants::moved) move_instants(plan, seed);
        const TrialResult result = runner_.run(later, plan, seed, Level::ledger);
        budget_.spend(result.events);
        const PromiseVerdict* worse =
            until == Until::one_is_worse ? worse_verdict(result) : nullptr;
        if (worse != nullptr && worse->name != promise_) {
            // `before_` can miss a promise that the unchanged story breaks in a few seeds.
            if (!budget_.take()) return {};
            const TrialResult same_seed =
                runner_.run(story_, plan_of(runner_, story_, seed), seed, Level::ledger);
            budget_.spend(same_seed.events);
            add_broken(same_seed, before_->broken);
            worse = worse_verdict(result);
        }
        if (worse != nullptr) {
            counterexample_ = {make_case(later, plan, seed, result), std::string(worse->name),
                               worse->verdict.breach};
            const std::string_view what = worse->verdict.holds != Holds::violated
                                              ? "cannot be checked, because the trial never ends,"
                                          : worse->name == promise_ ? "still breaks"
                                                                    : "then breaks";
            return reject(
                fmt::format("{} {} in seed {}{}", worse->name, what, seed,
                            seeds.instants == Instants::moved ? ", if its times are shifted" : ""));
        }
        tally.outcomes.add(result.outcomes);
        if (breaks_a_promise(story_, result))
            tally.forbidden_duplicates += result.outcomes.answered_twice;
        tally.struck += plan.faults.size() - result.inert_faults.size();
        tally.has_held |= verdict_of(result, promise_).holds == Holds::holds;
        tally.has_endless_retry |= result.has_endless_healthy_retry;
        tally.events = std::max(tally.events, result.events);
        add_broken(result, tally.broken);
        ++tally.seeds;
        events += result.events;
        if (verdict_of(result, promise_).holds == Holds::violated) ++tally.violations;
        if (until == Until::baseline_is_known && events >= baseline_events_ &&
            tally.violations >= fewest_violations)
            break;
    }
    return tally;
}

std::nullopt_t WholeStory::reject(std::string reason) {
    rejection_ = Rejection{Rejection::Stage::whole_story, std::move(reason)};
    return std::nullopt;
}

const PromiseVerdict* WholeStory::worse_verdict(const TrialResult& result) const {
    const auto found = std::ranges::find_if(result.verdicts, [&](const PromiseVerdict& each) {
        const Holds holds = each.verdict.holds;
        if (each.name == promise_) return holds == Holds::violated || holds == Holds::inconclusive;
        return holds == Holds::violated && !is_a_cost(story_, each.name) &&
               std::ranges::count(before_->broken, each.name) == 0;
    });
    return found == result.verdicts.end() ? nullptr : &*found;
}

}  // namespace redeliver::explore
