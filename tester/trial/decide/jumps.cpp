// How far one jump goes. It may pass polls, which only come late, but must not change what the
// workers do.

#include <algorithm>

#include "tester/trial/decide/decider.h"

namespace redeliver::tester {
namespace {

/// A scheduler that polls the clock runs a job only if it sees the job's minute begin. So a jump
/// ends at the roundest time of day on its way.
Milliseconds to_round_time(Milliseconds time_of_day, Milliseconds length) {
    for (const Milliseconds unit : timing::round_times)
        if (const Milliseconds excess = (time_of_day + length - timing::near_timer) % unit;
            excess < length)
            return length - excess;
    return length;
}

/// A jump fires all timers on its way at once. If a poll every 200 ms restarts a timer of 1 ms, the
/// poll may go first each time, and the timer never fires. librdkafka rejoins its group by such a
/// timer. So in a long series of jumps, short timers regularly get a few jumps of their own.
bool is_turn_of_short_timers(const Progress& progress) {
    constexpr std::uint32_t period = 32;
    constexpr std::uint32_t own_jumps = 3;
    return progress.is_skipping() &&
           (progress.jumps - progress.jumps_at_novelty) % period >= period - own_jumps;
}

}  // namespace

bool Decider::jump(Milliseconds least, Milliseconds most, const std::string& what) {
    if (!are_all_asleep()) return act(Wait(), what);
    most = std::min(most, trial_.limits.longest_jump.value_or(most));
    const bool is_blind = std::ranges::any_of(trial_.workers, &WorkerView::has_hidden_timers);
    if (is_blind) most = std::min(most, trial_.limits.longest_blind_jump.value_or(most));
    if (trial_.plan.confirms && !trial_.progress.is_repeating() &&
        trial_.jump_policy != JumpPolicy::fewer_jumps) {
        // A worker that spins shows no timer at all.
        const bool spins = std::ranges::any_of(trial_.workers, [](const WorkerView& worker) {
            return worker.is_served() && worker.is_spinning;
        });
        if (is_blind || spins)
            most = std::min(most, timing::least_jump);
        else
            least = timing::least_timer;
    }
    // A jump that passes a timer delays what follows, which must not make a message late.
    if (const auto& within = trial_.plan.within;
        within && trial_.progress.skipped - trial_.progress.skipped_at_publish < 2 * *within) {
        constexpr int jumps_to_limit = 200;
        least = std::min(least, std::max(*within / jumps_to_limit, timing::least_outage_jump));
    }
    // A read that gets a message waits for its turn, and a long jump would have made its worker
    // time out by then. So the jump that makes a message due is a tiny one.
    if (const auto& deadline = trial_.sleep->next_deadline)
        most = std::min(most, std::max(*deadline - timing::least_timer, timing::least_timer));
    if (trial_.plan.is_application) least = std::min(least, tolerated_jump());
    const Milliseconds timer = trial_.sleep->next_timer;
    if (timer < timing::least_jump && is_turn_of_short_timers(trial_.progress)) least = timer;
    Milliseconds length = std::min(std::max(timer, least), most);
    if (const auto& time = trial_.sleep->time_of_day;
        time && length > std::max(timer, timing::harmless_jump))
        length = std::max(to_round_time(*time, length), timer);

    // The polls that are due earlier go first, because they may cancel a watchdog.
    const std::optional<Milliseconds>& scheduled = trial_.sleep->next_scheduled;
    if (scheduled && length >= *scheduled) {
        const Milliseconds before = *scheduled - timing::near_timer;
        length = timer <= before ? before : std::min(*scheduled + timing::near_timer, most);
    }
    return act(Jump{.length = length,
                    .overshoots = length - timer > timing::overshoot,
                    .excess = std::max(length - timer, Milliseconds::zero()),
                    .is_to_schedule = scheduled && length >= *scheduled},
               what);
}

/// The longest jump that may pass a timer of an application.
Milliseconds Decider::tolerated_jump() const {
    if (trial_.sleep->is_catching_up) return timing::catch_up_jump;
    // Only the idle watch, which comes after the start, shows what longer jumps do.
    const JumpCheck& check = memory_.shortcuts.jump_check;
    const Snapshot::Plan& plan = trial_.plan;
    if (!check.is_done() && (plan.is_start_up || plan.only_tries_request) &&
        plan.idle_for.count() == 0)
        return timing::harmless_jump;
    return check.limit().value_or(timing::far_future);
}

}  // namespace redeliver::tester
