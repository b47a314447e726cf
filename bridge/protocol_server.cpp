#include "bridge/protocol_server.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/signalfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <system_error>
#include <vector>

#include <fmt/format.h>

#include "bridge/redis_server.h"

namespace redeliver::bridge {
namespace {

/// A client with this much unread output gets no more until it reads.
constexpr std::size_t max_unsent_bytes = std::size_t{1} << 20U;
/// A client with this much unexecuted input is not read, so TCP slows it down. It must exceed what
/// a broker needs to parse at once: an AMQP frame, or the header of an HTTP request.
constexpr std::size_t max_read_ahead_bytes = std::size_t{256} << 10U;

struct SocketEnd {
    std::string address;
    std::string port;
};

/// `query` is getsockname or getpeername.
SocketEnd end_of_socket(const Descriptor& socket, decltype(::getsockname)* query) {
    ::sockaddr_storage storage{};
    ::socklen_t size = sizeof storage;
    auto* const end = reinterpret_cast<::sockaddr*>(&storage);
    std::array<char, NI_MAXHOST> address{};
    std::array<char, NI_MAXSERV> port{};
    if (query(socket.get(), end, &size) != 0 ||
        ::getnameinfo(end, size, address.data(), address.size(), port.data(), port.size(),
                      NI_NUMERICHOST | NI_NUMERICSERV) != 0)
        return {"?", "0"};
    return {storage.ss_family == AF_INET6 ? fmt::format("[{}]", address.data()) : address.data(),
            port.data()};
}

Descriptor open_listener(const std::string& address, std::uint16_t port) {
    const auto failure = [&](const std::string& reason) {
        return CannotListen(fmt::format("cannot listen on {} port {}: {}", address, port, reason));
    };
    ::addrinfo hints{};
    hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    hints.ai_socktype = SOCK_STREAM;
    ::addrinfo* found = nullptr;
    if (::getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &found) != 0)
        throw failure("that is no IP address");
    const std::unique_ptr<::addrinfo, void (*)(::addrinfo*)> place(found, ::freeaddrinfo);
    Descriptor socket(::socket(place->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    const int on = 1;
    if (!socket.is_open() ||
        ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
        ::bind(socket.get(), place->ai_addr, place->ai_addrlen) != 0 ||
        ::listen(socket.get(), SOMAXCONN) != 0)
        throw failure(std::generic_category().message(errno));
    return socket;
}

}  // namespace

ProtocolServer::ProtocolServer(model::Broker& broker, Options options)
    : broker_(broker),
      options_(std::move(options)),
      listener_(open_listener(options_.address, options_.port)),
      started_at_{std::chrono::duration_cast<sim::Duration>(
          std::chrono::system_clock::now().time_since_epoch())},
      now_(started_at_),
      accepts_from_(started_at_) {
    options_.port =
        static_cast<std::uint16_t>(std::stoi(end_of_socket(listener_, ::getsockname).port));
    ::sigset_t ending;
    ::sigemptyset(&ending);
    ::sigaddset(&ending, SIGINT);
    ::sigaddset(&ending, SIGTERM);
    signals_ = Descriptor(::signalfd(-1, &ending, SFD_NONBLOCK | SFD_CLOEXEC));
    ::pthread_sigmask(SIG_BLOCK, signals_.is_open() ? &ending : nullptr, &former_mask_);
    report_news();
}

ProtocolServer::~ProtocolServer() {
    ::signalfd_siginfo handled{};
    while (::read(signals_.get(), &handled, sizeof handled) > 0) {}
    ::pthread_sigmask(SIG_SETMASK, &former_mask_, nullptr);
}

void ProtocolServer::run() {
    set_time();
    while (true) {
        std::vector<::pollfd> events = {{signals_.get(), POLLIN, 0},
                                        {now_ < accepts_from_ ? -1 : listener_.get(), POLLIN, 0}};
        for (const Client& client : clients_)
            events.push_back({client.socket.get(), awaited_events(client), 0});
        ::poll(events.data(), events.size(), timeout_ms());
        if (events[0].revents != 0) return;
        set_time();
        std::size_t next = 2;
        for (Client& client : clients_)
            if ((events[next++].revents & ~POLLOUT) != 0) read(client);
        if (events[1].revents != 0) accept();
        serve_all();
        report_news();
        clients_.remove_if([this](const Client& client) {
            return client.lingers_until && *client.lingers_until <= now_;
        });
    }
}

/// `poll` reports a broken connection even if it is not asked for input.
short ProtocolServer::awaited_events(const Client& client) const {
    const bool reads = client.lingers_until || broker_.buffered(client.id) < max_read_ahead_bytes;
    return static_cast<short>((reads ? POLLIN : 0) | (client.unsent.empty() ? 0 : POLLOUT));
}

void ProtocolServer::report_news() {
    for (const std::vector<std::string>& lines : {broker_.notes(), broker_.refusals()})
        for (const std::string& line : lines)
            if (reported_.insert(line).second) options_.report(line);
}

/// Leases must not end because the machine's clock is set.
void ProtocolServer::set_time() {
    now_ = started_at_ +
           std::chrono::duration_cast<sim::Duration>(std::chrono::steady_clock::now() - started_);
    broker_.set_time(now_);
}

int ProtocolServer::timeout_ms() {
    using std::chrono::milliseconds;
    // Heartbeats are no deadlines of the broker. The shortest possible ones are 500 ms apart.
    milliseconds timeout{clients_.empty() && accepts_from_ <= now_ ? 60'000 : 250};
    const auto wake_at = [&](std::optional<sim::WallTime> time) {
        if (time) timeout = std::min(timeout, std::chrono::ceil<milliseconds>(*time - now_));
    };
    wake_at(broker_.next_deadline());
    for (const Client& client : clients_) wake_at(client.waits_until);
    return std::max(1, static_cast<int>(timeout.count()));
}

void ProtocolServer::accept() {
    Descriptor socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.is_open()) {
        if (errno == EMFILE || errno == ENFILE)
            accepts_from_ = now_ + std::chrono::milliseconds{100};
        return;
    }
    const int on = 1;
    ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    const SocketEnd peer = end_of_socket(socket, ::getpeername);
    const model::ConnectionId id{++last_client_};
    clients_.push_back({id, std::move(socket), peer.address + ":" + peer.port});
    broker_.open_on(id, options_.port);
}

void ProtocolServer::read(Client& client) try {
    std::array<char, 65'536> block;
    const ::ssize_t size = ::recv(client.socket.get(), block.data(), block.size(), 0);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (size <= 0) {
        close(client);
        client.lingers_until = now_;
    } else if (!client.lingers_until) {
        broker_.feed(client.id, {block.data(), static_cast<std::size_t>(size)});
    }
} catch (const model::ProtocolViolation& violation) {
    reject(client, violation);
}

/// A request of one client can end the wait of any other.
void ProtocolServer::serve_all() {
    for (bool has_changed = true; std::exchange(has_changed, false);)
        for (Client& client : clients_)
            if (serve(client)) has_changed = true;
    // The output of a client that is behind stays, so that POLLOUT wakes the loop to serve it
    // again.
    for (Client& client : clients_)
        if (client.lingers_until || client.unsent.size() < max_unsent_bytes) send(client);
}

/// Does one thing for the client. Returns false if there is nothing to do.
bool ProtocolServer::serve(Client& client) try {
    if (client.lingers_until) return false;
    if (client.unsent.size() >= max_unsent_bytes) send(client);
    const bool is_behind = client.unsent.size() >= max_unsent_bytes;
    if (!is_behind && queue(client, broker_.unasked(client.id))) return true;
    const model::Request* const request = broker_.request(client.id);
    if (request == nullptr || !is_due(client, *request)) return false;
    // A client may publish a lot before it reads what its own consumer has been sent.
    if (is_behind && !request->is_unanswered) return false;
    client.waits_until.reset();
    broker_.execute(client.id);
    if (const auto reply = broker_.reply(client.id)) queue(client, *reply);
    return true;
} catch (const model::ProtocolViolation& violation) {
    reject(client, violation);
    return true;
}

bool ProtocolServer::is_due(Client& client, const model::Request& request) const {
    if (request.role != model::Request::Role::waiting) return true;
    if (!request.timeout) return false;
    if (!client.waits_until) client.waits_until = now_ + *request.timeout;
    return *client.waits_until <= now_;
}

/// Returns false if the response is empty.
bool ProtocolServer::queue(Client& client, const model::Response& response) {
    client.unsent += response.bytes;
    if (response.closes) close(client);
    return response.closes || !response.bytes.empty();
}

void ProtocolServer::send(Client& client) {
    if (!client.unsent.empty()) {
        // If the connection is broken, the next read finds that out.
        const ::ssize_t size =
            ::send(client.socket.get(), client.unsent.data(), client.unsent.size(), MSG_NOSIGNAL);
        if (size > 0) client.unsent.erase(0, static_cast<std::size_t>(size));
    }
    if (client.lingers_until && client.unsent.empty()) ::shutdown(client.socket.get(), SHUT_WR);
}

void ProtocolServer::reject(Client& client, const model::ProtocolViolation& violation) {
    options_.report(fmt::format("the client at {} {}", client.name, violation.what()));
    close(client);
}

void ProtocolServer::close(Client& client) {
    if (client.lingers_until) return;
    client.waits_until.reset();
    client.lingers_until = now_ + std::chrono::seconds{2};
    broker_.close(client.id);
}

}  // namespace redeliver::bridge
