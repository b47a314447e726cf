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

namespace redeliver::explore {

/// The metrics of a story, summed over some seeds.
struct Measurement {
    std::uint64_t seeds = 0;
    /// Trials that hit a step or time limit. The outcome of their unfinished messages is unknown.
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

/// The metrics that a Measurement provides.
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
    std::string_view name;     ///< `wait_p99`, as written in conditions and JSON documents.
    std::string_view heading;  ///< The column heading in a table.
    enum class Unit : std::uint8_t {
        messages,  ///< a count out of all messages
        entries,   ///< a plain count, such as the length of a queue
        time
    } unit;
};

/// All measures, in the order of the enum.
std::span<const MeasureInfo> measures();
const MeasureInfo& info_of(Measure measure);

/// The value of one measure (a count, or microseconds), or the reason why it has none.
struct Reading {
    enum class Is : std::uint8_t {
        known,
        never,   ///< infinite: too many messages never finish for this percentile to exist
        unseen,  ///< nothing happened that could be measured
        cut      ///< unknown, because trials were cut short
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

/// The result of measure_all: one Measurement for each story. `is_complete` is false if the run was
/// interrupted.
struct Measured {
    std::vector<Measurement> each;
    bool is_complete = true;
};
/// Measures the seeds of each story, calling `story` to build it when needed. Every story gets some
/// seeds before any gets more, so an interrupted run covers them evenly. With Level::ledger, the
/// promises are checked too.
Measured measure_all(std::size_t stories, const std::function<Scenario(std::size_t)>& story,
                     const Seeds& seeds, const SweepThreads& workforce,
                     Level level = Level::outcomes);

/// The number of messages in one trial of the story, at least 1.
std::uint64_t message_count(const Scenario& story);

}  // namespace redeliver::explore
