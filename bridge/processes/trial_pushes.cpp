// Brokers that push messages, and do not answer acknowledgements.
//
// Holding a request that has no reply does not hold its worker, which would run on into the work.
// So the kernel stops the worker within each write to the broker, and it goes on when none of its
// steps waits.

#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "bridge/processes/trial.h"
#include "bridge/system/process_tree.h"

namespace redeliver::bridge {
namespace {

/// A launcher such as `setsid` or `timeout` gives the worker a process group of its own.
pid_t group_behind(const Gate::Connection& connection, const Child& child) {
    for (const pid_t process : child.processes())
        if (has_connection({process}, connection.client_port, connection.server_port) == true)
            if (const pid_t group = ::getpgid(process); group > 1) return group;
    return child.group();
}

}  // namespace

/// SIGSTOP is exact only for the main thread, and SIGKILL for every thread. So if the next write
/// will be the step of a planned kill, that write itself kills the worker.
void Trial::note_push_step(Worker& worker, const processes::Step& step,
                           const model::Request& request) {
    if (!broker.pushes() || !record_.traits.at(step).is_for_broker) return;
    if (request.meaning != model::Request::Meaning::reads) {
        if (is_baseline() && !seen.first_write)
            seen.first_write = request.is_unanswered ? step.command : "";
        return;
    }
    const processes::Step next = {seen.first_write.value_or(""), step.message, 1};
    worker.is_armed = !seen.is_arming_unsafe && request.item_ids.size() == 1 &&
                      ahead_.size() == 1 && ahead_.front().at == next &&
                      ahead_.front().fault == processes::Fault::killed_after;
    catch_writes();
}

void Trial::catch_writes() {
    for (Worker& worker : pool.workers()) {
        if (!worker.child) continue;
        for (const ConnectionId id : gate.connections_of(worker.client)) {
            if (gate.find(id)->protocol != &broker || !worker.is_ready) continue;
            if (!worker.groups.contains(id))
                worker.groups[id] = group_behind(*gate.find(id), *worker.child);
            gate.signal_on_input(id, worker.groups.at(id), worker.is_armed ? SIGKILL : SIGSTOP);
        }
        const bool has_step = std::ranges::any_of(turns_, [&](const Turn& turn) {
            const model::Request* const request =
                turn.worker == &worker && gate.find(turn.connection) ? gate.request(turn.connection)
                                                                     : nullptr;
            return request != nullptr && request->is_unanswered;
        });
        const bool is_paused =
            worker.state == Worker::State::paused || (resumed_ && resumed_->first == &worker);
        if (has_step || is_paused || gate.has_input(worker.client, broker)) continue;
        for (const auto& [id, group] : worker.groups) ::kill(-group, SIGCONT);
        std::erase_if(worker.groups, [&](const auto& each) { return !gate.find(each.first); });
    }
}

}  // namespace redeliver::bridge
