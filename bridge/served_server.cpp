#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "bridge/served_brokers.h"

namespace redeliver::bridge {
namespace {

/// A client with this much unread output gets no more until it reads.
constexpr std::size_t max_unsent_bytes = std::size_t{1} << 20U;
/// The server stops reading from a client that has this much unexecuted input. The limit must
/// exceed what a broker needs to parse at once: an AMQP frame, or the header of an HTTP request.
constexpr std::size_t max_read_ahead_bytes = std::size_t{256} << 10U;

class ServedServer final : public ServedBroker {
public:
    ServedServer(std::unique_ptr<model::Server> server, Report report)
        : server_(std::move(server)), report_(std::move(report)) {}

    void start(Sockets& sockets, std::uint16_t /*port*/) override {
        sockets_ = &sockets;
        set_time();
        report_news();
    }

    void open(ConnectionId id, const SocketAddress& local, const SocketAddress& remote) override {
        set_time();
        clients_[id].name = remote.text();
        server_->open(id, local.port);
    }

    void receive(ConnectionId id, std::string_view bytes) override try {
        set_time();
        server_->feed(id, bytes);
    } catch (const model::ProtocolViolation& violation) {
        reject(id, violation);
    }

    void end_input(ConnectionId id) override {
        set_time();
        while (clients_.contains(id) && serve(id)) {}
        if (clients_.contains(id)) close(id, Sockets::Closing::at_once);
    }

    bool wants_input(ConnectionId id) const override {
        return server_->buffered(id) < max_read_ahead_bytes;
    }

    std::optional<sim::Duration> serve() override {
        using std::chrono::milliseconds;
        set_time();
        // Repeat until nothing changes, because one client's request can unblock another client.
        for (bool has_changed = true; std::exchange(has_changed, false);)
            for (auto next = clients_.begin(); next != clients_.end();)
                // Serving a client may remove it.
                if (serve((next++)->first)) has_changed = true;
        report_news();
        // Wake up at the next deadline of the broker or of a blocked request, and at least every
        // 250 ms while clients are connected.
        sim::WallTime next = now_ + milliseconds{clients_.empty() ? 60'000 : 250};
        next = std::min(next, server_->time_limits().next_deadline.value_or(next));
        for (const auto& [id, client] : clients_)
            next = std::min(next, client.waits_until.value_or(next));
        return std::max<sim::Duration>(next - now_, milliseconds{1});
    }

private:
    struct Client {
        std::string name;
        /// When the client's blocked request times out.
        std::optional<sim::WallTime> waits_until;
    };

    void set_time() {
        now_ = time_.now();
        server_->set_time(now_);
    }

    void report_news() {
        for (const std::vector<std::string>& lines : {server_->notes(), server_->refusals()})
            for (const std::string& line : lines)
                if (reported_.insert(line).second) report_(line);
    }

    /// Sends the client's pending pushes, or else executes one of its requests. Returns false if
    /// there is nothing to do.
    bool serve(ConnectionId id) try {
        if (sockets_->unsent(id) >= max_unsent_bytes) sockets_->flush(id);
        const bool is_behind = sockets_->unsent(id) >= max_unsent_bytes;
        if (!is_behind && send(id, server_->unasked(id))) return true;
        Client& client = clients_.at(id);
        const model::Request* const request = server_->request(id);
        if (request == nullptr || !is_due(client, *request)) return false;
        // While the client is behind with reading, execute only requests that get no reply. Those
        // must go on, because a client may publish a lot before it reads its deliveries.
        if (is_behind && !request->is_unanswered) return false;
        client.waits_until.reset();
        server_->execute(id);
        if (const auto reply = server_->reply(id)) send(id, *reply);
        return true;
    } catch (const model::ProtocolViolation& violation) {
        reject(id, violation);
        return true;
    }

    bool is_due(Client& client, const model::Request& request) const {
        if (request.role != model::Request::Role::waiting) return true;
        if (!request.timeout) return false;
        if (!client.waits_until) client.waits_until = now_ + *request.timeout;
        return *client.waits_until <= now_;
    }

    /// Returns false if the response is empty.
    bool send(ConnectionId id, const model::Response& response) {
        sockets_->queue(id, response.bytes);
        if (response.closes) close(id, Sockets::Closing::lingering);
        return response.closes || !response.bytes.empty();
    }

    void reject(ConnectionId id, const model::ProtocolViolation& violation) {
        report_(fmt::format("the client at {} {}", clients_.at(id).name, violation.what()));
        close(id, Sockets::Closing::lingering);
    }

    void close(ConnectionId id, Sockets::Closing how) {
        clients_.erase(id);
        server_->close(id);
        sockets_->close(id, how);
    }

    std::unique_ptr<model::Server> server_;
    Report report_;
    Sockets* sockets_ = nullptr;
    SteadyTime time_;
    sim::WallTime now_;
    std::map<ConnectionId, Client> clients_;
    std::set<std::string> reported_;
};

}  // namespace

std::unique_ptr<ServedBroker> served(std::unique_ptr<model::Server> server, Report report) {
    return std::make_unique<ServedServer>(std::move(server), std::move(report));
}

}  // namespace redeliver::bridge
