#include <algorithm>
#include <utility>

#include "bridge/served_brokers.h"
#include "model/redis/resp/endpoint.h"

namespace redeliver::bridge {
namespace {

/// The Redis of `redeliver serve`. As in real Redis, keys expire by the system clock.
class ServedRedis final : public ServedBroker {
public:
    explicit ServedRedis(const model::redis::resp::Settings& settings) : endpoint_(settings) {}

    void start(Sockets& sockets, std::uint16_t port) override {
        sockets_ = &sockets;
        endpoint_.listens_on(port);
    }

    void open(ConnectionId client, const SocketAddress& local,
              const SocketAddress& remote) override {
        endpoint_.connect(session_of(client), {.remote = remote.text(), .local = local.text()},
                          machine_time(), traffic_);
        deliver();
    }

    void receive(ConnectionId client, std::string_view bytes) override {
        endpoint_.receive(session_of(client), bytes, machine_time(), traffic_);
        deliver();
    }

    void end_input(ConnectionId client) override {
        drop(client);
        deliver();
    }

    std::optional<sim::Duration> serve() override {
        if (const auto due = endpoint_.next_deadline(); due && *due <= machine_time()) {
            endpoint_.advance(machine_time(), traffic_);
            deliver();
        }
        const auto next = endpoint_.next_deadline();
        if (!next) return {};
        // Wake up at least once a minute: the system clock may be changed meanwhile, and a very
        // distant deadline would overflow the timer.
        const sim::WallTime now = machine_time();
        return std::min(*next, now + std::chrono::minutes{1}) - now;
    }

private:
    using SessionId = model::redis::SessionId;

    static SessionId session_of(ConnectionId client) {
        return SessionId{static_cast<std::uint64_t>(client)};
    }
    static ConnectionId client_of(SessionId session) {
        return ConnectionId{static_cast<std::uint64_t>(session)};
    }

    void drop(ConnectionId client) {
        sockets_->close(client, Sockets::Closing::at_once);
        endpoint_.disconnect(session_of(client), machine_time(), traffic_);
    }

    /// Sends the endpoint's output and closes the connections that it has ended. This is a loop
    /// because dropping a client can produce more output.
    void deliver() {
        while (!traffic_.sent.empty() || !traffic_.closed.empty() || traffic_.shutdown) {
            const model::redis::resp::Traffic work = std::exchange(traffic_, {});
            for (const auto& [to, bytes] : work.sent) sockets_->queue(client_of(to), bytes);
            for (const SessionId session : work.closed)
                sockets_->close(client_of(session), Sockets::Closing::after_output);
            for (const auto& [to, bytes] : work.sent) {
                sockets_->flush(client_of(to));
                if (sockets_->unsent(client_of(to)) > endpoint_.settings().max_output)
                    drop(client_of(to));
            }
            if (work.shutdown) sockets_->shut_down();
        }
    }

    model::redis::resp::Endpoint endpoint_;
    model::redis::resp::Traffic traffic_;
    Sockets* sockets_ = nullptr;
};

}  // namespace

std::unique_ptr<ServedBroker> served_redis(const model::redis::resp::Settings& settings) {
    return std::make_unique<ServedRedis>(settings);
}

}  // namespace redeliver::bridge
