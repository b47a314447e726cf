#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "model/database/server/output.h"
#include "model/database/server/server.h"
#include "model/database/statements/prepared.h"
#include "model/steps.h"
#include "sim/exchange.h"
#include "sim/node.h"
#include "sim/world.h"

namespace redeliver::scenarios {

/// Hears everything that the model is sent, in order, so that a real server can be sent the same.
class Witness {
public:
    virtual ~Witness() = default;
    virtual void began(const model::database::Server& server) = 0;
    virtual void submitted(model::database::SessionId session,
                           const model::database::Statement& statement, sim::WallTime now) = 0;
    virtual void disconnected(model::database::SessionId session, sim::WallTime now) = 0;
    /// The server has restarted or failed over.
    virtual void lost(sim::WallTime now) = 0;
};

/// What a client sends: a statement, or values for one that the service has prepared.
struct DatabaseRequest {
    model::database::Prepared* prepared = nullptr;
    std::size_t parameters = 0;
    std::array<model::database::Value, model::database::Prepared::max_parameters> values;
    model::database::Statement statement;  ///< Unless one is prepared.

    /// To be written to.
    model::database::Statement& unprepared() {
        prepared = nullptr;
        return statement;
    }
    template <class... Each>
    void execute(model::database::Prepared& which, const Each&... each) {
        static_assert(sizeof...(Each) <= model::database::Prepared::max_parameters);
        prepared = &which;
        parameters = sizeof...(Each);
        [[maybe_unused]] model::database::Value* value = values.data();
        ((*value++ = model::database::Value(each)), ...);
    }
};

/// The database model on a node: feeds it what arrives and sends its results. What a committed
/// change means is for whoever knows the tables to report.
class DatabaseService : public sim::Service, public sim::Obedient {
public:
    /// Whether the replica that takes over in a failover has all that was answered.
    enum class Replica : std::uint8_t { lags, keeps_up };

    DatabaseService(sim::World& world, model::database::Schema schema,
                    const model::database::Configuration& configuration, Replica replica);
    ~DatabaseService() override;

    /// Once the node exists.
    void attach(sim::NodeId node) { node_ = node; }
    /// Before the first statement: it keeps what it takes to crash, or to fail over with this lag.
    void prepare_to_lose(sim::Duration lag) {
        server_.retain(server_.configuration().wal_flush_interval + lag);
    }
    /// From now on; it must outlive the service.
    void tell(Witness& witness) {
        witness_ = &witness;
        witness.began(server_);
    }
    sim::NodeId node() const { return node_; }

    sim::Exchanges<DatabaseRequest, model::database::Result>& exchanges() { return exchanges_; }
    const model::database::Server& server() const { return server_; }

    void on_request(sim::ExchangeId exchange) override;
    void on_disconnect(sim::SessionNumber session) override;
    void on_timer() override;
    void on_crash(sim::CrashOf of) override;
    void on_clock_step() override { arm_timer(); }
    void on_failover(sim::Duration lag) override;
    // What somebody else does to it; see scenarios/story/orders.h.
    bool understands(std::string_view words) const override;
    bool obey(std::string_view words, sim::Duration lasts) override;
    void relent(std::string_view words) override;
    /// Counts the calls that may have changed the model.
    std::uint64_t changes() const { return changes_; }

    std::uint64_t digest() const override { return server_.digest(); }

protected:
    struct Session {
        sim::ExchangeId exchange;
        sim::NodeId client = sim::NodeId::none;
        sim::Subject about = sim::Subject::none;  ///< Of the request it waits for.
    };

    sim::World& world() { return world_; }
    Session& session(model::database::SessionId id) {
        const auto number = static_cast<std::size_t>(id);
        if (number >= sessions_.size()) [[unlikely]]
            make_room_for(number);
        return sessions_[number];
    }
    /// Records what somebody should know of it.
    virtual void report(const model::database::Event& event) = 0;
    void report_rollback(const model::database::RolledBack& event);

private:
    void submit_for_stranger(const model::database::Statement& statement);
    [[gnu::noinline]] void make_room_for(std::size_t session);
    void forget_strangers() { lock_holders_ = takers_ = 0; }
    bool submit(model::database::SessionId id, const DatabaseRequest& request,
                model::database::Result& answer);
    [[gnu::noinline]] void deliver();
    void report_events();
    [[gnu::noinline]] void report_failure(const Session& client, model::database::SqlState state);
    [[gnu::noinline]] void send_replies();
    [[gnu::noinline]] void arm_timer();

    sim::World& world_;
    Replica replica_;
    sim::NodeId node_ = sim::NodeId::none;
    bool may_have_deadline_ = false;  // There was one, or somebody has waited since.
    std::uint64_t changes_ = 0;
    Witness* witness_ = nullptr;
    std::uint32_t lock_holders_ = 0;  // Orders that last.
    std::uint32_t takers_ = 0;
    model::database::Server server_;
    model::database::Output out_;
    sim::Exchanges<DatabaseRequest, model::database::Result> exchanges_;
    std::vector<Session> sessions_;
};

}  // namespace redeliver::scenarios
