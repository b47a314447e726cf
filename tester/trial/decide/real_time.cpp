// Recovery by workers that keep the machine's clock. Only the servers' clocks jump, so idle
// thresholds, leases and locks pass at once, and the workers' own timers are waited for.

#include <algorithm>

#include <fmt/format.h>

#include "tester/trial/decide/decider.h"

namespace redeliver::tester {
namespace {

/// Each jump is ten times as long as the one before. After this many, no worker will react.
constexpr std::uint32_t max_idle_jumps = 3;
/// A message that fails at every delivery is given up after this many.
constexpr std::uint32_t max_jumps = 30;

bool may_jump_again(const Progress& progress) {
    return progress.idle_jumps < max_idle_jumps && progress.jumps < max_jumps;
}

}  // namespace

bool Decider::offers_recovery_in_real_time(const Messages& left) {
    if (readers().empty())
        return trial_.faults.pause && trial_.progress.jumps_in_pause == 0 && jumps_past_threshold();
    return trial_.plan.entry.is_tracked ? offers_claims(left) : offers_library_recovery(left);
}

bool Decider::offers_claims(const Messages& left) {
    const Progress& progress = trial_.progress;
    if (wakes_batching_reader()) return true;
    // Many workers look for abandoned messages by a timer, which follows the machine's clock.
    if (progress.idle_jumps > 0 && !progress.has_looked && !left.empty() && is_anybody_awake() &&
        waits_once("claim", trial_.plan.patience,
                   known_.has_claims ? timing::shortened_wait : Milliseconds::zero(),
                   "a worker to claim a pending message"))
        return true;
    if (trial_.faults.pause && progress.jumps_in_pause >= 2) return false;
    if (may_jump_again(progress)) return jumps_past_threshold();
    // A message that nobody has read needs no claim, only a reader that is backing off.
    for (const std::uint32_t number : left)
        if (std::ranges::count(message(number).locations, model::Item::State::unread,
                               &Location::state) > 0)
            return !trial_.faults.pause && is_anybody_awake() &&
                   waits_once("unread", trial_.plan.patience, timing::shortened_wait,
                              "a worker to read " + message(number).key);
    return false;
}

bool Decider::offers_library_recovery(const Messages& left) {
    const Progress& progress = trial_.progress;
    const bool is_paused = trial_.faults.pause.has_value();
    const Milliseconds interval = std::max(2 * known_.gap, timing::library_poll);
    const std::string place = place_of(left.front());
    const std::string name = (is_paused ? "pause " : "recovery ") + place;
    // A finding is confirmed only by the full wait.
    const bool is_short =
        memory_.shortcuts.futile_waits.contains(name) && (is_paused || !trial_.plan.is_fresh);
    Milliseconds limit = trial_.plan.patience;
    if (is_short || !is_anybody_awake()) limit = std::min(limit, 4 * interval);
    // The last jump also expires records that must outlast the library's own timers, so it is late.
    const Milliseconds due = progress.idle_jumps + 1 == max_idle_jumps
                                 ? limit / 2
                                 : std::min(progress.idle_jumps * interval, limit / 3);
    if (may_jump_again(progress) && quiet() >= due) return jumps_past_threshold();
    if (waits(limit,
              fmt::format("a worker to recover {} from '{}'", message(left.front()).key, place)))
        return true;
    memory_.shortcuts.futile_waits.insert(name);
    return false;
}

/// A worker that collects a batch returns to its messages when its blocking read ends, which is
/// long before others may claim them.
bool Decider::wakes_batching_reader() {
    const WorkerView* next = nullptr;
    for (const WorkerView* const worker : readers())
        if (!worker->in_hand.empty() && !worker->was_woken && worker->read_timeout &&
            (!next || worker->read_timeout < next->read_timeout))
            next = worker;
    return next != nullptr && act(Jump{.kind = Jump::Kind::to_end_of_read,
                                       .length = *next->read_timeout,
                                       .worker = next->index});
}

bool Decider::jumps_past_threshold() {
    const std::uint32_t earlier = trial_.progress.idle_jumps;
    Milliseconds time =
        std::min(known_.longest_threshold.value_or(timing::assumed_threshold), timing::far_future);
    for (std::uint32_t i = 0; i < earlier; ++i) time *= 10;
    time += timing::margin;
    // No worker misses a heartbeat in this jump, so the server's shorter horizon is not needed.
    if (earlier + 1 == max_idle_jumps)
        time = std::max<Milliseconds>({time,
                                       trial_.chosen_horizon.value_or(model::TimeLimits().horizon),
                                       backlog().latest_expiry});
    memory_.waited_on_servers = time + (earlier == 0 ? Milliseconds() : memory_.waited_on_servers);
    // A worker that blocks for ever looks at old messages only when a new one arrives.
    const model::DeliveryStyle& entry = trial_.plan.entry;
    const bool needs_nudge = entry.is_tracked && !entry.pushes && !entry.has_groups &&
                             !readers().empty() &&
                             std::ranges::all_of(readers(), &WorkerView::blocks_for_ever);
    return act(
        Jump{.kind = Jump::Kind::past_threshold, .length = time, .needs_nudge = needs_nudge});
}

/// False if every worker is a single thread in a read without a timeout. No timer can fire there.
bool Decider::is_anybody_awake() {
    return std::ranges::any_of(readers(), [&](const WorkerView* worker) {
        return !(worker->blocks_for_ever() && activity(*worker).awaits_one_reply);
    });
}

}  // namespace redeliver::tester
