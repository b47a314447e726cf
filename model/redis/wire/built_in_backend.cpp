#include "model/redis/wire/built_in_backend.h"

#include <algorithm>
#include <map>

#include "model/redis/resp/endpoint.h"
#include "sim/ascii.h"

namespace redeliver::model::redis::wire {
namespace {

class BuiltInBackend final : public Backend {
public:
    bool is_real() const override { return false; }

    void open(ConnectionId connection) override {
        clients_[connection] = {};
        connect(database(0), session_of(connection));
    }

    void close(ConnectionId connection) override {
        resp::Traffic ignored;
        database(clients_.at(connection).database)
            .disconnect(session_of(connection), now_, ignored);
        clients_.erase(connection);
    }

    Response call(ConnectionId connection, const Words& words) override {
        Client& client = clients_.at(connection);
        const std::string command = sim::upper_case(words.front());
        if (command == "SELECT" && words.size() == 2) return select(connection, words[1]);
        if (command == "HELLO" ||
            (command == "CLIENT" && words.size() > 1 && sim::upper_case(words[1]) == "SETNAME"))
            client.greetings[command] = words;
        return send(database(client.database), session_of(connection), words);
    }

    Response pushed(ConnectionId /*connection*/) override { return {}; }
    std::vector<model::Server::Socket> sockets() const override { return {}; }

    std::string ask(std::uint32_t number, const Words& words) override {
        return send(database(number), own_session, words).bytes;
    }

    Snapshot snapshot(std::uint32_t number) override {
        resp::Traffic ignored;
        database(number).advance(now_, ignored);
        return database(number).server().snapshot(now_);
    }

    std::uint64_t changes() override {
        std::uint64_t records = 0;
        for (auto& [number, endpoint] : databases_) records += endpoint.server().retained_records();
        return records;
    }

    bool has_own_clock() override { return true; }
    void set_time(sim::WallTime now) override { now_ = now; }

    void checkpoint(const std::set<std::uint32_t>& numbers) override {
        for (const std::uint32_t number : numbers)
            checkpoints_[number] = database(number).server().retained_records();
    }

    void roll_back() override {
        for (const auto& [number, records] : std::exchange(checkpoints_, {})) {
            Server& server = database(number).server();
            Output ignored;
            server.fail_over(server.retained_records() - records, now_, ignored);
        }
    }

    void forget_history() override {
        checkpoints_.clear();
        for (auto& [number, endpoint] : databases_) endpoint.server().forget_records(now_);
    }

private:
    struct Client {
        std::uint32_t database = 0;
        /// The client's HELLO and CLIENT SETNAME commands. Each database is a separate instance of
        /// the model, so they are replayed after a SELECT.
        std::map<std::string, Words> greetings = {};
    };

    static constexpr SessionId own_session{0};

    static SessionId session_of(ConnectionId connection) {
        return static_cast<SessionId>(connection);
    }

    resp::Endpoint& database(std::uint32_t number) {
        if (const auto found = databases_.find(number); found != databases_.end())
            return found->second;
        // Keep the whole write log of a trial, because a failover must be able to undo any write,
        // however far the clock has advanced.
        resp::Settings settings;
        settings.server.retained_time = std::chrono::hours{24 * 365 * 100};
        settings.server.retained_records = 100'000'000;
        resp::Endpoint& endpoint = databases_.try_emplace(number, settings).first->second;
        connect(endpoint, own_session);
        return endpoint;
    }

    void connect(resp::Endpoint& endpoint, SessionId session) const {
        resp::Traffic ignored;
        endpoint.connect(session, {.remote = "127.0.0.1:0", .local = "127.0.0.1:6379"}, now_,
                         ignored);
    }

    Response send(resp::Endpoint& endpoint, SessionId session, const Words& words) const {
        resp::Traffic traffic;
        endpoint.receive(session, encode(words), now_, traffic);
        Response reply;
        for (const auto& [to, bytes] : traffic.sent)
            if (to == session) reply.bytes += bytes;
        // An empty reply means that another client has killed this connection.
        reply.closes = reply.bytes.empty() || std::ranges::count(traffic.closed, session) > 0;
        return reply;
    }

    Response select(ConnectionId connection, const std::string& number) {
        Client& client = clients_.at(connection);
        const SessionId session = session_of(connection);
        const std::int64_t wanted = leading_number(number);
        const bool is_valid = wanted >= 0 && std::to_string(wanted) == number;
        if (!is_valid || database(client.database).server().is_in_transaction(session))
            return send(database(client.database), session, {"SELECT", number});
        resp::Traffic ignored;
        database(client.database).disconnect(session, now_, ignored);
        client.database = static_cast<std::uint32_t>(wanted);
        connect(database(client.database), session);
        for (const auto& [command, words] : client.greetings)
            send(database(client.database), session, words);
        return {.bytes = "+OK\r\n"};
    }

    sim::WallTime now_{};
    std::map<std::uint32_t, resp::Endpoint> databases_;
    std::map<ConnectionId, Client> clients_;
    std::map<std::uint32_t, std::uint64_t> checkpoints_;
};

}  // namespace

std::unique_ptr<Backend> built_in_backend() { return std::make_unique<BuiltInBackend>(); }

}  // namespace redeliver::model::redis::wire
