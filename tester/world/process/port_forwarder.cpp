#include "tester/world/process/port_forwarder.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <list>
#include <string>

#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

/// One end of a forwarded connection.
struct End {
    Descriptor socket;
    /// Read from the other end, and not yet sent to this one.
    std::string unsent = {};
    bool has_ended = false;
};

bool must_wait() { return errno == EAGAIN || errno == EINTR; }

/// Moves one block. Returns false if the connection is broken.
bool pump(End& from, End& to) {
    if (to.unsent.empty() && !from.has_ended) {
        std::array<char, 65'536> block;
        const ::ssize_t size = ::recv(from.socket.get(), block.data(), block.size(), 0);
        if (size < 0) return must_wait();
        to.unsent.assign(block.data(), static_cast<std::size_t>(size));
        from.has_ended = size == 0;
        if (from.has_ended) ::shutdown(to.socket.get(), SHUT_WR);
    }
    if (to.unsent.empty()) return true;
    const ::ssize_t size =
        ::send(to.socket.get(), to.unsent.data(), to.unsent.size(), MSG_NOSIGNAL);
    if (size < 0) return must_wait();
    to.unsent.erase(0, static_cast<std::size_t>(size));
    return true;
}

::pollfd awaited(const End& end, const End& other) {
    const int events =
        (!end.has_ended && other.unsent.empty() ? POLLIN : 0) | (end.unsent.empty() ? 0 : POLLOUT);
    // poll reports a hang-up even if nothing is asked for.
    return {events == 0 ? -1 : end.socket.get(), static_cast<short>(events), 0};
}

}  // namespace

PortForwarder::PortForwarder(std::vector<Descriptor> listeners, std::function<Descriptor()> connect)
    : listeners_(std::move(listeners)),
      connect_(std::move(connect)),
      stop_(::eventfd(0, EFD_CLOEXEC)) {
    if (!stop_.is_open()) throw NotTestable("cannot forward ports: " + system_error_text());
    thread_ = std::thread([this] { run(); });
}

PortForwarder::~PortForwarder() {
    ::eventfd_write(stop_.get(), 1);
    thread_.join();
}

void PortForwarder::run() const {
    std::list<std::pair<End, End>> connections;
    while (true) {
        std::vector<::pollfd> events = {{stop_.get(), POLLIN, 0}};
        for (const Descriptor& listener : listeners_) events.push_back({listener.get(), POLLIN, 0});
        for (const auto& [client, server] : connections) {
            events.push_back(awaited(client, server));
            events.push_back(awaited(server, client));
        }
        ::poll(events.data(), events.size(), -1);
        if (events.front().revents != 0) return;
        for (const Descriptor& listener : listeners_) {
            Descriptor client(
                ::accept4(listener.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
            if (!client.is_open()) continue;
            Descriptor server = connect_();
            if (!server.is_open()) continue;
            const int on = 1;
            for (const int socket : {client.get(), server.get()})
                ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
            connections.emplace_back(End{std::move(client)}, End{std::move(server)});
        }
        connections.remove_if([](std::pair<End, End>& connection) {
            auto& [client, server] = connection;
            return !pump(server, client) || !pump(client, server) ||
                   (client.has_ended && server.has_ended);
        });
    }
}

}  // namespace redeliver::tester
