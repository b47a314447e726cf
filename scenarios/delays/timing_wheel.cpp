#include "scenarios/delays/timing_wheel.h"

#include <algorithm>
#include <utility>

namespace redeliver::delays {

using sim::Duration;

TimingWheel::TimingWheel(Duration tick, std::size_t slots, Duration now)
    : slots_(static_cast<std::int64_t>(slots)), now_(std::max(now, Duration{})) {
    levels_.push_back({tick, std::vector<std::vector<Timer>>(slots)});
}

std::optional<TimingWheel::Place> TimingWheel::add(const Timer& timer) {
    if (timer.due / levels_.front().tick <= now_ / levels_.front().tick) return {};
    for (std::uint32_t index = 0;; ++index) {
        if (index == levels_.size())
            levels_.push_back({levels_.back().tick * slots_,
                               std::vector<std::vector<Timer>>(levels_.back().slots.size())});
        Level& level = levels_[index];
        if (timer.due / level.tick - now_ / level.tick >= slots_) continue;
        const std::size_t slot = slot_of(timer.due / level.tick);
        level.slots[slot].push_back(timer);
        return Place{index + 1, static_cast<std::uint32_t>(slot)};
    }
}

std::vector<TimingWheel::Timer> TimingWheel::advance(Duration now) {
    std::vector<Timer> expired;
    for (Level& level : levels_) {
        const std::int64_t current = now_ / level.tick;
        // After a long pause, stop after one full turn, which already visits every slot.
        const std::int64_t last = std::min(now / level.tick, current + slots_);
        for (std::int64_t ticks = current + 1; ticks <= last; ++ticks)
            for (const Timer& timer : std::exchange(level.slots[slot_of(ticks)], {}))
                expired.push_back(timer);
    }
    // If the clock is set back, the wheel stands still until the clock has caught up.
    now_ = std::max(now_, now);
    return expired;
}

std::optional<Duration> TimingWheel::next_expiry() const {
    std::optional<Duration> next;
    for (const Level& level : levels_) {
        const std::int64_t current = now_ / level.tick;
        for (std::int64_t ticks = current + 1; ticks < current + slots_; ++ticks)
            if (!level.slots[slot_of(ticks)].empty()) {
                next = std::min(next.value_or(Duration::max()), ticks * level.tick);
                break;
            }
    }
    return next;
}

}  // namespace redeliver::delays
