#include "bridge/kafka_server.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>

#include "bridge/client_socket.h"
#include "bridge/redis_server.h"
#include "model/kafka/wire/endpoint.h"

namespace redeliver::bridge {

/// Completion handlers name their client by its id, which is never used again, so a handler that
/// outlives its client finds nothing.
struct KafkaServer::State {
    using Tcp = boost::asio::ip::tcp;
    using Failure = boost::system::error_code;
    using Id = model::ConnectionId;
    using SteadyClock = std::chrono::steady_clock;

    struct Client {
        explicit Client(Tcp::socket accepted)
            : socket(std::move(accepted)), name(socket.remote_end()) {}

        ClientSocket socket;
        std::string name;
        /// A client that retries would otherwise fill the terminal.
        std::string last_problem;
        /// It has closed its side. What it sent before is still executed.
        bool has_sent_all = false;
    };

    explicit State(Options given) : options(std::move(given)) {}

    Options options;
    SteadyClock::time_point started = SteadyClock::now();
    sim::WallTime started_at{std::chrono::duration_cast<sim::Duration>(
        std::chrono::system_clock::now().time_since_epoch())};
    model::kafka::wire::Endpoint endpoint{options.settings, started_at};
    boost::asio::io_context context{1};
    Tcp::acceptor acceptor{context};
    boost::asio::steady_timer deadline{context};
    boost::asio::steady_timer pause{context};
    boost::asio::signal_set signals{context, SIGINT, SIGTERM};
    std::map<Id, Client> clients;
    std::uint64_t last_client = 0;
    std::array<char, 65'536> received{};

    /// Sessions must not end because the machine's clock is set.
    sim::WallTime now() const {
        return started_at + std::chrono::duration_cast<sim::Duration>(SteadyClock::now() - started);
    }
    void listen();
    void accept();
    void welcome(Tcp::socket socket);
    void await_bytes(Id id, Client& client);
    void read(Id id, Client& client);
    void serve_all();
    bool serve(Id id, Client& client);
    void send(Id id, Client& client);
    void report(Client& client, const std::string& problem) const;
};

void KafkaServer::State::listen() try {
    acceptor = Tcp::acceptor(
        context, Tcp::endpoint(boost::asio::ip::make_address(options.address), options.port));
    options.port = acceptor.local_endpoint().port();
} catch (const boost::system::system_error& error) {
    throw CannotListen(fmt::format("cannot listen on {} port {}: {}", options.address, options.port,
                                   error.code().message()));
}

void KafkaServer::State::accept() {
    acceptor.async_accept([this](Failure error, Tcp::socket socket) {
        if (!error) {
            welcome(std::move(socket));
            return accept();
        }
        // The process may be out of file descriptors.
        pause.expires_after(std::chrono::milliseconds{100});
        pause.async_wait([this](Failure) { accept(); });
    });
}

void KafkaServer::State::welcome(Tcp::socket socket) {
    Failure ignored;
    const Id id{++last_client};
    // The address by which this client came is one that it can reach, unlike 0.0.0.0.
    endpoint.open(id, {.advertised_host = socket.local_endpoint(ignored).address().to_string(),
                       .advertised_port = options.port,
                       .client_host = socket.remote_endpoint(ignored).address().to_string()});
    await_bytes(id, clients.try_emplace(id, std::move(socket)).first->second);
}

void KafkaServer::State::await_bytes(Id id, Client& client) {
    client.socket.socket().async_wait(Tcp::socket::wait_read, [this, id](Failure) {
        const auto found = clients.find(id);
        if (found == clients.end()) return;
        read(id, found->second);
        serve_all();
    });
}

void KafkaServer::State::read(Id id, Client& client) try {
    Failure error;
    const std::size_t size = client.socket.socket().read_some(boost::asio::buffer(received), error);
    if (error && error != boost::asio::error::would_block) {
        client.has_sent_all = true;
        return;
    }
    endpoint.feed(id, {received.data(), size});
    await_bytes(id, client);
} catch (const model::ProtocolViolation& violation) {
    report(client, violation.what());
    client.socket.is_ending = true;
}

/// A request of one client can end the wait of any other. A client with many slow requests must
/// not keep the others from being read, so the rest is put off when the turn is over.
void KafkaServer::State::serve_all() {
    const sim::WallTime turn_ends = now() + std::chrono::milliseconds{20};
    endpoint.advance(now());
    bool has_executed = true;
    for (bool is_first = true; has_executed && (is_first || now() < turn_ends); is_first = false) {
        has_executed = false;
        for (auto next = clients.begin(); next != clients.end();) {
            if (serve(next->first, next->second)) has_executed = true;
            if (next->second.socket.is_ending) {
                endpoint.close(next->first);
                next = clients.erase(next);
            } else {
                ++next;
            }
        }
    }
    if (const auto next = has_executed ? now() : endpoint.next_deadline()) {
        deadline.expires_after(*next - now());
        deadline.async_wait([this](Failure error) {
            if (!error) serve_all();
        });
    }
}

/// Executes at most one request, and returns whether it has. A client's next request waits until it
/// has read the last response, so one that never reads costs the memory of one response.
bool KafkaServer::State::serve(Id id, Client& client) {
    bool has_executed = false;
    try {
        while (!client.socket.is_ending) {
            if (const auto reply = endpoint.reply(id)) {
                report(client, reply->problem);
                client.socket.queue(reply->bytes);
                send(id, client);
                if (reply->closes) client.socket.is_ending = true;
            } else if (has_executed) {
                break;
            } else if (client.socket.unsent() == 0 && endpoint.request(id) != nullptr) {
                endpoint.execute(id);
                has_executed = true;
            } else {
                client.socket.is_ending = client.has_sent_all;
                break;
            }
        }
    } catch (const model::ProtocolViolation& violation) {
        report(client, violation.what());
        client.socket.is_ending = true;
    }
    return has_executed;
}

void KafkaServer::State::send(Id id, Client& client) {
    const ClientSocket::Sent sent = client.socket.send();
    if (sent == ClientSocket::Sent::failed) client.socket.is_ending = true;
    if (sent != ClientSocket::Sent::some) return;
    client.socket.socket().async_wait(Tcp::socket::wait_write, [this, id](Failure) {
        const auto found = clients.find(id);
        if (found == clients.end()) return;
        send(id, found->second);
        serve_all();
    });
}

void KafkaServer::State::report(Client& client, const std::string& problem) const {
    if (problem.empty() || problem == client.last_problem || !options.report) return;
    client.last_problem = problem;
    options.report(fmt::format("the client at {} {}", client.name, problem));
}

KafkaServer::KafkaServer(const Options& options) : state_(std::make_unique<State>(options)) {
    state_->listen();
}

KafkaServer::~KafkaServer() = default;

std::uint16_t KafkaServer::port() const { return state_->options.port; }

void KafkaServer::run() {
    state_->signals.async_wait([this](State::Failure, int) { state_->context.stop(); });
    state_->accept();
    state_->context.run();
}

}  // namespace redeliver::bridge
