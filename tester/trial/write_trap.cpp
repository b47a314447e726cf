#include "tester/trial/write_trap.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "tester/world/process/peers.h"

namespace redeliver::tester {
namespace {

/// A launcher such as `setsid` or `timeout` gives the worker a process group of its own.
pid_t group_behind(const Gate::Connection& connection, const Child& child) {
    const std::vector<pid_t> family = child.processes();
    // Finding the owner of a connection takes milliseconds.
    if (std::ranges::all_of(family, [&](pid_t each) { return ::getpgid(each) == child.group(); }))
        return child.group();
    for (const pid_t process : family)
        if (owns_connection(process, connection.client_port, connection.server_port))
            if (const pid_t group = ::getpgid(process); group > 1) return group;
    return child.group();
}

void trap_writes_of(TrialState& trial, Worker& worker) {
    Gate& gate = trial.gate;
    for (const ConnectionId id : gate.connections_of(worker.client)) {
        const Gate::Connection& connection = gate.at(id);
        if (!worker.is_ready || !trial.servers.style_of(*connection.server).pushes) continue;
        if (!worker.process_groups.contains(id))
            worker.process_groups[id] = group_behind(connection, *worker.child);
        gate.signal_on_input(id, worker.process_groups.at(id), worker.is_armed ? SIGKILL : SIGSTOP);
    }
    // In real time, no look would find a worker that a late signal has stopped.
    if (!gate.was_signalled(worker.client) && !worker.is_stopped && trial.shared_time.stands())
        return;
    const auto is_own_write = [&](const Turn& turn) {
        const model::Request* const request =
            turn.worker == &worker ? gate.request(turn.connection) : nullptr;
        return request != nullptr && request->is_unanswered;
    };
    const auto has_unread_write = [&](const model::Server* broker) {
        return trial.servers.style_of(*broker).pushes && gate.has_input(worker.client, *broker);
    };
    if (std::ranges::any_of(trial.turns, is_own_write) || worker.state == Worker::State::paused ||
        worker.resumed_at || std::ranges::any_of(trial.servers.brokers(), has_unread_write))
        return;
    gate.note_continued(worker.client);
    for (const auto& [id, group] : worker.process_groups) ::kill(-group, SIGCONT);
    std::erase_if(worker.process_groups, [&](const auto& each) { return !gate.find(each.first); });
}

}  // namespace

void trap_writes(TrialState& trial) {
    const auto pushes = [&](const model::Server* broker) {
        return trial.servers.style_of(*broker).pushes &&
               trial.seen.servers.contains(std::string(broker->name()));
    };
    if (std::ranges::none_of(trial.servers.brokers(), pushes)) return;
    for (Worker& worker : trial.pool.workers())
        if (worker.child) trap_writes_of(trial, worker);
}

void arm_after(TrialState& trial, Worker& worker, const Step& step, const model::Request& request) {
    std::map<std::string, std::string>& first_writes = trial.calibration.first_writes;
    if (request.meaning != model::Request::Meaning::reads) {
        if (trial.is_baseline())
            first_writes.emplace(step.service, request.is_unanswered ? step.command : "");
        return;
    }
    const auto first = first_writes.find(step.service);
    const Step next = {.command = first == first_writes.end() ? "" : first->second,
                       .message = step.message,
                       .service = step.service};
    worker.is_armed = !trial.memory.shortcuts.is_arming_unsafe && request.item_ids.size() == 1 &&
                      trial.ahead.size() == 1 && trial.ahead.front().at == next &&
                      trial.ahead.front().fault == Fault::killed_after;
    trap_writes(trial);
}

}  // namespace redeliver::tester
