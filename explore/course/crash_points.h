#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explore/search/enumeration.h"
#include "properties/delivery/outcomes.h"

namespace redeliver::explore {

/// How the messages of a trial end. One that is lost outweighs one that takes effect twice.
enum class Fate : std::uint8_t { once, lost, twice };

Fate fate_of(const properties::Outcomes& outcomes);
std::string_view text(Fate fate);

/// One operation for the first message, and the crash of its node around it.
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
    /// `run-1`. Empty if no operation is about a message.
    std::string message;
    /// In the order of the trial.
    std::vector<CrashPoint> points;
};

/// Those of the nodes whose names start with `nodes`. Users do not crash.
CrashPoints crash_points(const scenarios::BaseTrial& base, std::string_view nodes = {});

/// A crash before, during and after each step of the nodes whose names start with `nodes`.
std::vector<sim::Fault> every_crash(const scenarios::BaseTrial& base, std::string_view nodes);

/// What `explore --by-step` shows.
struct CrashOutcome {
    CrashPoint point;
    /// Nothing can be said if the crash did not fire, or the trial hit a limit.
    std::optional<properties::Outcomes> before;
    std::optional<properties::Outcomes> after;
};
std::vector<CrashOutcome> try_crashes(const scenarios::BaseTrial& base, const CrashPoints& points);

/// Lets a crash at this time fire. A longer window would prolong a trial that never settles, and
/// so multiply its duplicates.
void keep_fault_window_open(scenarios::Scenario& story, sim::Instant crash);

/// Whether the trial ran to its end, so that its outcomes are final.
bool is_conclusive(const scenarios::TrialResult& result);

}  // namespace redeliver::explore
