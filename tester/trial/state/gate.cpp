#include "tester/trial/state/gate.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/evidence/rows.h"
#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/server_socket.h"
#include "tester/world/servers/relay.h"

namespace redeliver::tester {
namespace {

using model::max_input_bytes;
using model::ProtocolViolation;
using State = Gate::Connection::State;

constexpr std::size_t max_connections = 400;

/// A broker holds what it gets, and the tester copies that several times to search it for keys. So
/// with little memory, the limit must apply earlier.
std::size_t max_bytes_per_trial() {
    constexpr std::size_t copies = 24;
    ::rlimit address_space = {RLIM_INFINITY, RLIM_INFINITY};
    ::getrlimit(RLIMIT_AS, &address_space);
    const auto machine = static_cast<std::size_t>(::sysconf(_SC_PHYS_PAGES)) *
                         static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
    return std::min(8 * max_input_bytes,
                    std::min<std::size_t>(address_space.rlim_cur, machine) / copies);
}

bool would_block() { return errno == EAGAIN || errno == EINTR; }

void stop_signals(const Descriptor& socket) {
    ::fcntl(socket.get(), F_SETFL, ::fcntl(socket.get(), F_GETFL) & ~O_ASYNC);
}

}  // namespace

void Gate::Client::update_listening(const Listener& listener) const {
    const int socket = listener.descriptor.get();
    ::epoll_event event = {EPOLLIN, {.fd = socket}};
    if (!listener.is_listening())
        ::epoll_ctl(listening.get(), EPOLL_CTL_DEL, socket, nullptr);
    else if (::epoll_ctl(listening.get(), EPOLL_CTL_ADD, socket, &event) != 0)
        throw NotTestable("cannot wait for connections: " + system_error_text());
}

ClientId Gate::add_client(std::shared_ptr<const WorkerLog> log) {
    Client client = {std::move(log), Descriptor(::epoll_create1(EPOLL_CLOEXEC))};
    if (!client.listening.is_open())
        throw NotTestable("cannot wait for connections: " + system_error_text());
    return clients_.emplace(ClientId{++last_client_}, std::move(client)).first->first;
}

std::uint16_t Gate::listen(ClientId client, model::Server& server, NetworkFence* fence) {
    const auto open_port = [&] {
        std::uint16_t port = 0;
        Descriptor socket = fence ? fence->listen(port) : listen_on_loopback(port);
        ports_.insert(port);
        Client& owner = clients_.at(client);
        owner.listeners.push_back({std::move(socket), &server, port});
        owner.update_listening(owner.listeners.back());
        return port;
    };
    const std::uint16_t port = open_port();
    if (server.has_second_node()) server.set_second_port(port, open_port());
    return port;
}

void Gate::add_listener(ClientId client, model::Server& server, Descriptor socket,
                        std::uint16_t port, std::optional<std::uint16_t> route) {
    if (!socket.is_open()) return;
    ports_.insert(port);
    std::vector<Listener>& listeners = clients_.at(client).listeners;
    const auto found = std::ranges::find(listeners, &server, &Listener::server);
    if (found == listeners.end()) return;
    const Listener& first = *found;
    if (first.is_down && port != 0) stop_listening(socket, port);
    listeners.push_back({.descriptor = std::move(socket),
                         .server = &server,
                         .port = port,
                         .known_port = route.value_or(first.port),
                         .is_down = first.is_down});
    clients_.at(client).update_listening(listeners.back());
}

void Gate::watch(ClientId client, int descriptor, std::function<void()> read) {
    clients_.at(client).watched[descriptor] = std::move(read);
}

bool Gate::serves(ClientId client, const model::Server& server) const {
    return std::ranges::count(clients_.at(client).listeners, &server, &Listener::server) > 0;
}

std::uint16_t Gate::port_of(ClientId client, const model::Server& server) const {
    return std::ranges::find(clients_.at(client).listeners, &server, &Listener::server)->port;
}

std::vector<std::uint16_t> Gate::ports_of(ClientId client, const model::Server& server) const {
    std::vector<std::uint16_t> ports;
    for (const Listener& listener : clients_.at(client).listeners)
        if (listener.server == &server && listener.port != 0) ports.push_back(listener.port);
    return ports;
}

bool Gate::await_disconnect(ClientId client, std::chrono::milliseconds timeout) {
    const Moment deadline = std::chrono::steady_clock::now() + timeout;
    for (const ConnectionId id : connections_of(client)) {
        const int descriptor = sockets_.at(id).descriptor.get();
        std::array<char, 65'536> ignored;
        while (true) {
            const ::ssize_t size = ::recv(descriptor, ignored.data(), ignored.size(), 0);
            if (size == 0 || (size < 0 && !would_block())) break;
            if (std::chrono::steady_clock::now() > deadline) return false;
            ::pollfd event = {descriptor, POLLIN, 0};
            ::poll(&event, 1, 10);
        }
    }
    return true;
}

void Gate::remove_client(ClientId client) {
    for (const ConnectionId id : connections_of(client)) cut(id);
    for (const Listener& listener : clients_.at(client).listeners)
        listener.server->client_gone(listener.known_port);
    clients_.erase(client);
    if (client == tapped_) tap_.reset();
}

bool Gate::has_call_in_flight() const {
    return std::ranges::any_of(sockets_, [](const auto& each) {
        const Socket& socket = each.second;
        return socket.state == State::running && !socket.has_left &&
               socket.server->leads_to_service();
    });
}

std::string Gate::unparsed_text(const Socket& socket, const std::string& what) const {
    return fmt::format("the connection from {} to {} has {}",
                       is_tapped(socket) ? "the flow" : clients_.at(socket.client).log->worker(),
                       socket.server->leads_to_service()
                           ? fmt::format("port {}", socket.server_port)
                           : std::string(socket.server->name()),
                       what);
}

std::set<std::string> Gate::unparsed() const {
    std::set<std::string> all = unparsed_;
    for (const auto& [id, socket] : sockets_)
        if (const std::string what = socket.server->unparsed(id); !what.empty())
            all.insert(unparsed_text(socket, what));
    return all;
}

void Gate::expect_whole_requests() {
    for (const auto& [id, socket] : sockets_)
        if (socket.state == State::reading && !socket.has_left &&
            socket.server->leads_to_service() && socket.server->buffered(id) > 0 &&
            socket.server->request(id) == nullptr)
            unparsed_.insert(unparsed_text(socket, "a request that never ends"));
}

std::set<std::string> Gate::failed_handshakes() const {
    std::set<std::string> servers;
    for (const auto& [server, has_worked] : handshakes_)
        if (!has_worked) servers.emplace(server->name());
    return servers;
}

bool Gate::has_connected(ClientId client, const model::Server& server) const {
    return std::ranges::any_of(clients_.at(client).listeners, [&](const Listener& listener) {
        return listener.server == &server && listener.has_connected;
    });
}

void Gate::begin_outage(ClientId client, const model::Server& server) {
    for (Listener& listener : clients_.at(client).listeners)
        if (listener.server == &server && !std::exchange(listener.is_down, true) &&
            listener.port != 0) {
            stop_listening(listener.descriptor, listener.port);
            clients_.at(client).update_listening(listener);
        }
    for (const ConnectionId id : connections_of(client))
        if (sockets_.at(id).server == &server) close(id);
}

void Gate::end_outage() {
    for (auto& [id, client] : clients_)
        for (Listener& listener : client.listeners)
            if (std::exchange(listener.is_down, false) && listener.port != 0) {
                listen_again(listener.descriptor);
                client.update_listening(listener);
            }
}

bool Gate::has_input(ClientId client, const std::vector<int>& others) const {
    std::vector<::pollfd> events;
    for (const auto& [id, socket] : sockets_)
        if (socket.client == client && !socket.has_left)
            events.push_back({socket.descriptor.get(),
                              static_cast<short>(POLLIN | (socket.output.empty() ? 0 : POLLOUT)),
                              0});
    events.push_back({clients_.at(client).listening.get(), POLLIN, 0});
    for (const auto& [descriptor, read] : clients_.at(client).watched)
        events.push_back({descriptor, POLLIN, 0});
    for (const int descriptor : others) events.push_back({descriptor, POLLIN, 0});
    return ::poll(events.data(), events.size(), 0) > 0;
}

bool Gate::has_input(ClientId client, const model::Server& server) const {
    std::vector<::pollfd> events;
    for (const auto& [id, socket] : sockets_)
        if (socket.client == client && socket.server == &server && !socket.has_left)
            events.push_back({socket.descriptor.get(), POLLIN, 0});
    return ::poll(events.data(), events.size(), 0) > 0;
}

void Gate::send_unasked(const model::Server& server) {
    std::vector<ConnectionId> ids;
    for (const auto& [id, socket] : sockets_)
        if (socket.server == &server && socket.state == State::reading) ids.push_back(id);
    for (const ConnectionId id : ids) hear_server(id);
}

void Gate::add_skipped_time(Moment::duration time) {
    for (auto& [id, socket] : sockets_) socket.skipped += time;
}

void Gate::poll(std::chrono::microseconds timeout, const std::vector<int>& others) {
    closed_.clear();
    std::vector<::pollfd> events;
    std::vector<ConnectionId> ids;
    std::set<model::Server*> servers;
    events.reserve(2 * (sockets_.size() + clients_.size()) + others.size());
    ids.reserve(sockets_.size());
    for (const auto& [id, socket] : sockets_) {
        const int wanted =
            (socket.has_left ? 0 : POLLIN | POLLRDHUP) | (socket.output.empty() ? 0 : POLLOUT);
        events.push_back(
            {wanted == 0 ? -1 : socket.descriptor.get(), static_cast<short>(wanted), 0});
        ids.push_back(id);
        servers.insert(socket.server);
    }
    for (const auto& [id, client] : clients_) events.push_back({client.listening.get(), POLLIN, 0});
    std::vector<const std::function<void()>*> readers;
    for (const auto& [id, client] : clients_)
        for (const auto& [descriptor, read] : client.watched) {
            events.push_back({descriptor, POLLIN, 0});
            readers.push_back(&read);
        }
    const std::size_t first_of_servers = events.size();
    for (const model::Server* const server : servers)
        for (const auto& [descriptor, has_output] : server->sockets())
            events.push_back(
                {descriptor, static_cast<short>(POLLIN | (has_output ? POLLOUT : 0)), 0});
    for (const int descriptor : others) events.push_back({descriptor, POLLIN, 0});
    const auto seconds = std::chrono::floor<std::chrono::seconds>(timeout);
    const ::timespec time = {seconds.count(), std::chrono::nanoseconds(timeout - seconds).count()};
    if (::ppoll(events.data(), events.size(), &time, nullptr) > 0) last_event_ = real_now();
    if (timeout.count() > 0) has_just_sent_ = false;

    std::vector<int> quiet;
    found_.clear();
    for (std::size_t i = first_of_servers; i < events.size(); ++i)
        if (events[i].revents != 0)
            found_.push_back(events[i].fd);
        else if (i < events.size() - others.size())
            quiet.push_back(events[i].fd);
    const QuietSockets unread(std::move(quiet));
    auto event = events.begin();
    for (const ConnectionId id : ids) {
        const int found = (event++)->revents;
        if (found != 0) note_signal(sockets_.at(id));
        if ((found & ~POLLOUT) != 0) read(id, (found & POLLRDHUP) != 0);
        hear_server(id);
    }
    for (const auto& [id, client] : clients_)
        if ((event++)->revents != 0) accept(id);
    for (const auto* const read : readers)
        if ((event++)->revents != 0) (*read)();
}

bool Gate::has_found(const std::vector<int>& descriptors) const {
    return std::ranges::find_first_of(found_, descriptors) != found_.end();
}

void Gate::note_signal(const Socket& socket) {
    clients_.at(socket.client).was_signalled |= socket.signal != 0;
}

void Gate::accept(ClientId client) {
    Client& owner = clients_.at(client);
    std::vector<::epoll_event> ready(owner.listeners.size());
    const int count =
        ::epoll_wait(owner.listening.get(), ready.data(), static_cast<int>(ready.size()), 0);
    ready.resize(static_cast<std::size_t>(std::max(count, 0)));
    for (Listener& listener : owner.listeners)
        for (const ::epoll_event& event : ready)
            if (event.data.fd == listener.descriptor.get()) accept(client, listener);
}

void Gate::accept(ClientId client, Listener& listener) {
    while (true) {
        ::sockaddr_in peer{};
        ::socklen_t size = sizeof peer;
        Descriptor descriptor(::accept4(listener.descriptor.get(),
                                        reinterpret_cast<::sockaddr*>(&peer), &size,
                                        SOCK_NONBLOCK | SOCK_CLOEXEC));
        if (!descriptor.is_open() && (would_block() || errno == ECONNABORTED)) return;
        if (!descriptor.is_open())
            refuse(client,
                   "opened a connection that redeliver cannot accept: " + system_error_text());
        if (listener.is_down) continue;
        if (connections_of(client).size() >= max_connections)
            refuse(client, fmt::format("has more than {} connections open, which is the limit",
                                       max_connections));
        const int on = 1;
        ::setsockopt(descriptor.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        listener.has_connected = true;
        const ConnectionId id{++last_connection_};
        listener.server->open(id, listener.known_port);
        sockets_.emplace(id, Socket{{.client = client,
                                     .server = listener.server,
                                     .client_port = ntohs(peer.sin_port),
                                     .server_port = listener.port},
                                    std::move(descriptor),
                                    {authority_.get(), listener.server->tls_start(listener.port)}});
        sockets_.at(id).route = listener.known_port;
    }
}

void Gate::read(ConnectionId id, bool has_hung_up) try {
    Socket& socket = sockets_.at(id);
    std::array<char, 65'536> block;
    constexpr int blocks_at_once = 64;
    for (int i = 0; i < blocks_at_once && !socket.has_left; ++i) {
        const ::ssize_t size = ::recv(socket.descriptor.get(), block.data(), block.size(), 0);
        if (size < 0 && would_block()) break;
        socket.has_left = size <= 0;
        if (socket.has_left) break;
        const std::string bytes =
            socket.tls.receive({block.data(), static_cast<std::size_t>(size)});
        socket.has_left = socket.tls.has_ended();
        if (socket.tls.is_established()) handshakes_[socket.server] = true;
        if (!bytes.empty()) socket.server->feed(id, bytes);
        if (auto& input = clients_.at(socket.client).input; input && socket.server->inbox())
            input->push_back({std::string(socket.server->name()), id, bytes});
        received_ += static_cast<std::size_t>(size);
        if (size < std::ssize(block) && !has_hung_up) break;
    }
    // Nagle's algorithm holds a client's next write until this one is acknowledged. If that were
    // delayed, the client would look asleep, and the clock would jump past its timeout.
    const int on = 1;
    ::setsockopt(socket.descriptor.get(), IPPROTO_TCP, TCP_QUICKACK, &on, sizeof on);
    if (socket.server->buffered(id) > max_input_bytes)
        throw ProtocolViolation(
            fmt::format("sent {} more than {} MiB without waiting for a reply, which is the limit",
                        socket.server->name(), max_input_bytes >> 20U));
    static const std::size_t most_bytes = max_bytes_per_trial();
    if (received_ > most_bytes)
        throw ProtocolViolation(
            fmt::format("and the other processes sent more than {} MiB in one trial, which is the "
                        "limit with this much memory",
                        most_bytes >> 20U));
} catch (const ProtocolViolation& violation) {
    reject(id, violation);
}

void Gate::hear_server(ConnectionId id) try {
    if (!open_socket(id)) return;
    Socket& socket = *open_socket(id);
    if (socket.state == State::running) {
        if (auto reply = socket.server->reply(id)) {
            socket.reply = std::move(*reply);
            socket.state = State::answered;
        }
    } else {
        const model::Response unasked = socket.server->unasked(id);
        if (socket.state == State::reading) return send(id, unasked);
        // It must not overtake the reply that is held.
        socket.reply.bytes += unasked.bytes;
        socket.reply.closes |= unasked.closes;
    }
    send(id, {});
} catch (const ProtocolViolation& violation) {
    reject(id, violation);
}

std::vector<ConnectionId> Gate::connections_of(ClientId client) const {
    std::vector<std::pair<std::uint64_t, ConnectionId>> numbered;
    numbered.reserve(sockets_.size());
    // Unsigned arithmetic puts connections without a request last.
    for (const auto& [id, socket] : sockets_)
        if (socket.client == client) numbered.emplace_back(socket.number - 1, id);
    std::ranges::sort(numbered);
    std::vector<ConnectionId> ids;
    ids.reserve(numbered.size());
    for (const auto& [number, id] : numbered) ids.push_back(id);
    return ids;
}

const Gate::Connection* Gate::find(ConnectionId id) const {
    const auto found = sockets_.find(id);
    return found == sockets_.end() ? nullptr : &found->second;
}

const Gate::Connection& Gate::at(ConnectionId id) const {
    if (const Connection* const connection = find(id)) return *connection;
    sim::ensure(closed_.contains(id), "no part keeps a closed connection beyond the next poll");
    return closed_.at(id);
}

Gate::Socket* Gate::open_socket(ConnectionId id) {
    const auto found = sockets_.find(id);
    return found == sockets_.end() ? nullptr : &found->second;
}

const model::Request* Gate::request(ConnectionId id) try {
    if (!open_socket(id)) return nullptr;
    Socket& socket = *open_socket(id);
    if (socket.state != State::reading || socket.is_closing) return nullptr;
    const model::Request* const request = socket.server->request(id);
    const model::http::Request* const http = request && socket.server->leads_to_service()
                                                 ? http_request_of(*socket.server, id)
                                                 : nullptr;
    if (request && is_tapped(socket)) {
        if (!http && request->role == model::Request::Role::ordinary)
            unparsed_.insert(
                unparsed_text(socket, "requests that are not HTTP/1, and so cannot be operations"));
        if (!tap_->admits(id, socket.route, http, request->texts.at(0))) return nullptr;
    }
    if (request && (socket.number == 0 || socket.identity != request->identity)) {
        socket.identity = request->identity;
        socket.number = ++last_request_;
        socket.asked_at = time_.now();
        socket.skipped = {};
        if (http) clients_.at(socket.client).http_status = no_http_reply;
    }
    if (!request) socket.number = 0;
    if (!request && socket.has_left) {
        socket.is_closing = true;
        send(id, {});
    }
    return request;
} catch (const ProtocolViolation& violation) {
    reject(id, violation);
    return nullptr;
}

void Gate::execute(ConnectionId id) try {
    if (!open_socket(id)) return;
    Socket& socket = *open_socket(id);
    const model::Request* const request = socket.server->request(id);
    sim::ensure(request != nullptr, "only a request that has arrived is executed");
    socket.request = *request;
    if (is_tapped(socket)) tap_->note_sent(id);
    socket.server->execute(id);
    auto reply = socket.server->reply(id);
    socket.state = reply ? State::answered : State::running;
    if (reply) socket.reply = std::move(*reply);
} catch (const ProtocolViolation& violation) {
    reject(id, violation);
}

void Gate::answer(ConnectionId id) {
    if (!open_socket(id)) return;
    Socket& socket = *open_socket(id);
    socket.state = State::reading;
    socket.number = 0;
    if (const auto reply =
            socket.server->leads_to_service() ? http_reply_of(*socket.server, id) : nullptr) {
        if (is_tapped(socket)) tap_->note_reply(id, reply);
        if (Client& client = clients_.at(socket.client); !socket.has_left) {
            client.http_status = reply->status;
            client.http_reply = reply;
        }
    }
    send(id, std::exchange(socket.reply, {}));
}

void Gate::send(ConnectionId id, const model::Response& reply) {
    Socket& socket = sockets_.at(id);
    socket.tls.send(reply.bytes);
    if (tap_ && reply.changed_data && !socket.server->leads_to_service()) tap_->note_change();
    // A service that is down closes the connection before any request can be read.
    if (reply.closes && socket.server->leads_to_service() && socket.asked_at == Moment() &&
        !socket.has_left)
        clients_.at(socket.client).http_status = no_http_reply;
    socket.is_closing |= reply.closes;
    if (socket.is_closing) socket.tls.close();
    socket.output += socket.tls.take_output();
    if (!socket.output.empty()) {
        const ::ssize_t size = ::send(socket.descriptor.get(), socket.output.data(),
                                      socket.output.size(), MSG_NOSIGNAL);
        has_just_sent_ = true;
        // The reset that follows causes a signal too, and no poll would show it.
        if (socket.has_left) note_signal(socket);
        // A client that has gone may still have sent requests, which a real server would execute.
        if (size < 0 && !would_block()) socket.output.clear();
        if (size > 0) socket.output.erase(0, static_cast<std::size_t>(size));
    }
    if (socket.output.size() > 2 * max_input_bytes)
        refuse(socket.client,
               fmt::format("left more than {} MiB of replies unread, which is the limit",
                           (2 * max_input_bytes) >> 20U));
    if (socket.is_closing && socket.output.empty()) close(id);
}

void Gate::signal_on_input(ConnectionId id, pid_t group, int signal) {
    if (!open_socket(id)) return;
    Socket& socket = *open_socket(id);
    const int before = std::exchange(socket.signal, signal);
    if (before == signal) return;
    const int descriptor = socket.descriptor.get();
    ::fcntl(descriptor, F_SETSIG, signal);
    if (before != 0) return;
    ::fcntl(descriptor, F_SETOWN, -group);
    ::fcntl(descriptor, F_SETFL, ::fcntl(descriptor, F_GETFL) | O_ASYNC);
}

void Gate::cut(ConnectionId id) {
    if (!open_socket(id)) return;
    reset_on_close(open_socket(id)->descriptor);
    close(id);
}

Gate::Socket& Gate::retire(ConnectionId id) {
    Socket& socket = closed_.insert(sockets_.extract(id)).position->second;
    // Another job may have just forked. Its child then keeps the socket open for a moment, and a
    // write would stop the client with nobody left to resume it.
    if (socket.signal != 0) stop_signals(socket.descriptor);
    note_signal(socket);
    if (const std::string what = socket.server->unparsed(id); !what.empty())
        unparsed_.insert(unparsed_text(socket, what));
    return socket;
}

Descriptor Gate::abandon(ConnectionId id) {
    if (!open_socket(id)) return Descriptor();
    Socket& socket = retire(id);
    socket.server->abandon(id);
    return std::move(socket.descriptor);
}

void Gate::close(ConnectionId id) {
    Socket& socket = retire(id);
    if (socket.tls.is_in_handshake()) handshakes_.emplace(socket.server, false);
    const Descriptor descriptor = std::move(socket.descriptor);
    socket.server->close(id);
}

void Gate::next_trial() {
    received_ = 0;
    violation_.clear();
}

void Gate::reject(ConnectionId id, const ProtocolViolation& violation) {
    const ClientId client = at(id).client;
    const std::string what = violation.what();
    if (!tolerates_violations_) refuse(client, what);
    // The baseline has shown that the address and the client are right, so drop that advice.
    if (violation_.empty())
        violation_ =
            clients_.at(client).log->worker() + " " + what.substr(0, what.find(": check "));
    if (open_socket(id)) close(id);
}

void Gate::refuse(ClientId client, const std::string& what) const {
    const auto& log = clients_.at(client).log;
    throw NotTestable(log->worker() + " " + what, log);
}

}  // namespace redeliver::tester
