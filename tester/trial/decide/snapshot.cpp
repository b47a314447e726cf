#include "tester/trial/decide/snapshot.h"

#include <algorithm>

namespace redeliver::tester {

Milliseconds Progress::clock_time(Moment now, bool has_clock) const {
    return has_clock ? skipped : skipped + std::chrono::floor<Milliseconds>(now - began);
}

void Progress::note_novelty() {
    jumps_at_novelty = jumps;
    skipped_at_novelty = skipped;
}

bool Progress::is_repeating() const {
    return rounds > max_rounds ||
           (is_skipping() && (jumps - jumps_at_novelty >= enough_timers ||
                              skipped - skipped_at_novelty >= timing::repeating));
}

bool finds_no_pause(const Progress& progress, std::size_t steps_at_fault) {
    constexpr std::size_t most_steps = 40;
    return progress.steps > std::max(steps_at_fault, progress.steps_at_jump) + most_steps;
}

Milliseconds ActiveFaults::Outage::left(const Progress& progress, Moment now) const {
    if (finds_no_pause(progress, steps)) return Milliseconds::zero();
    return length - (progress.skipped - skipped) - std::chrono::floor<Milliseconds>(now - began);
}

void Memory::restart_waits(Recovery result) {
    end_stretch(result);
    group_wait.reset();
    circling.clear();
}

void Memory::end_stretch(Recovery result) {
    if (stretch && stretch->earlier == Recovery::unknown)
        recoveries.emplace_back(stretch->situation, result);
    if (stretch && stretch->quiet_for) {
        Milliseconds& longest = shortcuts.quiet_before_recovery[stretch->situation];
        longest = std::max(longest, *stretch->quiet_for);
    }
    stretch.reset();
}

}  // namespace redeliver::tester
