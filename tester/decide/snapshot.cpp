#include "tester/decide/snapshot.h"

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

Milliseconds ActiveFaults::Outage::left(const Progress& progress, Moment now) const {
    // Workers that retry through another server without a pause would never let time be skipped.
    constexpr std::size_t max_steps = 40;
    if (progress.steps > steps + max_steps) return Milliseconds::zero();
    return length - (progress.skipped - skipped) - std::chrono::floor<Milliseconds>(now - began);
}

void Memory::restart_waits(Recovery result) {
    end_stretch(result);
    group_wait.reset();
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
