#include "tester/trial/silent_sockets.h"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "tester/trial/watches/stalls.h"
#include "tester/world/process/server_socket.h"

namespace redeliver::tester {

void SilentSockets::add(ConnectionId id, Worker& worker, Peer peer, bool has_written) {
    const Gate::Connection& connection = trial_.gate.at(id);
    const TcpTimeouts timeouts =
        tcp_timeouts_of(worker.child->processes(), connection.client_port, connection.server_port);
    Socket& socket =
        sockets_.emplace_back(Socket{trial_.gate.abandon(id), worker.index, worker.client});
    std::erase(worker.waiting, id);
    has_had_none_ = false;
    if (peer == Peer::alive) return;

    // The server's kernel gives up too, and only then may the server release a message.
    trial_.faults.least_horizon = std::max<Milliseconds>(
        trial_.faults.least_horizon, model::tcp_retransmission_timeout + timing::after_tcp_timeout);
    if (has_written) return set_deadline(socket, timeouts.unacknowledged);
    socket.write_timeout = timeouts.unacknowledged;
    if (timeouts.idle.value_or(timing::system_keepalive) >= timing::system_keepalive)
        socket.unwatched_since = trial_.time();
    // No probe can follow a message into an application. So its silence ends even without a
    // keepalive, and what it does then shows whether work has waited.
    const bool must_end = trial_.setup.is_application() && !trial_.plan.only_watches_schedule() &&
                          !trial_.setup.is_scheduled;
    if (timeouts.idle || must_end)
        set_deadline(socket, timeouts.idle.value_or(timing::system_keepalive));
}

void SilentSockets::set_deadline(Socket& socket, Milliseconds timeout) {
    socket.deadline = trial_.time() + timeout;
    // The wait for the worker may have begun as early as the trial.
    const auto since_start = std::chrono::ceil<Milliseconds>(*socket.deadline);
    trial_.faults.least_horizon =
        std::max(trial_.faults.least_horizon, since_start + timing::after_tcp_timeout);
}

void SilentSockets::attend() {
    for (auto socket = sockets_.begin(); socket != sockets_.end();)
        socket = attend(*socket) ? sockets_.erase(socket) : socket + 1;
}

bool SilentSockets::attend(Socket& socket) {
    std::array<char, 65'536> dropped;
    const ::ssize_t size = ::recv(socket.descriptor.get(), dropped.data(), dropped.size(), 0);
    const bool has_left = size == 0 || (size < 0 && errno != EAGAIN && errno != EINTR);
    if (size > 0 && socket.write_timeout) {
        set_deadline(socket, *std::exchange(socket.write_timeout, std::nullopt));
        socket.unwatched_since.reset();
    }
    Worker& worker = trial_.pool.workers().at(socket.worker);
    const bool is_alive = worker.child && worker.client == socket.client;
    if (has_left && is_alive)
        timeline_.log(Event::Kind::cut, worker.name, 0, std::string(left_silence_event));
    if (has_left) return true;
    if (!socket.deadline || trial_.time() < *socket.deadline) return false;

    reset_on_close(socket.descriptor);
    if (!is_alive) return true;
    timeline_.log(Event::Kind::cut, worker.name, 0, "loses a silent connection by a TCP timeout");
    if (socket.unwatched_since) note_rescue(trial_, worker, *socket.unwatched_since);
    trial_.disturb(worker);
    return true;
}

void SilentSockets::reset_all() {
    for (const Socket& socket : sockets_) {
        reset_on_close(socket.descriptor);
        Worker& worker = trial_.pool.workers().at(socket.worker);
        worker.may_have_stale_connection |= worker.client == socket.client;
    }
    sockets_.clear();
}

}  // namespace redeliver::tester
