#include "tester/world/servers/postgres_proxy.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "tester/durations.h"
#include "tester/evidence/server_faults.h"
#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/server_socket.h"
#include "tester/world/servers/postgres_answers.h"
#include "tester/world/servers/postgres_deadlock.h"
#include "tester/world/servers/postgres_reader.h"

namespace redeliver::tester {
namespace {

using model::ConnectionId;
using model::Response;

std::optional<ServerSocket> connect_to(const std::string& host, std::uint16_t port) {
    const auto in_folder = [&](const std::string& folder) {
        return ServerSocket::to_path(fmt::format("{}/.s.PGSQL.{}", folder, port));
    };
    if (host.starts_with('/')) return in_folder(host);
    if (!host.empty() && host != "localhost") return ServerSocket::to_loopback(host, port);
    auto socket = host.empty() ? in_folder("/var/run/postgresql")
                               : ServerSocket::to_loopback("127.0.0.1", port);
    if (socket) return socket;
    return host.empty() ? in_folder("/tmp") : ServerSocket::to_loopback("::1", port);
}

class PostgresProxy final : public model::Server {
public:
    PostgresProxy(DatabaseAddress database, DatabaseClock clock, OnPostgresRequest before_send)
        : database_(std::move(database)), clock_(clock), before_send_(std::move(before_send)) {}

    std::string_view name() const override { return "PostgreSQL"; }
    std::map<std::string, std::string> environment(std::uint16_t port) const override {
        return database_.environment_by_way_of(port);
    }
    std::map<std::string, std::string> placeholders(std::uint16_t port) const override {
        return {{"{database}", database_.url_by_way_of(port)}};
    }

    std::vector<std::uint16_t> usual_ports() const override { return {database_.port()}; }
    model::TlsStart tls_start(std::uint16_t /*port*/) const override {
        return model::TlsStart::postgres;
    }

    void open(ConnectionId connection, std::uint16_t /*port*/) override {
        auto server = connect_to(database_.host(), database_.port());
        if (!server)
            throw NotTestable(fmt::format("--postgres: cannot connect to {}: {}",
                                          database_.url_without_password(), system_error_text()));
        clients_.emplace(connection, Client{std::move(*server)});
    }

    void close(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        insists_on_tls_ |= client.reader.has_only_asked_for_encryption();
        client.server.finish();
        orphans_.push_back(std::move(client.server));
        clients_.erase(connection);
        has_orphaned_requests();
    }

    void feed(ConnectionId connection, std::string_view bytes) override {
        clients_.at(connection).reader.feed(bytes);
    }
    std::size_t buffered(ConnectionId connection) const override {
        return clients_.at(connection).reader.buffered();
    }

    const model::Request* request(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        if (client.next) return &client.next->request;
        client.next = client.reader.next();
        const std::string greeting = client.reader.take_greeting();
        has_plain_client_ |= !greeting.empty();
        client.server.send(greeting);
        if (!greeting.empty()) client.owed_since = real_now();
        if (!client.next) return nullptr;
        model::Request& request = client.next->request;
        request.continues_transaction = client.answers.is_in_transaction();
        // In a pipeline without BEGIN, it is the Sync that commits the statements before it.
        if (request.name.empty() && client.next->has_sync && client.answers.commits_at_sync()) {
            request.shape = {request.name = "COMMIT"};
            request.access = model::Access::commits;
        }
        if (request.name.empty()) request.role = model::Request::Role::setup;
        for (const char* const verb : {"INSERT ", "UPDATE ", "DELETE "})
            if (request.name.starts_with(verb)) request.faults = {postgres_faults().front().name};
        return &request;
    }

    void inject(std::string_view /*fault*/, ConnectionId connection) override {
        Client& client = clients_.at(connection);
        client.next.value().bytes = with_failing_statement(client.next.value().bytes);
        client.has_deadlock = true;
    }

    void execute(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        if (before_send_) before_send_(*client.next);
        client.listens |= !client.next->channels.listened.empty();
        client.answers.expect(client.next->bytes);
        client.server.send(client.next->bytes);
        client.next.reset();
    }

    std::optional<Response> reply(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        receive(client);
        if (!client.answers.is_complete() && !client.server.has_ended()) return {};
        Response reply = client.answers.take_result();
        // A service that sends many notifications is at work, and must not pass for one that spins.
        reply.changed_data |= clock_ != DatabaseClock::real && reply.content.ends_with("NOTIFY");
        reply.bytes = std::exchange(client.received, {});
        if (std::exchange(client.has_deadlock, false)) {
            reply.bytes = with_deadlock_error(reply.bytes);
            reply.line = "ERROR: deadlock detected";
        }
        reply.closes = client.server.has_ended();
        if (!client.answers.is_in_transaction()) flush_notifications(&client);
        return reply;
    }

    Response unasked(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        if (client.reader.wants_encryption()) return {.bytes = "N"};
        receive(client);
        return {.bytes = std::exchange(client.received, {}), .closes = client.server.has_ended()};
    }

    std::vector<Socket> sockets() const override {
        std::vector<Socket> all;
        all.reserve(clients_.size());
        for (const auto& [connection, client] : clients_) all.push_back(client.server.watched());
        return all;
    }

    bool has_orphaned_requests() override {
        for (ServerSocket& server : orphans_) server.receive();
        if (std::erase_if(orphans_, [](const ServerSocket& server) { return server.has_ended(); }) >
            0)
            flush_notifications(nullptr);
        return !orphans_.empty();
    }

    bool has_own_clock() override { return false; }
    bool has_skipped_time_of_day() const override { return clock_ == DatabaseClock::skipped; }

    bool owes_reply() const override {
        // A server that never answers must not stop the workers' time for ever.
        const auto oldest = real_now() - timing::owed_reply;
        return std::ranges::any_of(
            clients_, [&](const auto& each) { return each.second.owed_since > oldest; });
    }

    /// A slow query looks the same from here, so only the server can tell.
    std::optional<bool> waits_for_lock(ConnectionId connection) override {
        if (!can_ask_) return {};
        const std::string query = fmt::format(
            "select cardinality(pg_blocking_pids(pid)) > 0 from pg_stat_activity "
            "where pid = {}",
            clients_.at(connection).answers.backend_pid());
        const Printed printed =
            run_shell(command_of_query(query, database_), timing::lock_query, {});
        // There may be no psql, or a connection pooler may have made up the process id.
        can_ask_ = printed.exit_code == 0 && !printed.text.empty();
        if (!can_ask_) return {};
        return printed.text.starts_with('t');
    }

    const std::vector<model::Place>& places() override { return no_places_; }

    std::vector<std::string> notes() const override {
        if (clock_ != DatabaseClock::ignores_ours) return {};
        return {
            "the private PostgreSQL ignores the preloaded clock, so work that waits for its time "
            "looks lost: TMPDIR must allow programs to run, and have no blank in its path"};
    }

    std::vector<std::string> refusals() const override {
        if (!insists_on_tls_ || has_plain_client_) return {};
        return {"a worker connects to PostgreSQL only with TLS: add --tls"};
    }

private:
    struct Client {
        ServerSocket server;
        PostgresReader reader = {};
        PostgresAnswers answers = {};
        std::optional<PostgresReader::Batch> next = {};
        std::string received = {};
        /// Set from a message of the login, or our own Sync, until the server's answer.
        std::optional<Moment> owed_since = {};
        bool listens = false;
        bool has_deadlock = false;
    };

    /// A listener's own server process sends it notifications, some time after their commit. It
    /// does so before it answers a Sync, so time stands still until that answer.
    void flush_notifications(const Client* sender) {
        if (clock_ == DatabaseClock::real) return;
        for (auto& [connection, client] : clients_) {
            if (&client == sender || !client.listens || !client.answers.is_idle() ||
                client.server.has_ended())
                continue;
            client.server.send(std::string_view("S\0\0\0\4", 5));
            client.answers.expect_own_sync();
            client.owed_since = real_now();
        }
    }

    static void receive(Client& client) {
        const std::string bytes = client.server.receive();
        client.received += client.answers.feed(bytes);
        if ((!bytes.empty() && !client.answers.awaits_own_sync()) || client.server.has_ended())
            client.owed_since.reset();
        // A server that cannot fork reports that in an older format.
        if (client.server.has_ended()) client.received += client.answers.take_rest();
        if (client.received.size() + client.answers.buffered() > model::max_input_bytes)
            throw model::ProtocolViolation(
                fmt::format("asked PostgreSQL for a result of more than {} MiB, which is the limit",
                            model::max_input_bytes >> 20U));
    }

    DatabaseAddress database_;
    DatabaseClock clock_;
    OnPostgresRequest before_send_;
    std::map<ConnectionId, Client> clients_;
    /// Connections of clients that are gone. Their last statement may still commit.
    std::vector<ServerSocket> orphans_;
    std::vector<model::Place> no_places_;
    bool can_ask_ = true;
    bool insists_on_tls_ = false;
    bool has_plain_client_ = false;
};

}  // namespace

std::unique_ptr<model::Server> postgres_proxy(DatabaseAddress database, DatabaseClock clock,
                                              OnPostgresRequest before_send) {
    return std::make_unique<PostgresProxy>(std::move(database), clock, std::move(before_send));
}

ShellCommand command_of_query(const std::string& query, const DatabaseAddress& database) {
    std::map<std::string, std::string> environment = database.environment_for_psql();
    environment["REDELIVER_QUERY"] = query;
    return {.text = R"(exec psql -XAtwqc "$REDELIVER_QUERY" -d "$REDELIVER_DATABASE")",
            .environment = std::move(environment),
            .name = "psql"};
}

}  // namespace redeliver::tester
