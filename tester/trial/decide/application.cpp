// An application. No message can be followed through its services, and work may wait in any of its
// stores. So the whole horizon passes after the last change, and the data decides.

#include <algorithm>

#include <fmt/format.h>

#include "tester/trial/decide/decider.h"

namespace redeliver::tester {

bool Decider::chooses_for_application() {
    const Snapshot::Plan& plan = trial_.plan;
    if (plan.is_start_up && trial_.has_exits) return act(End{End::Kind::started});
    if (waits(timing::together, {}) || awaits_servers()) return true;
    if (!are_all_asleep()) return act(Wait());
    // The check takes milliseconds, so it waits until a jump could follow.
    if (!known_.has_baseline && trial_.progress.jumps == 0 && !trial_.has_checked_clock)
        return look({Look::Fact::clock});
    if (awaits_faults() || awaits_outage() || awaits_held_request()) return true;

    const End end = {plan.is_start_up ? End::Kind::started : End::Kind::settled};
    if (plan.watch_for.count() > 0) return watches_schedule() || act(end);
    if (memory_.later && plan.awaits_later_timers) return awaits_later_timers() || act(end);
    if (plan.is_start_up) {
        const Milliseconds length =
            std::max({plan.idle_for, plan.settles_for, timing::application_start});
        const bool is_watch = plan.idle_for.count() > 0 && !plan.awaits_later_timers;
        return (is_watch ? watches_idle(length)
                         : skips_quiet_time(length, "the services to settle", true)) ||
               awaits_later_timers() || act(end);
    }
    if (plan.only_tries_request) {
        const bool runs = std::ranges::any_of(trial_.workers, [](const WorkerView& worker) {
            return worker.is_request && worker.is_served();
        });
        return (runs && trial_.progress.skipped < timing::application_start &&
                skips_quiet_time(timing::application_start, "the request to end")) ||
               act(end);
    }
    if (trial_.has_postponed)
        return skips_quiet_time(timing::application_recovery, "the services to reconnect") ||
               act(Proceed::publish_postponed);
    if (trial_.next_request) {
        const Milliseconds length = std::min(*trial_.next_request, horizon());
        const std::string what = "the next request";
        return (trial_.has_clock ? skips_quiet_time(length, what)
                                 : waits(std::min<Milliseconds>(length, plan.patience), what)) ||
               act(Proceed::send_request);
    }
    if (trial_.next_restart)
        return skips_quiet_time(*trial_.next_restart, "the restart") || act(Proceed::restart_all);
    if (trial_.faults.pause)
        return skips_quiet_time(length_of_pause(horizon()), "the pause to end") ||
               act(Proceed::resume);
    if (skips_quiet_time(
            timing::with_margin(horizon()),
            plan.only_waits ? "late effects of the earlier trials" : "the services to finish",
            true))
        return true;
    if (trial_.has_clock) memory_.waited = std::min(memory_.waited, horizon());
    if (trial_.has_late_duplicate) return act(Proceed::publish_duplicate);
    return awaits_later_timers() || act(end);
}

/// Without a replica, a long pause would only use up the retries of the other services.
Milliseconds Decider::length_of_pause(Milliseconds with_replica) const {
    const WorkerView& paused = trial_.workers.at(trial_.faults.pause.value().worker);
    const bool has_replica = std::ranges::any_of(trial_.workers, [&](const WorkerView& other) {
        return other.is_served() && other.service == paused.service;
    });
    return has_replica ? with_replica : timing::assumed_threshold;
}

bool Decider::watches_idle(Milliseconds length) {
    using std::chrono::minutes;
    if (!skips_quiet_time(length, "the idle watch", true)) return false;
    if (trial_.has_clock && !decision_.reason.empty())
        decision_.reason +=
            fmt::format(" ({} of {} minutes on the services' clock)",
                        std::chrono::floor<minutes>(trial_.progress.skipped).count(),
                        std::chrono::ceil<minutes>(length).count());
    return true;
}

/// Notes the long timers that are pending. If the plan says so, it goes to each of them, and lets
/// their work settle.
bool Decider::awaits_later_timers() {
    // Enough for a day at the pace of RabbitMQ's heartbeats.
    constexpr std::int64_t most_jumps = 4000;
    const Progress& progress = trial_.progress;
    if (!memory_.later) memory_.later = {trial_.sleep->long_timers, progress.jumps};
    if (!trial_.plan.awaits_later_timers || !trial_.has_clock) return false;
    const std::int64_t jumps = progress.jumps - memory_.later->jumps;
    std::optional<Milliseconds> next;
    for (const LongTimer& timer : memory_.later->timers)
        if (const Milliseconds left = timer.due - progress.skipped; left > Milliseconds::zero())
            next = std::min(left, next.value_or(left));
    if (next && *next <= (most_jumps - jumps) * trial_.limits.longest_jump.value_or(*next)) {
        // The jumps start small after any work, whose own timeouts a long jump would fire.
        const std::string what = "a later timer";
        const bool has_begun = memory_.stretch && memory_.stretch->situation == what;
        return skips_quiet_time(
            *next + (has_begun ? progress.skipped - memory_.stretch->began : Milliseconds::zero()),
            what);
    }
    return jumps > 0 && skips_quiet_time(horizon(), "the work of a later timer");
}

/// Returns false once this much time has passed without a change of data.
bool Decider::skips_quiet_time(Milliseconds length, const std::string& what, bool may_shorten) {
    if (!trial_.has_clock) {
        memory_.waited = trial_.plan.is_start_up && trial_.plan.idle_for.count() == 0
                             ? timing::start_silence
                             : trial_.plan.patience;
        return waits(memory_.waited, what);
    }
    // Nothing shows when a server that redeliver does not see will answer.
    if (!is_skipping() &&
        waits(trial_.has_unseen_servers ? timing::least_work : timing::late_work, what))
        return true;
    if (!memory_.stretch || memory_.stretch->situation != what)
        memory_.stretch = {
            .awaited = Awaited::effect, .situation = what, .began = trial_.progress.skipped};
    const Milliseconds elapsed = trial_.progress.skipped - memory_.stretch->began;
    may_shorten = may_shorten && elapsed >= timing::before_long_jumps;
    if (may_shorten && !trial_.jump_policy) return look({Look::Fact::jump_policy});
    const JumpPolicy jump_policy = may_shorten ? *trial_.jump_policy : JumpPolicy::by_plan;
    if (elapsed >= length || jump_policy == JumpPolicy::end_trial) {
        memory_.waited = elapsed;
        return false;
    }
    // Some job libraries recover their work at every thousandth poll, and not after a certain time.
    constexpr int thorough_jumps = 3600;
    // Seven long jumps go from two seconds to two hours, and the last follows up on the others.
    const Milliseconds usual = jump_policy == JumpPolicy::long_jumps
                                   ? std::min(3 * elapsed, length / 2)
                               : jump_policy == JumpPolicy::fewer_jumps ? elapsed / 2
                                                                        : elapsed / 5;
    const bool awaits_work = (trial_.plan.confirms && jump_policy == JumpPolicy::by_plan) ||
                             jump_policy == JumpPolicy::short_jumps;
    const bool is_thorough = awaits_work && !memory_.later &&
                             length >= model::TimeLimits().horizon && elapsed > length / 2;
    Milliseconds least = is_thorough ? length / 2 / thorough_jumps : usual;
    const int rounds = (awaits_work ? 5 : 1) * timing::rounds_before_retry;
    if (may_shorten && (jump_policy <= JumpPolicy::normal_jumps || trial_.plan.confirms) &&
        !trial_.plan.is_start_up && std::ranges::any_of(trial_.workers, &WorkerView::is_disturbed))
        least = std::min(least, length / rounds);
    // Each trial has had the short jumps of its first seconds, so only the rounds are left.
    if (trial_.plan.only_waits) least = length / rounds;
    least = std::max(least, timing::least_jump);
    return jump(least, std::min(length - elapsed, std::max(least, elapsed + timing::margin)), what);
}

}  // namespace redeliver::tester
