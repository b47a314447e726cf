#include "tester/trial/state/trial_state.h"

#include <algorithm>
#include <utility>

#include "sim/ensure.h"

#include "tester/trial/state/worker_writes.h"
#include "tester/world/servers/http_stub.h"

namespace redeliver::tester {

std::chrono::microseconds TrialState::time() const {
    return std::chrono::duration_cast<std::chrono::microseconds>(now() - progress.began) +
           progress.skipped;
}

bool TrialState::do_server_clocks_run() const {
    return plan.clock == Clock::runs || memory.needs_running_clock ||
           std::ranges::any_of(servers.brokers(), [&](const model::Server* broker) {
               const model::DeliveryStyle& style = servers.style_of(*broker);
               return !style.is_tracked || (style.has_groups && !pool.has_clock());
           });
}

void TrialState::pass_server_time(sim::Duration time) {
    server_time += time;
    for (model::Server* const server : servers.all()) server->set_time(server_start + server_time);
}

void TrialState::forget_last_trial() {
    gate.next_trial();
    effects.next_trial();
    for (model::Server* const server : servers.all()) {
        server->next_trial();
        use_call_ids(*server, calibration.call_ids);
    }
    if (worker_writes != nullptr && !is_start_up()) worker_writes->begin();
    for (Worker& worker : pool.workers()) {
        worker.next_trial();
        if (worker.stack_log && !is_start_up()) worker.stack_log->end_start();
        if (worker.child) record.logs.push_back(worker.log);
    }
    if (!is_start_up()) effects.read_total([this] { attend("the --effects command"); });
}

void TrialState::finish() {
    record.has_worker_clock = pool.has_clock();
    record.within = setup.within;
    if (!record.has_worker_clock) record.delays.clear();
    record.skipped = progress.skipped;
    record.lasted = time() - record.skipped;
    memory.end_stretch();
    shortcuts = memory.shortcuts;
}

bool TrialState::may_workers_be_busy() const {
    // What is pending in a stream is removed between trials, and no worker gets it again.
    const auto may_keep_messages = [](const Worker& worker) {
        return !worker.style.is_tracked || worker.style.has_groups || worker.style.redelivers;
    };
    return memory.has_given_up_on_members || record.ending == Record::Ending::undecided ||
           (record.ending == Record::Ending::unfinished &&
            std::ranges::any_of(pool.workers(), may_keep_messages));
}

void TrialState::give_up(std::string why) {
    sim::ensure(!why.empty(), "an undecided trial says why");
    record.ending = Record::Ending::undecided;
    record.why = std::move(why);
    is_over = true;
}

void TrialState::repeat(std::string why) {
    must_be_repeated = true;
    give_up(std::move(why));
}

void TrialState::disturb(Worker& worker) {
    worker.is_disturbed = worker.must_read_again = true;
    worker.waits_for_messages = worker.has_read_since_jump = false;
    worker.reads = 0;
    worker.overshoot = {};
    memory.restart_waits();
    worker.forget_polls();
    worker.heard = progress.moved = now();
    // In real time, a member notices its broken connection only at its next heartbeat.
    has_marked_workers |= worker.style.has_groups && !pool.has_clock();
}

void TrialState::mark_fired(std::vector<PlannedFault>::iterator fault) {
    ahead.erase(fault);
    record.was_struck = ahead.empty();
}

std::optional<Milliseconds> TrialState::timeout_of(ConnectionId id) {
    const model::Request* const request = gate.request(id);
    if (request && is_slowed(id)) return timing::requeue_delay;
    return request ? request->timeout : std::nullopt;
}

bool TrialState::is_slowed(ConnectionId id) {
    const auto found = slowed_requests.find(id);
    return found != slowed_requests.end() && found->second == gate.at(id).number;
}

void TrialState::wake(Worker& worker, Reads which) {
    std::erase_if(worker.waiting, [&](ConnectionId id) {
        const model::Request* const request = gate.request(id);
        if (!request || request->role != model::Request::Role::waiting) return true;
        if (!request->timeout && which == Reads::with_timeout) return false;
        gate.execute(id);
        worker.heard = now();
        poll_timeout = {};
        return true;
    });
}

}  // namespace redeliver::tester
