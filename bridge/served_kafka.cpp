#include <map>
#include <utility>

#include <fmt/format.h>

#include "bridge/served_brokers.h"
#include "model/kafka/wire/endpoint.h"

namespace redeliver::bridge {
namespace {

class ServedKafka final : public ServedBroker {
public:
    ServedKafka(const model::kafka::wire::Settings& settings, Report report)
        : endpoint_(settings, time_.now()), report_(std::move(report)) {}

    void start(Sockets& sockets, std::uint16_t /*port*/) override { sockets_ = &sockets; }

    void open(ConnectionId id, const SocketAddress& local, const SocketAddress& remote) override {
        // Advertise the address that this client connected to. The listen address may be 0.0.0.0,
        // which the client cannot use.
        endpoint_.open(id, {.advertised_host = local.host,
                            .advertised_port = local.port,
                            .client_host = remote.host});
        clients_[id].name = remote.text();
    }

    void receive(ConnectionId id, std::string_view bytes) override try {
        if (!clients_.at(id).is_ending) endpoint_.feed(id, bytes);
    } catch (const model::ProtocolViolation& violation) {
        report(clients_.at(id), violation.what());
        clients_.at(id).is_ending = true;
    }

    void end_input(ConnectionId id) override { clients_.at(id).has_sent_all = true; }

    /// Loops over all clients until none has a request to execute, because one client's request can
    /// unblock another client. Returns early after 20 ms and asks to be called again, so that a
    /// client with many slow requests does not keep the other sockets from being read.
    std::optional<sim::Duration> serve() override {
        const sim::WallTime turn_ends = time_.now() + std::chrono::milliseconds{20};
        endpoint_.advance(time_.now());
        while (serve_each())
            if (time_.now() >= turn_ends) return sim::Duration::zero();
        const auto next = endpoint_.next_deadline();
        if (!next) return {};
        return *next - time_.now();
    }

private:
    struct Client {
        std::string name;
        /// Kept to suppress repeats, because a client that retries would fill the terminal.
        std::string last_problem;
        /// The client has closed its side. The requests that it sent before are still executed.
        bool has_sent_all = false;
        bool is_ending = false;
    };

    /// Returns whether a request was executed.
    bool serve_each() {
        bool has_executed = false;
        for (auto next = clients_.begin(); next != clients_.end();) {
            auto& [id, client] = *next;
            has_executed |= serve(id, client);
            if (!client.is_ending) {
                ++next;
                continue;
            }
            endpoint_.close(id);
            sockets_->close(id, Sockets::Closing::after_output);
            next = clients_.erase(next);
        }
        return has_executed;
    }

    /// Executes at most one request of the client, and returns whether it did. The next request
    /// waits until the last response has been written to the socket. So a client that never reads
    /// holds only one response in memory.
    bool serve(ConnectionId id, Client& client) {
        bool has_executed = false;
        try {
            while (!client.is_ending) {
                if (const auto reply = endpoint_.reply(id)) {
                    report(client, reply->problem);
                    sockets_->queue(id, reply->bytes);
                    sockets_->flush(id);
                    client.is_ending = reply->closes;
                } else if (has_executed) {
                    break;
                } else if (sockets_->unsent(id) == 0 && endpoint_.request(id) != nullptr) {
                    endpoint_.execute(id);
                    has_executed = true;
                } else {
                    client.is_ending = client.has_sent_all;
                    break;
                }
            }
        } catch (const model::ProtocolViolation& violation) {
            report(client, violation.what());
            client.is_ending = true;
        }
        return has_executed;
    }

    void report(Client& client, const std::string& problem) const {
        if (problem.empty() || problem == client.last_problem) return;
        client.last_problem = problem;
        report_(fmt::format("the client at {} {}", client.name, problem));
    }

    SteadyTime time_;
    model::kafka::wire::Endpoint endpoint_;
    Report report_;
    Sockets* sockets_ = nullptr;
    std::map<ConnectionId, Client> clients_;
};

}  // namespace

std::unique_ptr<ServedBroker> served_kafka(const model::kafka::wire::Settings& settings,
                                           Report report) {
    return std::make_unique<ServedKafka>(settings, std::move(report));
}

}  // namespace redeliver::bridge
