#include "bridge/socket_server.h"

#include <array>
#include <chrono>
#include <csignal>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>

namespace redeliver::bridge {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using Failure = boost::system::error_code;

constexpr std::chrono::seconds closing_time{2};
/// How long to pause after `accept` fails, usually because the process is out of file descriptors.
constexpr std::chrono::milliseconds pause_when_exhausted{100};

/// Converts an endpoint to a SocketAddress. The host is `?` after an error, which happens if the
/// peer has already disconnected.
SocketAddress address_of(const tcp::endpoint& end, const Failure& error) {
    if (error) return {"?", 0};
    return {end.address().to_string(), end.port()};
}

}  // namespace

Reach reach_of(const std::string& address) {
    Failure error;
    const auto parsed = asio::ip::make_address(address, error);
    if (error) return Reach::no_address;
    return parsed.is_loopback() ? Reach::this_machine : Reach::network;
}

std::string SocketAddress::text() const {
    const bool is_v6 = host.contains(':');
    return is_v6 ? fmt::format("[{}]:{}", host, port) : fmt::format("{}:{}", host, port);
}

/// The event loop and its connections. Completion handlers look up their client by its id, and ids
/// are never reused. So a handler that outlives its client finds nothing and is harmless.
class SocketServer::State final : public Sockets {
public:
    State(std::unique_ptr<ServedBroker> broker, const SocketAddress& address) try
        : broker_(std::move(broker)),
          acceptor_(context_, tcp::endpoint(asio::ip::make_address(address.host), address.port)),
          port_(acceptor_.local_endpoint().port()) {
        broker_->start(*this, port_);
    } catch (const boost::system::system_error& error) {
        throw CannotListen(fmt::format("cannot listen on {} port {}: {}", address.host,
                                       address.port, error.code().message()));
    }

    std::uint16_t port() const { return port_; }

    void stop_on_signals() {
        signals_.add(SIGINT);
        signals_.add(SIGTERM);
        signals_.async_wait([this](Failure error, int) {
            if (!error) shut_down();
        });
    }

    void run() {
        accept();
        serve_soon();
        context_.run();
    }

    void stop() {
        asio::post(context_, [this] { shut_down(); });
    }

    void queue(ConnectionId id, std::string_view bytes) override {
        Client* const client = find(id);
        if (!client || client->closing || client->is_broken || bytes.empty()) return;
        client->output.append(bytes);
        with_output_.insert(id);
    }

    void flush(ConnectionId id) override {
        Client* const client = find(id);
        if (!client) return;
        Failure error;
        std::size_t sent = 0;
        while (sent < client->output.size() && !error)
            sent += client->socket.write_some(asio::buffer(client->output) + sent, error);
        if (error == asio::error::would_block) {
            client->output.erase(0, sent);
            return await_room(id, *client);
        }
        // The broker learns of a failed write later, when the next read fails too.
        client->is_broken |= error.failed();
        // Free the buffer, so that idle clients use no memory for it.
        std::string().swap(client->output);
        if (client->closing == Closing::lingering && !client->is_broken)
            std::ignore = client->socket.shutdown(tcp::socket::shutdown_send, error);
        else if (client->closing)
            forget(id);
    }

    std::size_t unsent(ConnectionId id) const override {
        const auto found = clients_.find(id);
        return found == clients_.end() ? 0 : found->second.output.size();
    }

    void close(ConnectionId id, Closing how) override {
        Client* const client = find(id);
        if (!client) return;
        if (how == Closing::at_once) return forget(id);
        if (!std::exchange(client->closing, how)) {
            client->timer.expires_after(closing_time);
            client->timer.async_wait([this, id](Failure error) {
                if (!error) forget(id);
            });
        }
        if (how == Closing::lingering && held_back_.erase(id) > 0) await_input(id, *client);
        flush(id);
    }

    void shut_down() override {
        if (std::exchange(is_stopping_, true)) return;
        Failure ignored;
        std::ignore = acceptor_.close(ignored);
        for (auto next = clients_.begin(); next != clients_.end();)
            close((next++)->first, Closing::after_output);
        if (clients_.empty()) context_.stop();
    }

private:
    struct Client {
        explicit Client(tcp::socket accepted)
            : socket(std::move(accepted)), timer(socket.get_executor()) {}

        tcp::socket socket;
        asio::steady_timer timer;
        std::string output;
        std::optional<Closing> closing;
        bool is_broken = false;
        bool awaits_room = false;
        bool awaits_error = false;
    };

    Client* find(ConnectionId id) {
        const auto found = clients_.find(id);
        return found == clients_.end() ? nullptr : &found->second;
    }

    void accept() {
        acceptor_.async_accept([this](Failure error, tcp::socket socket) {
            if (is_stopping_) return;
            if (!error) {
                welcome(std::move(socket));
                return accept();
            }
            pause_.expires_after(pause_when_exhausted);
            pause_.async_wait([this](Failure) { accept(); });
        });
    }

    void welcome(tcp::socket socket) {
        Failure error;
        std::ignore = socket.non_blocking(true, error);
        std::ignore = socket.set_option(tcp::no_delay(true), error);
        const SocketAddress local = address_of(socket.local_endpoint(error), error);
        const SocketAddress remote = address_of(socket.remote_endpoint(error), error);
        const ConnectionId id{++last_client_};
        await_input(id, clients_.try_emplace(id, std::move(socket)).first->second);
        broker_->open(id, local, remote);
        serve_soon();
    }

    void await_input(ConnectionId id, Client& client) {
        client.socket.async_wait(tcp::socket::wait_read, [this, id](Failure) { read(id); });
    }

    void await_room(ConnectionId id, Client& client) {
        if (std::exchange(client.awaits_room, true)) return;
        client.socket.async_wait(tcp::socket::wait_write, [this, id](Failure) {
            Client* const still = find(id);
            if (!still) return;
            still->awaits_room = false;
            flush(id);
            serve_soon();
        });
    }

    /// Reads only one block per call, so that a fast sender cannot starve the other clients.
    void read(ConnectionId id) {
        Client* const client = find(id);
        if (!client || client->closing == Closing::after_output) return;
        if (!client->closing && !broker_->wants_input(id)) return hold_back(id, *client);
        Failure error;
        const std::size_t size = client->socket.read_some(asio::buffer(received_), error);
        if (error && error != asio::error::would_block) return end_input(id);
        await_input(id, *client);
        if (client->closing || size == 0) return;
        broker_->receive(id, {received_.data(), size});
        serve_soon();
    }

    /// Stops reading from the client (backpressure), but still watches its socket for errors.
    void hold_back(ConnectionId id, Client& client) {
        held_back_.insert(id);
        if (std::exchange(client.awaits_error, true)) return;
        client.socket.async_wait(tcp::socket::wait_error, [this, id](Failure) {
            if (held_back_.erase(id) > 0) end_input(id);
        });
    }

    void end_input(ConnectionId id) {
        if (find(id)->closing) return close(id, Closing::after_output);
        broker_->end_input(id);
        serve_soon();
    }

    /// Schedules one call of `serve` after the handlers that are ready, so that all clients with
    /// input are read first.
    void serve_soon() {
        if (!std::exchange(is_serve_posted_, true)) asio::post(context_, [this] { serve(); });
    }

    void serve() {
        is_serve_posted_ = false;
        if (is_stopping_) return;
        const std::optional<sim::Duration> next = broker_->serve();
        for (const ConnectionId id : std::exchange(with_output_, {})) flush(id);
        std::erase_if(held_back_, [&](ConnectionId id) {
            const bool goes_on = !find(id)->closing && broker_->wants_input(id);
            if (goes_on) await_input(id, *find(id));
            return goes_on;
        });
        if (!next) return;
        deadline_.expires_after(*next);
        deadline_.async_wait([this](Failure error) {
            if (!error) serve_soon();
        });
    }

    void forget(ConnectionId id) {
        clients_.erase(id);
        held_back_.erase(id);
        if (is_stopping_ && clients_.empty()) context_.stop();
    }

    std::unique_ptr<ServedBroker> broker_;
    asio::io_context context_{1};
    tcp::acceptor acceptor_;
    std::uint16_t port_;
    asio::steady_timer deadline_{context_};
    asio::steady_timer pause_{context_};
    asio::signal_set signals_{context_};
    std::map<ConnectionId, Client> clients_;
    std::set<ConnectionId> with_output_;
    std::set<ConnectionId> held_back_;
    std::uint64_t last_client_ = 0;
    bool is_serve_posted_ = false;
    bool is_stopping_ = false;
    std::array<char, 65'536> received_{};
};

SocketServer::SocketServer(std::unique_ptr<ServedBroker> broker, const SocketAddress& address)
    : state_(std::make_unique<State>(std::move(broker), address)) {}

SocketServer::~SocketServer() = default;

std::uint16_t SocketServer::port() const { return state_->port(); }

void SocketServer::stop_on_signals() { state_->stop_on_signals(); }

void SocketServer::run() { state_->run(); }

void SocketServer::stop() { state_->stop(); }

}  // namespace redeliver::bridge
