#include "tester/world/servers/relay.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "tester/durations.h"
#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/servers/namers.h"

namespace redeliver::tester {
namespace {

using namespace std::chrono_literals;
using model::ConnectionId;
using model::Response;

/// How long a real server gets for its greeting, if it is known to have one, and for closing.
constexpr auto longest_greeting = 2s;
/// The same if that is unknown, and for a reply in a protocol where a request may have none.
constexpr auto possible_reply = 200ms;
/// The rest of a reply follows its first bytes this quickly.
constexpr auto rest_of_reply = 2ms;

class Relay final : public model::Server {
public:
    explicit Relay(RelayOptions options) : options_(std::move(options)) {}

    std::string_view name() const override { return options_.name; }
    std::map<std::string, std::string> environment(std::uint16_t port) const override {
        return options_.environment ? options_.environment(port) : Texts();
    }
    std::map<std::string, std::string> placeholders(std::uint16_t port) const override {
        return options_.placeholders ? options_.placeholders(port) : Texts();
    }
    std::vector<std::uint16_t> usual_ports() const override { return options_.usual_ports; }
    model::TlsStart tls_start(std::uint16_t /*port*/) const override { return options_.tls_start; }
    bool has_own_clock() override { return options_.is_service; }
    bool leads_to_service() const override { return options_.is_service; }

    void open(ConnectionId connection, std::uint16_t port) override {
        clients_.emplace(connection,
                         Client{.server = options_.connect(port),
                                .expected_until = real_now() + (options_.greets ? longest_greeting
                                                                                : possible_reply)});
    }

    void close(ConnectionId connection) override {
        Client client = std::move(clients_.extract(connection).mapped());
        if (!client.server || !client.is_running || options_.is_service) return;
        client.server->finish();
        orphans_.emplace_back(std::move(*client.server), real_now() + longest_greeting);
    }

    void feed(ConnectionId connection, std::string_view bytes) override {
        clients_.at(connection).input += bytes;
    }
    std::size_t buffered(ConnectionId connection) const override {
        return clients_.at(connection).input.size();
    }

    const model::Request* request(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        if (client.next) return &client.request;
        if (client.input.empty() || !client.server) return nullptr;
        if (!client.namer) client.namer = namer_for(client.input);
        if (client.namer) client.next = client.namer->next(client.input);
        if (!client.next) return nullptr;
        const Namer::Request& next = *client.next;
        using Role = model::Request::Role;
        client.request = {.role = next.name.empty() ? Role::setup : Role::ordinary,
                          .name = next.name,
                          .shape = {next.name, next.line},
                          .texts = {client.input.substr(0, next.size)},
                          .continues_transaction = next.continues_transaction,
                          .access = next.access,
                          .locks_rows = next.locks_rows,
                          .line = model::line_of_words({next.line})};
        // Chunks and compression may hide a key.
        if (next.http && !client.request.texts.front().ends_with(next.http->body))
            client.request.texts.push_back(next.http->body);
        if (next.name == "request" || next.name == "HTTP/2 call") has_unnamed_steps_ = true;
        return &client.request;
    }

    void execute(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        const Namer::Request next = std::exchange(client.next, std::nullopt).value();
        std::string bytes =
            next.replacement.empty() ? client.input.substr(0, next.size) : next.replacement;
        if (options_.before_send) options_.before_send(bytes);
        client.server.value().send(bytes);
        bytes_ += bytes.size();
        client.input.erase(0, next.size);
        client.is_running = next.has_reply;
        client.result.reset();
        client.expected_until = real_now() + (next.has_reply ? possible_reply : rest_of_reply);
    }

    std::optional<Response> reply(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        receive(client);
        if (client.is_running && !client.result && !has_ended(client) && !gets_no_reply(client))
            return {};
        client.is_running = false;
        const Namer::Reply result = client.result.value_or(Namer::Reply());
        return Response{.bytes = std::exchange(client.received, {}),
                        .content = result.summary,
                        .changed_data = result.changed_data,
                        .closes = has_ended(client),
                        .line = result.summary};
    }

    Response unasked(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        receive(client);
        if (client.namer) client.received += client.namer->take_interim_reply();
        return {.bytes = std::exchange(client.received, {}), .closes = has_ended(client)};
    }

    std::string unparsed(ConnectionId connection) const override {
        const std::unique_ptr<Namer>& namer = clients_.at(connection).namer;
        return namer && !options_.allows_unparsed ? namer->unparsed() : "";
    }

    std::vector<Socket> sockets() const override {
        std::vector<Socket> all;
        for (const auto& [connection, client] : clients_)
            if (client.server) all.push_back(client.server->watched());
        return all;
    }

    bool owes_reply() const override {
        return std::ranges::any_of(clients_, [&](const auto& each) {
            const Client& client = each.second;
            if (client.namer && client.namer->owes_interim_reply()) return true;
            return client.server && (client.server->has_input() ||
                                     (!options_.is_service && real_now() < client.expected_until));
        });
    }

    bool has_orphaned_requests() override {
        std::erase_if(orphans_, [](auto& orphan) {
            auto& [server, deadline] = orphan;
            return !server.receive().empty() || server.has_ended() || real_now() > deadline;
        });
        return !orphans_.empty();
    }

    const std::vector<model::Place>& places() override { return no_places_; }

    std::vector<std::string> notes() const override {
        std::vector<std::string> notes;
        if (has_unnamed_steps_)
            notes.push_back(
                fmt::format("redeliver cannot read all requests to {}, so it counts them by turn",
                            options_.is_service ? "the services" : options_.name));
        if (!tunnel_.empty())
            notes.push_back(fmt::format(
                "{} opens a tunnel, such as a WebSocket, whose messages are not tested", tunnel_));
        return notes;
    }

    const model::http::Request* http_request(ConnectionId connection) const {
        const std::optional<Namer::Request>& next = clients_.at(connection).next;
        return next && next->http ? &*next->http : nullptr;
    }
    std::shared_ptr<const model::http::Reply> http_reply(ConnectionId connection) const {
        return clients_.at(connection).result.value_or(Namer::Reply()).http;
    }

    std::uint64_t bytes() const { return bytes_; }

private:
    using Texts = std::map<std::string, std::string>;
    struct Client {
        std::optional<ServerSocket> server;
        /// Until then, a real server may be about to send something.
        Moment expected_until = {};
        std::unique_ptr<Namer> namer = {};
        std::string input = {};
        std::optional<Namer::Request> next = {};
        model::Request request = {};
        bool is_running = false;
        std::optional<Namer::Reply> result = {};
        std::string received = {};
    };

    static bool has_ended(const Client& client) {
        return !client.server || client.server->has_ended();
    }

    /// A client that goes on was not waiting. Frames that keep a connection alive are short.
    bool gets_no_reply(const Client& client) const {
        if (client.namer->knows_replies()) return false;
        constexpr std::size_t longest_ping = 64;
        return client.input.size() > longest_ping ||
               (!options_.is_service && real_now() > client.expected_until);
    }

    void receive(Client& client) {
        std::string bytes = client.server ? client.server->receive() : "";
        if (bytes.empty()) return;
        bytes_ += bytes.size();
        if (!client.namer && is_mysql_greeting(bytes))
            client.namer = mysql_namer(options_.accepts_any_password ? MysqlPassword::removed
                                                                     : MysqlPassword::passed_on);
        if (auto result = client.namer ? client.namer->hear(bytes) : std::nullopt)
            client.result = std::move(result);
        if (client.namer && tunnel_.empty()) tunnel_ = client.namer->tunnel();
        if (!client.is_running || client.result) client.expected_until = real_now() + rest_of_reply;
        client.received += bytes;
        if (client.received.size() > model::max_input_bytes)
            throw model::ProtocolViolation(
                fmt::format("asked for a reply of more than {} MiB, which is the limit",
                            model::max_input_bytes >> 20U));
    }

    RelayOptions options_;
    std::map<ConnectionId, Client> clients_;
    /// The last request of a client that is gone may still take effect.
    std::vector<std::pair<ServerSocket, Moment>> orphans_;
    std::vector<model::Place> no_places_;
    bool has_unnamed_steps_ = false;
    /// The request that has opened the first one.
    std::string tunnel_;
    std::uint64_t bytes_ = 0;
};

}  // namespace

std::unique_ptr<model::Server> relay(RelayOptions options) {
    return std::make_unique<Relay>(std::move(options));
}

std::unique_ptr<model::Server> relay_to_port(std::uint16_t port) {
    const auto connect = [port](std::uint16_t) {
        std::optional<ServerSocket> socket = ServerSocket::to_loopback("127.0.0.1", port);
        if (!socket)
            throw NotTestable(fmt::format("--relay: cannot connect to 127.0.0.1:{}: {}", port,
                                          system_error_text()));
        return socket;
    };
    connect(port);
    return relay({.name = fmt::format("port {}", port),
                  .connect = connect,
                  .usual_ports = {port},
                  .allows_unparsed = true});
}

std::uint64_t relayed_bytes(const model::Server& relay) {
    return dynamic_cast<const Relay&>(relay).bytes();
}

const model::http::Request* http_request_of(const model::Server& relay, ConnectionId connection) {
    return dynamic_cast<const Relay&>(relay).http_request(connection);
}

std::shared_ptr<const model::http::Reply> http_reply_of(const model::Server& relay,
                                                        ConnectionId connection) {
    return dynamic_cast<const Relay&>(relay).http_reply(connection);
}

}  // namespace redeliver::tester
