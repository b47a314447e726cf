#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "model/database/part/info.h"
#include "model/database/part/steps.h"
#include "model/database/server/output.h"
#include "model/database/server/server.h"
#include "model/database/statements/prepared.h"
#include "sim/exchange.h"
#include "sim/node.h"
#include "sim/world.h"

namespace redeliver::model {

/// Observes the statements, disconnects and restarts of the database model, in order, so that they
/// can be replayed on a real server.
class Witness {
public:
    virtual ~Witness() = default;
    virtual void began(const database::Server& server) = 0;
    virtual void submitted(database::SessionId session, const database::Statement& statement,
                           sim::WallTime now) = 0;
    virtual void disconnected(database::SessionId session, sim::WallTime now) = 0;
    /// The server has restarted or failed over.
    virtual void lost(sim::WallTime now) = 0;
};

/// A client's request: a statement, the parameter values for a prepared statement, or a batch.
struct DatabaseRequest {
    database::Prepared* prepared = nullptr;
    std::size_t parameters = 0;
    std::array<database::Value, database::Prepared::max_parameters> values;
    database::Statement statement;  ///< Used only if `prepared` is null.
    /// If not empty, these statements are executed instead, in order and up to the first error. The
    /// result has one row per successful statement, which holds the number of affected rows.
    std::vector<database::Statement> batch;

    /// Switches the request to an unprepared statement, and returns it for the caller to fill in.
    database::Statement& unprepared() {
        prepared = nullptr;
        return statement;
    }
    template <class... Each>
    void execute(database::Prepared& which, const Each&... each) {
        static_assert(sizeof...(Each) <= database::Prepared::max_parameters);
        prepared = &which;
        parameters = sizeof...(Each);
        // NOLINTNEXTLINE(misc-const-correctness): only an empty pack writes nothing.
        [[maybe_unused]] database::Value* value = values.data();
        ((*value++ = database::Value(each)), ...);
    }
};

/// Runs the database model on a simulated node: passes requests to it and sends back the results. A
/// subclass that knows the schema reports what each committed change means.
class DatabaseService : public sim::Service, public sim::Obedient, public Part {
public:
    /// Whether the replica that is promoted in a failover has every acknowledged commit.
    enum class Replica : std::uint8_t { lags, keeps_up };

    DatabaseService(sim::World& world, database::Schema schema,
                    const database::Configuration& configuration, Replica replica);
    ~DatabaseService() override;

    /// Sets the node that the service runs on. Call it after the node has been created.
    void attach(sim::NodeId node) { node_ = node; }
    /// Makes the server keep enough history to undo commits in a crash, or in a failover to a
    /// replica with this lag. Call it before the first statement.
    void prepare_to_lose(sim::Duration lag) {
        server_.retain(server_.configuration().wal_flush_interval + lag);
    }
    /// Loads initial data before the trial. The statement is dated a year back, so that no failover
    /// loses it. Returns how the statement has ended.
    database::SqlState load(const database::Statement& statement);
    /// Registers the witness, which must outlive the service.
    void tell(Witness& witness) {
        witness_ = &witness;
        witness.began(server_);
    }
    sim::NodeId node() const { return node_; }

    sim::Exchanges<DatabaseRequest, database::Result>& exchanges() { return exchanges_; }
    const database::Server& server() const { return server_; }
    void draw_serial_ids(database::Statement& statement) { server_.draw_serial_ids(statement); }

    void on_request(sim::ExchangeId exchange) override;
    void on_disconnect(sim::SessionNumber number) override;
    void on_timer() override;
    void on_crash(sim::CrashOf of) override;
    void on_clock_step() override { arm_timer(); }
    void on_failover(sim::Duration lag) override;
    // Admin commands: see model/database/part/orders.h.
    bool understands(std::string_view words) const override;
    bool obey(std::string_view words, sim::Duration lasts) override;
    void relent(std::string_view words) override;

    const PartInfo& info() const override { return postgres_part(); }
    void tables(std::vector<Table>& all) const override;
    std::optional<Backlog> backlog() const override { return {}; }
    /// Counts the calls that may have changed the model.
    std::uint64_t changes() const override { return changes_; }

    std::uint64_t digest() const override { return server_.digest(); }

protected:
    struct Session {
        sim::ExchangeId exchange;
        sim::NodeId client = sim::NodeId::none;
        /// What the client's current request is about, usually a message.
        sim::Subject about = sim::Subject::none;
        /// The step in which the client sent that request.
        sim::StepNumber sent = sim::no_step;
    };

    sim::World& world() { return world_; }
    Session& session(database::SessionId id) {
        const auto number = static_cast<std::size_t>(id);
        if (number >= sessions_.size()) [[unlikely]]
            make_room_for(number);
        return sessions_[number];
    }
    /// Adds steps to the trial's timeline for a database event, such as a commit.
    virtual void report(const database::Event& event) = 0;
    /// Formats a column value for the state tables of a report.
    virtual std::string cell_text(std::size_t table, std::size_t column,
                                  const database::Value& value) const = 0;
    void report_rollback(const database::RolledBack& event);

private:
    /// A batch that the server has not answered yet.
    struct Batch {
        std::vector<database::Statement> statements;
        database::Result result = {};

        /// Adds the result of the next statement, and returns whether the batch is complete.
        bool add(const database::Result& next);
    };

    [[gnu::noinline]] void start_batch(database::SessionId id,
                                       std::vector<database::Statement>& statements);
    /// Executes the remaining statements, and returns whether the batch is complete. If it is not,
    /// a statement is waiting for a lock.
    bool continue_batch(database::SessionId id, Batch& batch);
    void send_reply(database::SessionId id, database::Result&& result);
    void submit_for_stranger(const database::Statement& statement);
    [[gnu::noinline]] void make_room_for(std::size_t session);
    void forget_strangers() { lock_holders_ = takers_ = 0; }
    bool submit(database::SessionId id, const DatabaseRequest& request, database::Result& answer);
    [[gnu::noinline]] void deliver();
    void report_events();
    [[gnu::noinline]] void report_failure(const Session& client, database::SqlState state);
    [[gnu::noinline]] void send_replies();
    [[gnu::noinline]] void arm_timer();

    sim::World& world_;
    Replica replica_;
    sim::NodeId node_ = sim::NodeId::none;
    /// Whether the server had a deadline at the last check, or a statement has begun to wait since.
    /// If not, `on_request` need not set the timer.
    bool may_have_deadline_ = false;
    std::uint64_t changes_ = 0;
    Witness* witness_ = nullptr;
    std::uint32_t lock_holders_ = 0;  // The number of active `hold_locks` admin commands.
    std::uint32_t takers_ = 0;
    database::Server server_;
    database::Output out_;
    sim::Exchanges<DatabaseRequest, database::Result> exchanges_;
    std::vector<Session> sessions_;
    std::map<database::SessionId, Batch> batches_;
};

}  // namespace redeliver::model
