#pragma once

#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <string_view>
#include <vector>

#include "model/redis/part/info.h"
#include "model/redis/part/steps.h"
#include "model/redis/protocol/output.h"
#include "model/redis/protocol/shared_command.h"
#include "model/redis/server/server.h"
#include "sim/exchange.h"
#include "sim/node.h"
#include "sim/world.h"

namespace redeliver::model {

/// What a client sends at once: one command, or several down the same connection (MULTI … EXEC),
/// of which the last reply is the answer.
struct RedisRequest {
    boost::container::small_vector<redis::Command, 1> commands;
    /// What is sent where there are no commands. An XAUTOCLAIM that finds nothing, and has come to
    /// the end, may then be answered with NilArray.
    redis::SharedCommand shared = {};
};

/// Labels tie an entry to the run it is about; the harness's own, invisible to actors.
constexpr std::uint64_t label_of(sim::Subject run) { return static_cast<std::uint32_t>(run); }
constexpr std::uint64_t dead_letter_label_of(sim::Subject run) {
    return label_of(run) | (std::uint64_t{1} << 32);
}

/// A real server beside the model. It is sent whatever the model is sent, at the same simulated
/// time, and clients get its replies instead of the model's. The events, which no real server
/// tells, stay the model's: so a counterpart also says where the two disagree.
class Counterpart {
public:
    virtual ~Counterpart() = default;
    /// The model is about to be sent this.
    virtual void send(redis::SessionId session, const redis::Command& command,
                      sim::WallTime now) = 0;
    /// The model replied to the session's oldest command without reply; so does the counterpart.
    virtual redis::Reply receive(redis::SessionId session, sim::WallTime now,
                                 const redis::Reply& modelled) = 0;
    virtual void disconnect(redis::SessionId session) = 0;
};

/// The broker model on a node: feeds it what arrives, reports its events as steps, sends its
/// replies.
class RedisService final : public sim::Service, public sim::Obedient, public Part {
public:
    RedisService(sim::World& world, const redis::Configuration& configuration);
    ~RedisService() override;

    /// Once the node exists.
    void attach(sim::NodeId node) { node_ = node; }
    /// Before the first command: it keeps what it takes to crash, or to fail over with this lag.
    void prepare_to_lose(sim::Duration lag);
    /// From now on clients hear this server, which must outlive the service. It neither crashes nor
    /// fails over: those faults are the model's alone.
    void speak_for(Counterpart& counterpart) { counterpart_ = &counterpart; }
    sim::NodeId node() const { return node_; }

    sim::Exchanges<RedisRequest, redis::Reply>& exchanges() { return exchanges_; }
    const redis::Server& server() const { return server_; }
    /// Carries out what comes from outside the system, at once and whatever befalls the network.
    void submit_from_outside(const redis::Command& command) { submit_for_operator(command); }
    /// Runs one command of a script and returns its reply. The script records its own steps.
    redis::Reply call(const redis::Command& command);
    /// Clients that it owes an answer, those that asked first first.
    std::vector<sim::NodeId> waiting() const;
    redis::Snapshot snapshot() const { return server_.snapshot(world_.wall_now(node_)); }

    void on_request(sim::ExchangeId exchange) override;
    void on_disconnect(sim::SessionNumber number) override;
    void on_timer() override;
    void on_crash(sim::CrashOf of) override;
    void on_clock_step() override { arm_timer(server_.deadline_or_never()); }
    void on_failover(sim::Duration lag) override;
    // What an operator does; see model/redis/part/orders.h.
    bool understands(std::string_view words) const override;
    bool obey(std::string_view words, sim::Duration lasts) override;
    void relent(std::string_view words) override;

    const PartInfo& info() const override { return redis_part(); }
    void tables(std::vector<Table>& all) const override;
    std::optional<Backlog> backlog() const override;
    static Backlog backlog_of(const redis::Snapshot& data);
    /// Counts the calls that may have changed the model.
    std::uint64_t changes() const override { return changes_; }

    std::uint64_t digest() const override { return server_.digest(); }

private:
    /// A client of one connection, and the request that it waits for.
    struct Session {
        sim::ExchangeId exchange;
        redis::Reply* answer = nullptr;  ///< Where the client will look for it.
        std::uint32_t asked = 0;         ///< How many requests came before.
        std::uint32_t replies_to_come = 0;
        sim::StepNumber told = sim::no_step;  ///< The last step of this call that concerns it.
        sim::NodeId client = sim::NodeId::none;
    };

    Session& session(std::uint64_t number);
    [[gnu::noinline]] void add_sessions(std::uint64_t number);
    bool limit_memory(std::uint64_t bytes);
    void lift_memory_limit();
    void submit_for_operator(const redis::Command& command);
    [[gnu::noinline]] void serve_all(redis::SessionId id, RedisRequest& request, sim::WallTime now);
    void deliver();
    void report(const redis::Event& event);
    template <sim::Payload P>
    void record(std::uint64_t by, std::uint64_t label, const P& what);
    void report_forgotten(const redis::Forgotten& event);
    /// The server has a reply for it, because of what it was told or else of `cause`. Whether that
    /// is the answer which it waits for.
    bool turn_to(Session& client, sim::StepNumber cause);
    void answer(const Session& client, redis::Reply& reply);
    void answer_nothing(const Session& client, std::uint64_t content);
    void follow_deadline();
    void arm_timer(sim::WallTime deadline);
    sim::Name name(redis::Name name);
    [[gnu::noinline]] sim::Name learn_name(redis::Name name);
    EntryKey key(const redis::EntryRef& entry);

    sim::World& world_;
    sim::NodeId node_ = sim::NodeId::none;
    std::uint64_t changes_ = 0;
    std::uint32_t requests_ = 0;
    Counterpart* counterpart_ = nullptr;
    std::uint32_t memory_limits_ = 0;  // Orders that last.
    /// The deadline that the node's timer stands for.
    sim::WallTime armed_for_ = sim::WallTime::max();
    // What most replies hash to.
    std::uint64_t nothing_read_ = redis::hash(redis::NilArray{});
    std::uint64_t nothing_claimed_ = redis::hash(redis::Autoclaimed{});
    redis::Server server_;
    redis::Output out_;
    sim::Exchanges<RedisRequest, redis::Reply> exchanges_;
    std::vector<Session> sessions_;
    std::vector<sim::Name> names_;  // By the server's own numbers.
};

}  // namespace redeliver::model
