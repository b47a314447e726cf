// Skipping time until a worker takes over a message, or until the horizon has passed.
//
// A jump goes at least to the next timer of a worker or a server. The longer nothing happens, the
// more timers one jump may pass, so that hours take seconds.

#include <algorithm>

#include <fmt/format.h>

#include "tester/trial/decide/decider.h"

namespace redeliver::tester {

/// Returns false once the workers have had every chance.
bool Decider::offers_recovery(const Messages& left) {
    if (!trial_.has_clock) return offers_recovery_in_real_time(left);
    if (trial_.faults.pause && (left.empty() || readers().empty())) {
        // Nobody can take anything over, but the pause must still outlast leases and thresholds.
        const Milliseconds length = rest_of_pause();
        return length > Milliseconds::zero() && jump(length, length, {});
    }
    if (readers().empty()) return false;
    const MessageState& first = message(left.front());
    // A limit needs no proof that a failed job stays where it is.
    const auto has_failed = [&](const Location& each) {
        return known_.is_named_for_failures(each);
    };
    if (trial_.plan.only_measures && !first.has_effect &&
        std::ranges::any_of(first.locations, has_failed))
        return false;
    const std::string place = place_of(left.front());
    // A library may recover the messages of dead or paused workers, and never those of live ones.
    if (awaits_horizon(Awaited::recovery,
                       fmt::format("a worker to recover {} from '{}'", first.key, place),
                       fmt::format("{} {}", first.holders.empty() ? "dead" : "live", place)))
        return true;
    const Progress& progress = trial_.progress;
    if (progress.rounds > Progress::max_rounds && !trial_.faults.pause &&
        2 * (progress.skipped - progress.skipped_at_novelty) < memory_.waited)
        memory_.circling = left;
    return false;
}

/// It is one jump, unless time moves timer by timer, or a watchdog cuts the jump short.
Milliseconds Decider::rest_of_pause() const {
    const Progress& progress = trial_.progress;
    const bool takes_several =
        trial_.plan.confirms || (trial_.sleep && trial_.sleep->next_scheduled);
    if (progress.jumps_in_pause > 0 && !(takes_several && trial_.has_clock)) return {};
    return known_.longest_threshold.value_or(timing::assumed_threshold) + timing::margin -
           (progress.skipped - trial_.faults.pause.value().skipped);
}

std::string Decider::place_of(std::uint32_t number) {
    std::string place;
    for (const Location& location : message(number).locations)
        if (place.empty() || known_.is_unfinished(location)) place = location.pattern;
    return place;
}

/// Returns false once the horizon has passed without progress. For a recovery, `situation` says
/// where the message is and who has had it.
bool Decider::awaits_horizon(Awaited awaited, const std::string& what,
                             const std::string& situation) {
    constexpr Milliseconds none{0};
    const Progress& progress = trial_.progress;
    if (!memory_.stretch || memory_.stretch->awaited != awaited) {
        memory_.end_stretch();
        memory_.stretch = {.awaited = awaited, .situation = situation, .began = progress.skipped};
    }
    Memory::Stretch& stretch = *memory_.stretch;
    // A worker may hold a message on a timer of its own, which must get to fire before the
    // broker's.
    const bool is_held =
        trial_.plan.entry.pushes && situation.starts_with("live") && !trial_.chosen_horizon &&
        std::ranges::any_of(readers(), [](auto* each) { return !each->in_hand.empty(); });
    const Milliseconds whole = std::max(horizon(), is_held ? timing::consumer_timeout : none);
    const Milliseconds half = whole / 2;
    const Milliseconds elapsed =
        progress.skipped - stretch.began - stretch.server_lead.value_or(none);
    const bool is_for_message = awaited == Awaited::recovery || awaited == Awaited::effect;
    if (is_for_message && !trial_.faults.pause && elapsed >= whole && !stretch.server_lead) {
        const Milliseconds threshold = known_.longest_threshold.value_or(none);
        stretch.server_lead =
            std::max(backlog().latest_expiry,
                     threshold >= whole ? threshold + timing::margin - whole : none);
        if (stretch.server_lead > none)
            return act(Jump{Jump::Kind::past_expiry, *stretch.server_lead}, what);
    }

    // Some libraries recover messages at every thousandth poll, and not after a certain time. So
    // the second half of the horizon has thousands of jumps, unless those have been in vain before.
    const bool is_looping = progress.rounds > Progress::max_rounds;
    const bool is_polled = std::ranges::any_of(readers(), &WorkerView::has_read_since_jump);
    if (awaited == Awaited::recovery && elapsed >= half && elapsed < whole && !is_looping &&
        (stretch.earlier ? stretch.earlier == Recovery::pending : is_polled))
        return act(Proceed::ask_about_recovery, what);
    const Milliseconds thorough_until = is_looping                              ? none
                                        : stretch.earlier == Recovery::fruitful ? whole + half
                                        : stretch.earlier == Recovery::unknown  ? whole
                                                                                : none;
    // Workers need time to notice what has expired.
    const Milliseconds end =
        std::max(thorough_until, whole + (stretch.server_lead > none ? half : none));
    if (nudges_blocked_workers(elapsed, end)) return true;
    if (elapsed >= end) {
        // The workers must have had their look at the last jump.
        if (!are_all_asleep()) return act(Wait(), what);
        if (stretch.earlier == Recovery::unknown) {
            stretch.earlier = Recovery::futile;
            memory_.recoveries.emplace_back(stretch.situation, Recovery::futile);
        }
        memory_.waited = elapsed;
        memory_.waited_on_servers = progress.skipped - stretch.began;
        return false;
    }

    constexpr int thorough_jumps = 7200;
    const int growth = awaited == Awaited::recovery && !is_looping ? 10 : 5;
    const Milliseconds wanted = elapsed < thorough_until
                                    ? whole / thorough_jumps
                                    : std::max(elapsed / growth, known_quiet(elapsed));
    const Milliseconds least =
        std::clamp(wanted, timing::least_jump,
                   memory_.shortcuts.longest_jump.value_or(whole + timing::least_jump));
    stretch.quiet_for.reset();
    if (awaited == Awaited::recovery && elapsed < half) stretch.quiet_for = elapsed;
    const Milliseconds goal = elapsed < half ? half : elapsed < whole ? whole : end;
    // Even with no timer in sight it takes several jumps, in case one was missed.
    return jump(least, std::min(goal - elapsed, std::max(least, elapsed + timing::margin)), what);
}

/// Trials share what they have waited for. If a lock has kept a message for four minutes in one,
/// the jumps of the next one double until then. A worker that sleeps during its work must be
/// able to renew its lease, so it gets no such jumps.
Milliseconds Decider::known_quiet(Milliseconds elapsed) const {
    const std::string& situation = memory_.stretch.value().situation;
    const auto& known = memory_.shortcuts.quiet_before_recovery;
    // A worker that only looks at a message counts as its holder too.
    const bool may_be_at_work =
        known_.hold > timing::margin || std::ranges::any_of(trial_.workers, [](const auto& each) {
            return each.is_served() && each.is_disturbed;
        });
    if ((may_be_at_work && !situation.starts_with("dead")) || trial_.plan.confirms ||
        !known.contains(situation))
        return {};
    return std::min(elapsed, known.at(situation) - elapsed);
}

/// A worker that blocks for ever looks at old messages only when a new one arrives.
bool Decider::nudges_blocked_workers(Milliseconds elapsed, Milliseconds end) {
    Memory::Stretch& stretch = *memory_.stretch;
    const Milliseconds past_threshold =
        known_.longest_threshold.value_or(timing::assumed_threshold) + timing::margin;
    const Milliseconds due = stretch.nudges == 0 ? std::min(past_threshold, end) : end;
    const model::DeliveryStyle& entry = trial_.plan.entry;
    if (!entry.is_tracked || entry.redelivers || entry.has_groups ||
        stretch.awaited != Awaited::recovery || stretch.nudges >= 2 || elapsed < due ||
        !std::ranges::all_of(readers(), &WorkerView::blocks_for_ever))
        return false;
    ++stretch.nudges;
    return act(Probe{MessageState::Role::nudge});
}

}  // namespace redeliver::tester
