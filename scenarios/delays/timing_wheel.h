#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/names.h"
#include "sim/time.h"

namespace redeliver::delays {

/// A hierarchical timing wheel, like the timer of a Kafka broker. A slot of the first level lasts
/// one tick, and a slot of each further level lasts as long as the whole level below it. Levels are
/// added when a timer needs them. Times count from the start of the trial.
class TimingWheel {
public:
    struct Timer {
        sim::Subject task = sim::Subject::none;
        sim::Duration due{};
    };
    struct Level {
        sim::Duration tick{};
        std::vector<std::vector<Timer>> slots;
    };
    struct Place {
        std::uint32_t level = 0;  ///< From 1.
        std::uint32_t slot = 0;   ///< From 0.
    };

    /// Needs a positive tick and at least two slots.
    TimingWheel(sim::Duration tick, std::size_t slots, sim::Duration now);

    /// Adds a timer and returns its slot, in time proportional to the number of levels. If the
    /// timer is due before the current tick ends, it is not stored, and nothing is returned. So a
    /// timer whose due time is not a multiple of the tick fires early.
    std::optional<Place> add(const Timer& timer);
    /// Empties the slots that have begun by now. Pass their timers to `add` again: each of them
    /// either moves to a lower level or is due.
    std::vector<Timer> advance(sim::Duration now);
    /// When the next slot with a timer begins. Nothing needs to be done before then.
    std::optional<sim::Duration> next_expiry() const;

    const std::vector<Level>& levels() const { return levels_; }

private:
    std::size_t slot_of(std::int64_t ticks) const {
        return static_cast<std::size_t>(ticks % slots_);
    }

    std::int64_t slots_;
    sim::Duration now_;
    std::vector<Level> levels_;
};

}  // namespace redeliver::delays
