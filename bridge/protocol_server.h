#pragma once

#include <chrono>
#include <csignal>
#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <set>
#include <string>

#include "bridge/system/descriptor.h"
#include "model/protocol.h"

namespace redeliver::bridge {

/// Any broker model behind a TCP socket, on the real clock. It uses only the thread that creates
/// it, and writes nothing to disk.
class ProtocolServer {
public:
    struct Options {
        /// An IP address.
        std::string address = "127.0.0.1";
        /// 0 lets the system pick a free one.
        std::uint16_t port = 0;
        /// Gets one line for each protocol violation, each note and each new kind of refusal.
        std::function<void(const std::string&)> report = [](const std::string&) {};
    };

    /// Listens at once. Throws CannotListen.
    ProtocolServer(model::Broker& broker, Options options);
    ~ProtocolServer();
    ProtocolServer(const ProtocolServer&) = delete;
    ProtocolServer& operator=(const ProtocolServer&) = delete;

    std::uint16_t port() const { return options_.port; }
    /// Serves until SIGINT or SIGTERM, which it catches from its construction on.
    void run();

private:
    struct Client {
        model::ConnectionId id;
        Descriptor socket;
        std::string name;
        std::string unsent = {};
        /// When its waiting request times out.
        std::optional<sim::WallTime> waits_until = {};
        /// Set once the broker has closed the connection. The socket stays open until then, because
        /// a reset could make the client lose the last reply.
        std::optional<sim::WallTime> lingers_until = {};
    };

    short awaited_events(const Client& client) const;
    void report_news();
    void set_time();
    int timeout_ms();
    void accept();
    void read(Client& client);
    void serve_all();
    bool serve(Client& client);
    bool is_due(Client& client, const model::Request& request) const;
    bool queue(Client& client, const model::Response& response);
    static void send(Client& client);
    void reject(Client& client, const model::ProtocolViolation& violation);
    void close(Client& client);

    model::Broker& broker_;
    Options options_;
    Descriptor listener_;
    Descriptor signals_;
    ::sigset_t former_mask_{};
    std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
    sim::WallTime started_at_;
    sim::WallTime now_;
    /// The process is out of file descriptors until then.
    sim::WallTime accepts_from_;
    std::list<Client> clients_;
    std::uint64_t last_client_ = 0;
    std::set<std::string> reported_;
};

}  // namespace redeliver::bridge
