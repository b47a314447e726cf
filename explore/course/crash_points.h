#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explore/search/enumeration.h"
#include "properties/delivery/outcomes.h"

namespace redeliver::explore {

/// The worst outcome among a trial's messages: `lost` if any is lost, or else `twice` if any takes
/// effect twice.
enum class Fate : std::uint8_t { once, lost, twice };

Fate fate_of(const properties::Outcomes& outcomes);
std::string_view text(Fate fate);

/// A request or a piece of work for the trial's first message, with two faults that crash its node:
/// one before the operation and one after it.
struct CrashPoint {
    std::string actor;
    std::string operation;
    /// Work takes time, so `after` crashes in the middle of it.
    bool is_work = false;
    sim::Fault before;
    sim::Fault after;
    /// By this time, both crashes have fired.
    sim::Instant end{};
};

struct CrashPoints {
    /// The name of the trial's first message, such as `run-1`. Empty if no operation is about a
    /// message.
    std::string message;
    /// In the order of the trial.
    std::vector<CrashPoint> points;
};

/// Returns the crash points of the nodes whose names start with `nodes`, up to about 40. Simulated
/// users are left out.
CrashPoints crash_points(const BaseTrial& base, std::string_view nodes = {});

/// A crash before, during and after each step of the nodes whose names start with `nodes`.
std::vector<sim::Fault> every_crash(const BaseTrial& base, std::string_view nodes);

/// One row of the table of `explore --by-step`: the outcomes of a crash before and after a step.
struct CrashOutcome {
    CrashPoint point;
    /// Each is unset if the crash did not fire, or the trial hit a limit.
    std::optional<properties::Outcomes> before;
    std::optional<properties::Outcomes> after;
};
std::vector<CrashOutcome> try_crashes(const BaseTrial& base, const CrashPoints& points);

/// Extends the time in which faults may fire, just enough to cover a crash at this time and the
/// restart. A longer window would prolong a trial that never settles, and so multiply its
/// duplicates.
void keep_fault_window_open(scenarios::Scenario& story, sim::Instant crash);

/// Whether the trial ran to its end, so that its outcomes are final.
bool is_conclusive(const TrialResult& result);

}  // namespace redeliver::explore
