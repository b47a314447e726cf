// Faults whose end depends on the program: it gives up, repeats the work, or takes over.

#include <algorithm>

#include <fmt/format.h>

#include "tester/trial/decide/decider.h"

namespace redeliver::tester {

bool Decider::awaits_faults() {
    return awaits_reaction() || awaits_short_pause() || awaits_idle_break();
}

/// A broker with heartbeats has a short horizon to save jumps. Retry budgets are often just as
/// long, so the fault gets the usual one if that takes no more jumps than the first timers do.
Milliseconds Decider::longest_fault() const {
    const Milliseconds usual = model::TimeLimits().horizon;
    const bool is_cheap =
        trial_.limits.longest_jump.value_or(usual) * Progress::enough_timers >= usual;
    return is_cheap && !trial_.chosen_horizon ? std::max(horizon(), usual) : horizon();
}

/// A loop that counts its attempts gives up later if jumps pass its timers. So the first few
/// hundred timers fire one by one, and only then do the jumps grow.
bool Decider::awaits_reaction() {
    if (!trial_.faults.open_end) return false;
    const ActiveFaults::OpenEnd& fault = *trial_.faults.open_end;
    const std::optional<ActiveFaults::Outage>& outage = trial_.faults.outage;
    const Milliseconds now = trial_.progress.skipped;
    const Milliseconds elapsed = now - fault.began;
    if (fault.has_reacted || elapsed >= longest_fault())
        return act(outage ? Proceed::end_outage : Proceed::release_request);
    if (!trial_.plan.is_application && may_be_working(false)) return true;

    constexpr int growth = 30;
    // A back-off is then at most a tenth too long.
    constexpr int precision = 10;
    Milliseconds least =
        std::max((now - fault.coarse_since.value_or(now)) / growth, timing::least_outage_jump);
    if (outage) {
        least = std::max(least, (now - fault.last_attempt) / precision);
    } else {
        constexpr int renewals = 4;
        const Milliseconds lease = known_.longest_threshold.value_or(timing::far_future);
        least = std::min({std::max(least, elapsed / (precision * growth)),
                          timing::longest_renewal_delay, lease / renewals});
    }
    const bool is_blind = std::ranges::any_of(trial_.workers, &WorkerView::has_hidden_timers);
    const Milliseconds most =
        is_blind ? std::max(least, timing::least_jump) : std::max(least, elapsed + timing::margin);
    return jump(std::max(least, timing::least_timer), std::min(longest_fault() - elapsed, most),
                outage ? fmt::format("a reaction to the outage of {}", outage->server_name)
                       : "a reaction to a slow reply");
}

bool Decider::awaits_short_pause() {
    const std::optional<ActiveFaults::Pause>& pause = trial_.faults.pause;
    if (!pause || !pause->is_short) return false;
    if (!trial_.plan.is_application && may_be_working(false)) return true;
    const Milliseconds end = pause->overtaken
                                 ? *pause->overtaken + timing::after_catching_up + known_.hold
                                 : pause->skipped + timing::overlap_in_job;
    const Milliseconds left =
        std::min(end, pause->skipped + timing::longest_overlap) - trial_.progress.skipped;
    if (left <= Milliseconds::zero()) return act(Proceed::resume);
    return jump(timing::least_jump, std::min(left, timing::harmless_jump), "a short pause to end");
}

bool Decider::awaits_idle_break() {
    const std::optional<ActiveFaults::IdleWait>& wait = trial_.faults.idle_wait;
    if (!wait) return false;
    // RQ looks for a missing scheduler every quarter of an hour.
    constexpr int share_of_horizon = 4;
    constexpr int growth = 5;
    const Milliseconds elapsed = trial_.progress.skipped - wait->began;
    const Milliseconds left = wait->length.value_or(horizon() / share_of_horizon) - elapsed;
    if (left <= Milliseconds::zero()) return act(Proceed::continue_idle_break);
    const Milliseconds least = std::max(elapsed / growth, timing::least_jump);
    return jump(least, std::min(left, std::max(least, elapsed + timing::margin)),
                "the workers to notice a fault at their idle connections");
}

}  // namespace redeliver::tester
