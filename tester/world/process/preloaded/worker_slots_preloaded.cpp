// The part of the preloaded clock that shows redeliver each wait, and what it is probably for.

#include <bitset>
#include <cstdlib>

#include "tester/world/process/preloaded/worker_clock_preloaded.h"

namespace redeliver::tester::preloaded {
namespace {

/// A programmer writes multiples of this. A timeout that is computed from the clock is rarely one.
constexpr Nanoseconds round_length = 100 * millisecond;

/// What a thread's earlier waits say about its next one.
struct Habits {
    /// The deadline and the length of the last wait.
    Nanoseconds deadline = 0;
    Nanoseconds length = 0;
    Purpose purpose = Purpose::poll;
    std::bitset<longest_poll / round_length + 1> round_lengths;
    /// How many short waits may still be the gaps between a scheduler's jobs.
    int gaps = 0;
    /// The last few computed deadlines, and a score of how often none of them fitted the next.
    std::array<Nanoseconds, 4> deadlines = {};
    std::size_t count = 0;
    int misfits = 0;
};
__attribute__((tls_model("initial-exec"))) constinit thread_local Habits habits;

/// The runs of a job are whole seconds apart. Polls with a random timeout, like Sidekiq's, are not.
bool looks_random(Nanoseconds deadline) {
    // A scheduler may count from the last run, which came a little late.
    constexpr Nanoseconds drift = 30 * millisecond;
    constexpr int enough_misfits = 4;
    const bool fits = std::ranges::any_of(habits.deadlines, [&](Nanoseconds earlier) {
        return (std::abs(deadline - earlier) + drift) % second <= 2 * drift;
    });
    habits.deadlines[habits.count++ % habits.deadlines.size()] = deadline;
    habits.misfits = std::clamp(habits.misfits + (fits ? -1 : 1), 0, 2 * enough_misfits);
    return habits.misfits >= enough_misfits;
}

/// A poll repeats a round timeout. A scheduler computes the time until its next job.
Purpose purpose_of(Nanoseconds length, Nanoseconds deadline) {
    // Keeping to shorter timers would cost thousands of jumps in each trial.
    constexpr Nanoseconds shortest_schedule = 4 * second;
    // A runtime reads the clock a few times on its way into the wait.
    constexpr Nanoseconds readings = 50 * microsecond;
    const bool is_round = (length + readings) % round_length <= 2 * readings;
    if (is_round && length < longest_poll) {
        const auto index = static_cast<std::size_t>((length + readings) / round_length);
        if (length <= shortest_schedule || habits.round_lengths[index]) return Purpose::poll;
        habits.round_lengths[index] = true;
    }
    if (length >= longest_poll || is_round) return Purpose::schedule;
    if (length > shortest_schedule)
        return looks_random(deadline) ? Purpose::poll : Purpose::schedule;
    if (habits.gaps == 0) return Purpose::poll;
    --habits.gaps;
    return Purpose::schedule;
}

}  // namespace

ClockPage::Wait* claim_slot(int thread) {
    for (std::size_t i = 0; i < page->waits.size(); ++i) {
        const std::size_t index = (static_cast<std::size_t>(thread) + i) % page->waits.size();
        ClockPage::Wait& slot = page->waits[index];
        page->used_waits[index / 64] |= std::uint64_t{1} << (index % 64);
        if (int free = 0; !slot.thread.compare_exchange_strong(free, thread)) continue;
        slot.is_timer = slot.is_alarm = false;
        slot.postponements = 0;
        return &slot;
    }
    return nullptr;
}

void release(ClockPage::Wait& slot) {
    slot.process = slot.postponements = 0;
    slot.deadline = std::numeric_limits<Nanoseconds>::max();
    slot.thread = 0;
}

void describe(ClockPage::Wait& slot, Nanoseconds length) {
    // Polls with a random timeout rarely wait this long.
    constexpr Nanoseconds sure_schedule = 9 * second;
    constexpr int most_gaps = 12;
    if (habits.length > sure_schedule && now(CLOCK_MONOTONIC) >= habits.deadline) {
        habits.gaps = habits.purpose == Purpose::schedule ? most_gaps : 0;
        habits.length = habits.deadline = 0;
    }
    // A thread that was woken early goes back to the same timer, up to the rounding of its timeout.
    const bool is_same = std::abs(slot.deadline - habits.deadline) <= millisecond;
    const Purpose purpose = is_same ? habits.purpose : purpose_of(length, slot.deadline);
    slot.length = is_same ? habits.length : length;
    // On its way back, it may wait briefly for a lock.
    if (slot.length >= round_length) {
        habits.deadline = slot.deadline;
        habits.length = slot.length;
        habits.purpose = purpose;
    }
    // A loop that polls sets its alarm again each time. Work that sleeps several times under one
    // alarm would run into it if the sleeps were stretched.
    constexpr int most_sleeps = 100;
    const bool races_alarm = timeouts_under_alarm > 0 && timeouts_under_alarm <= most_sleeps;
    slot.purpose = races_alarm ? Purpose::watchdog : purpose;
}

}  // namespace redeliver::tester::preloaded
