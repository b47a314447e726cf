#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "explore/sweep/side_by_side.h"
#include "properties/delivery/outcomes.h"
#include "properties/delivery/strain.h"
#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// What some seeds of a story came to.
struct Measurement {
    std::uint64_t seeds = 0;
    /// Trials that a cap ended: nobody knows what would have become of what they still owed.
    std::uint64_t cut_short = 0;
    /// The sum modulo 2^64 of hash(seed, fingerprint).
    std::uint64_t fingerprint = 0;
    properties::Outcomes outcomes;
    properties::Strain strain;
    /// The totals of the system, summed over the seeds.
    std::map<std::string, std::uint64_t> totals;
    std::uint64_t rebalances = 0;
    /// In how many seeds each promise broke. It is filled only if promises were checked.
    std::map<std::string, std::uint64_t> violations;

    void add(std::uint64_t seed, const TrialResult& result, const properties::Strain& seen);
    /// The first of these promises that broke.
    std::optional<std::string> first_broken(const std::vector<std::string>& promises) const;
};

/// What can be read off a measurement.
enum class Measure : std::uint8_t {
    lost,
    answered_twice,
    worked_twice,
    wait_p50,
    wait_p99,
    recovery,
    backlog,
    stream_length,
    drain,
    dead_letters,
    repeated_deliveries,
    rebalances
};

struct MeasureInfo {
    Measure measure;
    std::string_view name;     ///< `wait_p99`, as conditions and documents have it.
    std::string_view heading;  ///< Of a column.
    enum class Unit : std::uint8_t {
        messages,  ///< of all that there were
        entries,   ///< at a time
        time
    } unit;
};

/// All of them, in their order.
std::span<const MeasureInfo> measures();
const MeasureInfo& info_of(Measure measure);

/// A number, microseconds, or why there is none.
struct Reading {
    enum class Is : std::uint8_t {
        known,
        never,   ///< it takes for ever: of those that it is about, too many never come to it
        unseen,  ///< nothing happened that would show it
        cut      ///< trials were cut short before it could be seen
    } is = Is::known;
    std::int64_t amount = 0;

    bool operator==(const Reading&) const = default;
};
Reading reading_of(const Measurement& measurement, Measure measure);

/// A total divided by the messages. Nothing if there were none, or if a trial was cut short.
std::optional<double> total_per_message(const Measurement& measurement, const std::string& total);

struct Seeds {
    std::uint64_t first = 1;
    std::uint64_t count = 1;
};

/// So many seeds of each of these stories, which are made when their turn comes. All get some seeds
/// before any gets more, so that an interrupted measurement is one of all.
struct Measured {
    std::vector<Measurement> each;
    bool is_complete = true;
};
/// With Level::ledger, the promises are checked too.
Measured measure_all(std::size_t stories, const std::function<Scenario(std::size_t)>& story,
                     const Seeds& seeds, const Workforce& workforce, Level level = Level::outcomes);

/// Of one trial.
std::uint64_t message_count(const Scenario& story);

}  // namespace redeliver::scenarios
