#include "explore/sweep/measurement.h"

#include <algorithm>
#include <array>
#include <mutex>

#include "explore/search/campaign.h"
#include "explore/trial/judgement.h"
#include "scenarios/story/system_kind.h"
#include "sim/choices.h"
#include "sim/ensure.h"

namespace redeliver::explore {

namespace {

using Unit = MeasureInfo::Unit;

constexpr std::array all_measures = {
    MeasureInfo{Measure::lost, "lost", "lost", Unit::messages},
    MeasureInfo{Measure::answered_twice, "answered_twice", "twice", Unit::messages},
    MeasureInfo{Measure::worked_twice, "worked_twice", "redone", Unit::messages},
    MeasureInfo{Measure::wait_p50, "wait_p50", "p50", Unit::time},
    MeasureInfo{Measure::wait_p99, "wait_p99", "p99", Unit::time},
    MeasureInfo{Measure::recovery, "recovery", "recovery", Unit::time},
    MeasureInfo{Measure::backlog, "backlog", "backlog", Unit::entries},
    MeasureInfo{Measure::stream_length, "stream_length", "stream", Unit::entries},
    MeasureInfo{Measure::drain, "drain", "drain", Unit::time},
    MeasureInfo{Measure::dead_letters, "dead_letters", "dead", Unit::messages},
    MeasureInfo{Measure::repeated_deliveries, "repeated_deliveries", "redelivered", Unit::messages},
    MeasureInfo{Measure::rebalances, "rebalances", "rebalances", Unit::entries}};

/// Seeds run in chunks of this size. With random faults, each chunk costs one extra baseline trial
/// to find the injection points.
constexpr std::uint64_t seeds_per_turn = 16;

/// The event limit of one trial: several times what its messages need. It stops a system that never
/// catches up from stalling the sweep.
std::uint64_t most_events(const Scenario& story) {
    return 1'000'000 + 2'000 * message_count(story);
}

Reading known(std::uint64_t amount) { return {.amount = static_cast<std::int64_t>(amount)}; }

Reading wait_of(const Measurement& measurement, const properties::Waits& waits,
                std::uint32_t percent) {
    if (waits.messages() == 0) return {.is = Reading::Is::unseen};
    if (const auto waited = waits.percentile(percent)) return {.amount = waited->count()};
    return {.is = measurement.cut_short > 0 ? Reading::Is::cut : Reading::Is::never};
}

/// The number of lost messages. Unknown if some seem lost but a trial was cut short, as they may
/// only have been late.
Reading losses_in(const Measurement& measurement) {
    const std::uint64_t lost = measurement.outcomes.lost;
    if (measurement.outcomes.unawaited > 0) return {.is = Reading::Is::unseen};
    if (lost > 0 && measurement.cut_short > 0) return {.is = Reading::Is::cut};
    return known(lost);
}

/// The longest drain time of all trials. Unknown if a trial was cut short, because it might have
/// published more messages.
Reading drain_time_in(const Measurement& measurement) {
    if (measurement.cut_short > 0) return {.is = Reading::Is::cut};
    return wait_of(measurement, measurement.strain.drains, 100);
}

/// Adds up what several threads find; the sums are the same in any order.
class Ledger {
public:
    explicit Ledger(std::vector<Measurement>& each) : each_(each) {}

    void add(std::size_t story, std::uint64_t seed, const TrialResult& result,
             const properties::Strain& seen) {
        const std::lock_guard lock(mutex_);
        each_[story].add(seed, result, seen);
    }

private:
    std::mutex mutex_;
    std::vector<Measurement>& each_;
};

void run_seeds(TrialRunner& runner, Scenario story, const Seeds& seeds,
               const SweepThreads& workforce, Level level,
               const std::function<void(std::uint64_t seed, const TrialResult& result,
                                        const properties::Strain& seen)>& told) {
    const AddressBook book = survey(runner, story);
    // Compute the fault window once. Otherwise every injection point would scan all messages for
    // it.
    freeze_fault_window(story);
    const CappedTrials capped(runner, most_events(story));
    for (std::uint64_t seed = seeds.first; seed < seeds.first + seeds.count; ++seed) {
        const auto meter = system_of(story).make_meter();
        const Plan plan = expand(story, book, seed);
        const TrialResult result = runner.run_measured(*meter, story, plan, seed, level);
        told(seed, result, meter->conclude());
        if (workforce.progress) workforce.progress();
    }
}

}  // namespace

std::span<const MeasureInfo> measures() { return all_measures; }

const MeasureInfo& info_of(Measure measure) {
    return all_measures[static_cast<std::size_t>(measure)];
}

void Measurement::add(std::uint64_t seed, const TrialResult& result,
                      const properties::Strain& seen) {
    ++seeds;
    fingerprint += sim::mix(seed, result.fingerprint);
    if (is_cut_short(result)) ++cut_short;
    outcomes.add(result.outcomes);
    strain.add(seen);
    for (const Total& total : result.totals) totals[std::string(total.name)] += total.value;
    rebalances += result.rebalances;
    for (const PromiseVerdict& each : result.verdicts)
        if (each.verdict.holds == properties::Holds::violated) ++violations[std::string(each.name)];
}

std::optional<std::string> Measurement::first_broken(
    const std::vector<std::string>& promises) const {
    for (const std::string& promise : promises)
        if (violations.contains(promise)) return promise;
    return {};
}

std::optional<double> total_per_message(const Measurement& measurement, const std::string& total) {
    const auto found = measurement.totals.find(total);
    const std::uint64_t messages = measurement.outcomes.messages;
    if (found == measurement.totals.end() || messages == 0 || measurement.cut_short > 0) return {};
    return static_cast<double>(found->second) / static_cast<double>(messages);
}

Reading reading_of(const Measurement& measurement, Measure measure) {
    const properties::Outcomes& outcomes = measurement.outcomes;
    const properties::Strain& strain = measurement.strain;
    switch (measure) {
    case Measure::lost: return losses_in(measurement);
    case Measure::answered_twice: return known(outcomes.answered_twice);
    case Measure::worked_twice: return known(outcomes.worked_twice + strain.given_again);
    case Measure::wait_p50: return wait_of(measurement, outcomes.waits, 50);
    case Measure::wait_p99: return wait_of(measurement, outcomes.waits, 99);
    case Measure::recovery: return wait_of(measurement, strain.recoveries, 99);
    case Measure::backlog: return known(strain.backlog);
    case Measure::stream_length: return known(strain.stream_length);
    case Measure::drain: return drain_time_in(measurement);
    case Measure::dead_letters: return known(strain.dead_letters);
    case Measure::repeated_deliveries: return known(strain.repeated_deliveries);
    case Measure::rebalances: return known(measurement.rebalances);
    }
    sim::ensure(false, "every measure has a reading");
    return {};
}

Measured measure_all(std::size_t stories, const std::function<Scenario(std::size_t)>& story,
                     const Seeds& seeds, const SweepThreads& workforce, Level level) {
    const auto turns =
        static_cast<std::size_t>((seeds.count + seeds_per_turn - 1) / seeds_per_turn);
    Measured measured;
    measured.each.resize(stories);
    Ledger ledger(measured.each);
    const auto piece = [&](TrialRunner& runner, std::size_t number) {
        const std::uint64_t first = number / stories * seeds_per_turn;
        const std::size_t which = number % stories;
        const Seeds turn{.first = seeds.first + first,
                         .count = std::min(seeds_per_turn, seeds.count - first)};
        run_seeds(runner, story(which), turn, workforce, level,
                  [&](std::uint64_t seed, const TrialResult& result,
                      const properties::Strain& seen) { ledger.add(which, seed, result, seen); });
    };
    measured.is_complete = run_side_by_side(turns * stories, workforce, piece);
    return measured;
}

std::uint64_t message_count(const Scenario& story) {
    return std::max<std::uint64_t>(system_of(story).message_count(story), 1);
}

}  // namespace redeliver::explore
