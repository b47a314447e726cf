// An application that gets no request. Recurring work never ends, so the trial has a fixed length.

#include <algorithm>
#include "tester/trial/decide/decider.h"

namespace redeliver::tester {
namespace {

constexpr const char* scheduled_work = "the scheduled work";

}  // namespace

bool Decider::watches_schedule() {
    if (!trial_.has_clock) return give_up("scheduled work cannot be tested in real time");
    const Progress& progress = trial_.progress;
    const Milliseconds elapsed =
        std::chrono::floor<Milliseconds>(trial_.now - progress.began) + progress.skipped;
    const Milliseconds left = trial_.plan.watch_for + trial_.faults.least_horizon - elapsed;
    if (!is_skipping() && waits(timing::late_work, scheduled_work)) return true;
    if (trial_.has_postponed)
        return elapsed < timing::application_start
                   ? jumps_in_watch(elapsed, timing::application_start)
                   : act(Proceed::publish_postponed);
    if (!trial_.jump_policy) return look({Look::Fact::jump_policy});
    if (const auto& pause = trial_.faults.pause) {
        // The worker needs time to do harm when it wakes up.
        const Milliseconds paused = progress.skipped - pause->skipped;
        const Milliseconds rest =
            length_of_pause(std::min(horizon(), (paused + left) / 2)) - paused;
        return rest > Milliseconds::zero() ? jumps_in_watch(elapsed, rest) : act(Proceed::resume);
    }
    memory_.waited = elapsed;
    return left > Milliseconds::zero() && trial_.jump_policy != JumpPolicy::end_trial &&
           jumps_in_watch(elapsed, left);
}

/// The jumps start small after any work, whose own sleeps a long jump would stretch.
bool Decider::jumps_in_watch(Milliseconds elapsed, Milliseconds most) {
    if (!memory_.stretch)
        memory_.stretch = {.awaited = Awaited::effect,
                           .situation = scheduled_work,
                           .began = trial_.progress.skipped};
    const Milliseconds quiet_time = trial_.progress.skipped - memory_.stretch->began;
    const Milliseconds limit = trial_.plan.watch_jump.value_or(timing::watch_jump(elapsed));
    const Milliseconds least =
        std::min(std::max(quiet_time, timing::least_jump),
                 trial_.jump_policy == JumpPolicy::short_jumps ? timing::harmless_jump : limit);
    // The timers of a Go program cannot be seen.
    const bool is_blind = std::ranges::any_of(trial_.workers, &WorkerView::has_hidden_timers);
    return jump(least, std::min(most, is_blind ? least : std::max(limit, elapsed / 4)),
                scheduled_work);
}

}  // namespace redeliver::tester
