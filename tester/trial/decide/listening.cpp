// Whether every reader still takes messages.
//
// A worker that does not ask for messages within the horizon is only a suspect: it may be a
// standby, or wait for a notification. So the other workers of its service are stopped, and one
// more message is published as a probe. A suspect is deaf if nobody takes the probe.

#include <algorithm>

#include "tester/trial/decide/decider.h"

namespace redeliver::tester {

/// Waits by the machine's clock for workers that have not come back to ask for messages.
bool Decider::awaits_readers() {
    const Milliseconds work_time = known_.work_time();
    for (const WorkerView* const worker : readers()) {
        if (worker->is_retrying || worker->has_taken_probe || worker->is_listening()) continue;
        const bool is_tracked = worker->style.is_tracked;
        if (trial_.has_clock ? !is_tracked || worker->is_disturbed
                             : !is_tracked && !worker->must_read_again)
            continue;
        // A standby polls for something else, such as a lock.
        if (!worker->must_read_again && worker->in_hand.empty() && worker->is_idle(trial_.now))
            continue;
        const std::string what = worker->name + " to ask for messages again";
        const auto limit = std::max<Milliseconds>(trial_.plan.patience, 3 * known_.hold);
        if (!trial_.has_clock) {
            // It may only be between two reads, however long the trial has been quiet.
            if (worker->last_waiting && trial_.now - *worker->last_waiting < timing::between_reads)
                return act(Wait(), what);
            if (waits(limit, what)) return true;
            continue;
        }
        // It may be waiting for a server that redeliver does not see. A sleep can be skipped.
        const bool only_sleeps = known_.has_baseline && activity(*worker).sleeps;
        if (only_sleeps ? waits(work_time, what) : waits_once("reader", limit, work_time, what))
            return true;
    }
    return false;
}

std::uint32_t Decider::last_with(MessageState::Role role) {
    std::uint32_t last = 0;
    for (const auto& [number, each] : backlog().messages)
        if (each.role == role) last = number;
    return last;
}

Decider::Workers Decider::silent_readers(const Messages& left) {
    // Workers may go on reading and still not take a message.
    const bool is_one_ignored =
        std::ranges::any_of(left, [&](std::uint32_t number) { return message(number).is_ignored; });
    Workers silent;
    for (const WorkerView* const worker : readers()) {
        if (worker->has_taken_probe) continue;
        const bool is_checked =
            (worker->style.is_tracked && worker->has_read && !memory_.shortcuts.has_standby) ||
            worker->must_read_again;
        if (is_one_ignored ? last_with(MessageState::Role::probe) == 0
                           : is_checked && !worker->is_retrying && !worker->is_listening())
            silent.push_back(worker);
    }
    return silent;
}

/// Returns false once all readers ask for messages, or have had every chance.
bool Decider::awaits_listeners() {
    const Workers silent = silent_readers({});
    // In real time, `awaits_readers` has waited already.
    return !silent.empty() && trial_.has_clock &&
           awaits_horizon(Awaited::readers, silent.front()->name + " to ask for messages again");
}

bool Decider::probes_for_deafness(const Messages& left) {
    if (!memory_.deaf.empty()) return false;
    if (last_with(MessageState::Role::probe) == 0 && awaits_listeners()) return true;
    const Workers silent = silent_readers(left);
    if (silent.empty()) return false;
    for (const WorkerView* const worker : silent)
        if (!worker->is_listening() && blames_jump(*worker, memory_.shortcuts))
            return act(End{End::Kind::spoilt},
                       "a step of the clock was too long for " + worker->name);
    memory_.probed = silent.front()->service;
    Probe probe;
    for (const WorkerView& worker : trial_.workers)
        if (worker.service == memory_.probed && worker.state != WorkerState::State::ended &&
            std::ranges::count(silent, &worker) == 0)
            probe.stopped.push_back(worker.index);
    memory_.has_stopped_listeners |= !probe.stopped.empty();
    memory_.restart_waits();
    return act(probe);
}

bool Decider::awaits_probe() {
    if (!memory_.probed) return false;
    const MessageState& probe = message(last_with(MessageState::Role::probe));
    Workers suspects = readers();
    std::erase_if(suspects,
                  [&](const WorkerView* each) { return each->service != memory_.probed; });
    const auto has_probe = [&](const WorkerView* each) {
        return std::ranges::count(probe.holders, each->index) > 0;
    };
    if (suspects.empty() || std::ranges::any_of(suspects, has_probe)) {
        memory_.shortcuts.has_standby = true;
        memory_.probed.reset();
        return false;
    }
    const std::string what = "a worker to take " + probe.key;
    const std::chrono::seconds patience = trial_.plan.patience;
    if (trial_.has_clock
            ? may_be_working(false) || awaits_horizon(Awaited::probe, what)
            : waits_once(trial_.plan.is_fresh ? "fresh probe" : "probe",
                         std::max<Milliseconds>(patience, timing::probe), patience, what))
        return true;
    memory_.probed.reset();
    for (const WorkerView* const worker : suspects) memory_.deaf.push_back(worker->index);
    memory_.waited_until = trial_.progress.moved;
    return false;
}

}  // namespace redeliver::tester
