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

/// A client's request: one command, or several pipelined ones such as MULTI … EXEC. The client gets
/// only the reply to the last command.
struct RedisRequest {
    boost::container::small_vector<redis::Command, 1> commands;
    /// A prebuilt command that is sent if `commands` is empty. If it is an XAUTOCLAIM that finds
    /// nothing and reaches the end of the pending list, the reply may be NilArray.
    redis::SharedCommand shared = {};
};

/// Returns the label that links a stream entry to its message. Only the simulator sees labels: the
/// simulated clients do not.
constexpr std::uint64_t label_of(sim::Subject run) { return static_cast<std::uint32_t>(run); }
constexpr std::uint64_t dead_letter_label_of(sim::Subject run) {
    return label_of(run) | (std::uint64_t{1} << 32);
}

/// A real Redis server that runs next to the model. It gets the same commands at the same simulated
/// time, and clients get its replies instead of the model's. Events still come from the model,
/// because a real server emits none. So a counterpart must also report where the two disagree.
class Counterpart {
public:
    virtual ~Counterpart() = default;
    /// Sends the real server a command that the model is about to get.
    virtual void send(redis::SessionId session, const redis::Command& command,
                      sim::WallTime now) = 0;
    /// Returns the real server's reply to the session's oldest unanswered command. `modelled` is
    /// the model's reply to that command.
    virtual redis::Reply receive(redis::SessionId session, sim::WallTime now,
                                 const redis::Reply& modelled) = 0;
    virtual void disconnect(redis::SessionId session) = 0;
};

/// Runs the Redis model on a simulated node: passes requests to it, records its events as steps,
/// and sends its replies.
class RedisService final : public sim::Service, public sim::Obedient, public Part {
public:
    RedisService(sim::World& world, const redis::Configuration& configuration);
    ~RedisService() override;

    /// Sets the node that the service runs on. Call it after the node has been created.
    void attach(sim::NodeId node) { node_ = node; }
    /// Makes the server keep enough history to undo writes in a crash, or in a failover to a
    /// replica with this lag. Call it before the first command.
    void prepare_to_lose(sim::Duration lag);
    /// Gives clients the replies of this real server instead of the model's. It must outlive the
    /// service. Crashes and failovers affect only the model, not the real server.
    void speak_for(Counterpart& counterpart) { counterpart_ = &counterpart; }
    sim::NodeId node() const { return node_; }

    sim::Exchanges<RedisRequest, redis::Reply>& exchanges() { return exchanges_; }
    const redis::Server& server() const { return server_; }
    /// Executes a command from outside the simulated system at once. Network faults do not affect
    /// it.
    void submit_from_outside(const redis::Command& command) { submit_for_operator(command); }
    /// Runs one command of a script and returns its reply. The removal of a stream entry is not
    /// recorded as a step, so the script must record that itself.
    redis::Reply call(const redis::Command& command);
    /// Like `call`, but in the session of the client that sent `exchange`, so its WATCH applies and
    /// the steps are its own.
    redis::Reply call_as_client(sim::ExchangeId exchange, const redis::Command& command);
    /// Returns the clients that are waiting for a reply, oldest request first.
    std::vector<sim::NodeId> waiting() const;
    redis::Snapshot snapshot() const { return server_.snapshot(world_.wall_now(node_)); }

    void on_request(sim::ExchangeId exchange) override;
    void on_disconnect(sim::SessionNumber number) override;
    void on_timer() override;
    void on_crash(sim::CrashOf of) override;
    void on_clock_step() override { arm_timer(server_.deadline_or_never()); }
    void on_failover(sim::Duration lag) override;
    // Admin commands: see model/redis/part/orders.h.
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
    /// The client of one connection, and its current request.
    struct Session {
        sim::ExchangeId exchange;
        redis::Reply* answer = nullptr;  ///< The slot from which the client reads the reply.
        std::uint32_t asked = 0;         ///< The request's sequence number among all clients.
        std::uint32_t replies_to_come = 0;
        /// The last step that was recorded for this client since its previous reply. It becomes the
        /// cause of the next reply.
        sim::StepNumber told = sim::no_step;
        sim::NodeId client = sim::NodeId::none;
    };

    Session& session(std::uint64_t number);
    [[gnu::noinline]] void add_sessions(std::uint64_t number);
    bool limit_memory(std::uint64_t bytes);
    void lift_memory_limit();
    void submit_for_operator(const redis::Command& command);
    redis::Reply submit_without_blocking(redis::SessionId id, const redis::Command& command);
    [[gnu::noinline]] void serve_all(redis::SessionId id, RedisRequest& request, sim::WallTime now);
    void deliver();
    void report(const redis::Event& event);
    template <sim::Payload P>
    void record(std::uint64_t by, std::uint64_t label, const P& what);
    void report_forgotten(const redis::Forgotten& event);
    /// Counts one reply to the client, and sets the step that the timeline shows as its cause:
    /// `client.told`, or else `cause`. Returns whether this is the final reply, and the client
    /// still waits for it.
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
    std::uint32_t memory_limits_ = 0;  // The number of active admin commands that limit memory.
    /// The deadline for which the node's timer is set.
    sim::WallTime armed_for_ = sim::WallTime::max();
    // The precomputed hashes of the two most common replies, which are both empty.
    std::uint64_t nothing_read_ = redis::hash(redis::NilArray{});
    std::uint64_t nothing_claimed_ = redis::hash(redis::Autoclaimed{});
    redis::Server server_;
    redis::Output out_;
    sim::Exchanges<RedisRequest, redis::Reply> exchanges_;
    std::vector<Session> sessions_;
    /// Maps each redis::Name, by its number, to the simulator's name for the same text.
    std::vector<sim::Name> names_;
};

}  // namespace redeliver::model
