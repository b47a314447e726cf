#include "tester/trial/decide/worker_state.h"

#include <algorithm>

namespace redeliver::tester {

bool WorkerState::is_listening() const {
    // A single read may be the last thing that a worker does.
    return waits_for_messages || reads >= 2;
}

bool WorkerState::is_idle(Moment now) const {
    // A worker that usually blocks is only between two reads, unless it has stopped blocking.
    const bool blocks = last_waiting && now - *last_waiting < timing::between_reads;
    return !waiting.empty() || (repeats >= 2 && !blocks);
}

bool WorkerState::owes_request(Moment now, bool has_turn) const {
    const Elapsed silence = now - heard;
    if (!is_served() || silence > timing::longest_turn_wait) return false;
    if (silence < timing::together) return true;
    // A member without partitions never shows a request.
    if (style.has_groups) return false;
    const bool sleeps_between_polls =
        !last_waiting && in_hand.empty() && silence > timing::poll_sleep;
    return !(has_turn || is_idle(now) || sleeps_between_polls);
}

Start start_of_consumer(const WorkerState& worker, Moment now) {
    const Elapsed connected = now - worker.connected.value_or(now);
    const bool polls =
        !worker.style.has_groups && worker.repeats >= 3 && connected > timing::start_polling;
    if (worker.has_read || polls) return Start::done;
    // A worker that polls slowly, or only subscribes, shows nothing but that it has gone quiet.
    const bool is_silent = !worker.style.is_tracked && connected > timing::start_connected &&
                           now - worker.heard > timing::start_silence;
    return is_silent ? Start::unless_it_runs : Start::not_yet;
}

Start start_of_service(const WorkerState& worker, Moment now, bool listens) {
    if (listens || worker.has_read || worker.repeats >= 3) return Start::done;
    return now - worker.heard > timing::start_silence ? Start::unless_it_runs : Start::not_yet;
}

Start start_of_producer(const WorkerState& worker, Moment now, bool has_connected) {
    const Milliseconds silence =
        has_connected ? timing::producer_silence : timing::unconnected_producer_silence;
    if (now - worker.heard <= silence) return Start::not_yet;
    return worker.repeats >= 3 ? Start::done : Start::unless_it_runs;
}

bool may_jump_past(WorkerState& worker, const Wakefulness& awake, const Calibration& calibration) {
    const Milliseconds for_member = worker.is_spinning || awake.is_polling
                                        ? timing::spinning_member_sleep
                                        : timing::member_sleep;
    if (worker.style.has_groups && awake.waited < for_member) return false;
    // A worker that polls or reconnects without a pause is never seen to sleep.
    worker.is_spinning |=
        awake.waited > (awake.is_polling  ? timing::polling_spin
                        : awake.is_outage ? timing::outage_spin
                                          : timing::margin + calibration.work_time());
    return worker.is_spinning && (awake.is_polling || awake.waited >= timing::spin_slice);
}

bool blames_jump(const WorkerState& worker, Shortcuts& shortcuts) {
    constexpr std::uint32_t max_limits = 3;
    if (worker.style.has_groups || worker.overshoot == Milliseconds::zero() ||
        shortcuts.jump_limits >= max_limits)
        return false;
    ++shortcuts.jump_limits;
    // If halving the jump has not helped, the timeout may be far shorter.
    shortcuts.longest_jump =
        std::max(worker.overshoot / (1 << shortcuts.jump_limits), timing::least_jump);
    return true;
}

}  // namespace redeliver::tester
