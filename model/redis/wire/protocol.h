#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/redis/wire/backend.h"
#include "model/redis/wire/places.h"
#include "model/redis/wire/reads.h"
#include "model/server.h"

namespace redeliver::model::redis::wire {

/// The Redis server that workers connect to in `redeliver test`. It accepts any user, password and
/// database number.
///
/// No command blocks in the backend. Instead, this class holds a blocking read as a waiting request
/// until there is something to return. So `redeliver test` decides which worker gets a message, and
/// no timeout depends on the backend's clock.
class RedisProtocol final : public model::Server, public Inbox {
public:
    struct Options {
        /// Where `publish` puts messages. By default, the first stream read with XREADGROUP.
        std::optional<std::string> stream = {};
        /// False if the user's own command (`--publish`) publishes the messages.
        bool publishes = true;
    };

    RedisProtocol(std::unique_ptr<Backend> backend, Options options);

    std::string_view name() const override { return "Redis"; }
    std::string description() const override;
    std::string_view address_variable() const override { return "REDIS_URL"; }
    std::map<std::string, std::string> environment(std::uint16_t port) const override;
    std::map<std::string, std::string> placeholders(std::uint16_t port) const override;

    void open(ConnectionId connection, std::uint16_t port) override;
    void feed(ConnectionId connection, std::string_view bytes) override;
    std::size_t buffered(ConnectionId connection) const override;
    const Request* request(ConnectionId connection) override;
    void execute(ConnectionId connection) override;
    std::optional<Response> reply(ConnectionId connection) override;
    Response unasked(ConnectionId connection) override { return backend_->pushed(connection); }
    void close(ConnectionId connection) override;
    std::string unparsed(ConnectionId connection) const override;
    std::vector<Socket> sockets() const override { return backend_->sockets(); }

    void inject(std::string_view fault, ConnectionId connection) override;
    void heal(std::string_view fault) override;
    const std::vector<Place>& places() override;
    std::vector<Table> tables() override;
    void next_trial() override { trial_began_ = now_; }
    std::vector<std::string> notes() const override { return {notes_.begin(), notes_.end()}; }
    std::vector<std::string> refusals() const override;

    Inbox* inbox() override { return this; }
    DeliveryStyle style() const override { return {.has_bodies = false}; }
    bool can_publish() const override { return source_.has_value(); }
    std::string why_cannot_publish() const override;
    std::vector<std::string> inputs() const override;
    Item publish(const MessageFields& fields, const std::string& input) override;
    bool has_own_clock() override { return backend_->has_own_clock(); }
    void set_time(sim::WallTime now) override;
    void rewind(sim::WallTime now) override;
    void checkpoint() override { backend_->checkpoint(databases_); }
    void roll_back() override;
    void keep_start_state() override { backend_->keep_start_state(databases_); }
    bool restore_start_state() override;
    std::vector<std::uint16_t> usual_ports() const override { return {6379}; }
    bool can_undo() const override { return backend_->is_real(); }
    void clear(const std::vector<Place>& places) override;
    void reset() override;

    /// Registers an observer, which is notified until it is destroyed.
    void add_observer(std::weak_ptr<DataObserver> observer) {
        observers_.push_back(std::move(observer));
    }
    /// Use the backend only to read data. A write would bypass this class's caches.
    Backend& backend() { return *backend_; }
    const std::set<std::uint32_t>& databases() const { return databases_; }
    WallMillis now() const { return to_millis(now_); }
    /// Whether a client has ever named this key in a blocking read or pop, or in XREADGROUP.
    bool is_queue(std::uint32_t database, const std::string& key) const {
        return queues_.contains({database, key});
    }

private:
    /// The commands between MULTI and EXEC.
    struct Transaction {
        std::vector<std::string> commands = {};
        /// The `shape`, `texts` and `item_ids` of all queued commands, concatenated.
        Request parts = {};
        std::vector<ExecutedCommand> queued = {};
    };

    struct Client {
        enum class Replies : std::uint8_t { on, off, skip_next };

        resp::RequestReader reader;
        bool has_sent = false;
        std::uint32_t database = 0;
        bool speaks_resp3 = false;
        Replies replies = Replies::on;
        /// The reply to the client's CLIENT ID. Another client can pass it to CLIENT UNBLOCK.
        std::optional<std::int64_t> id = {};
        std::optional<Transaction> transaction = {};
        /// The client's last command that the built-in Redis does not know. A real server may know
        /// it. Setup commands such as SUBSCRIBE count only inside a transaction.
        std::string unknown_command = {};

        // The current request. `words` is empty if there is none.
        Words words = {};
        Request request = {};
        std::optional<StreamRead> read = {};
        std::optional<BlockingPop> pop = {};
        bool is_unblocked = false;
        /// The `version_` at which `predict` last worked out what the request would return.
        std::optional<std::uint64_t> predicted_for = {};
        std::optional<Response> reply = {};
    };

    // Defined in requests.cpp. These classify a request and predict its result.
    void describe(Client& client);
    void describe_script(const Words& words, Request& request);
    void describe_stream_command(Client& client);
    void predict(Client& client);
    void learn_group(const ReadGroup& group);

    Response call(ConnectionId connection, Client& client);
    std::vector<std::shared_ptr<DataObserver>> observers();
    std::optional<Response> call_about_connection(ConnectionId connection, Client& client);
    std::uint32_t database_for(std::int64_t number);
    const Snapshot& data(std::uint32_t database);
    void data_changed();
    bool is_unchanged_by_time() const;

    std::unique_ptr<Backend> backend_;
    Options options_;
    std::map<ConnectionId, Client> clients_;
    std::vector<std::weak_ptr<DataObserver>> observers_;
    sim::WallTime now_{};
    sim::WallTime trial_began_ = sim::wall_start;

    std::set<std::uint32_t> databases_ = {0};
    /// The backend's database for each large number that a client has selected.
    std::map<std::int64_t, std::uint32_t> renumbered_;
    /// The source code of the Lua scripts, keyed by SHA-1.
    std::map<std::string, std::string> scripts_;
    std::set<ReadGroup> read_groups_;
    std::set<std::pair<std::uint32_t, std::string>> queues_;
    std::optional<ReadGroup> source_;
    bool creates_group_ = false;

    /// Incremented when the data changes or the clock moves far enough. `predict` then runs again
    /// for the current requests.
    std::uint64_t version_ = 0;
    sim::WallTime cached_at_{};
    std::map<std::uint32_t, Snapshot> snapshots_;
    std::optional<std::vector<Place>> places_;
    /// The cached result of `Backend::changes` after the last command. Empty if it may be stale.
    std::optional<std::uint64_t> changes_;
    /// Whether a command or script may have set an expiry on a hash field, as HEXPIRE does.
    /// Snapshots do not show those expiry times.
    bool may_fields_expire_ = false;

    std::set<std::string> notes_;
    std::set<std::string> unknown_commands_;
};

}  // namespace redeliver::model::redis::wire
