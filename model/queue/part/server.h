#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/part.h"
#include "model/queue/part/steps.h"
#include "sim/ticket.h"

namespace redeliver::model::queue {

/// A message as a consumer gets it.
struct Received {
    sim::Subject message = sim::Subject::none;
    std::string body = {};
    /// Names the message in an acknowledgement: a delivery tag, or a part of a receipt handle.
    std::uint64_t tag = 0;
    /// The broker's count of the message's deliveries, including this one. Pulsar counts only the
    /// redeliveries that a consumer has asked for.
    std::uint32_t deliveries = 0;
};

struct Reply {
    bool is_ok = true;
    std::vector<Received> messages = {};
    /// A broker-specific result code, if the request has one.
    std::uint32_t code = 0;
};

/// Who has sent a request.
struct Caller {
    sim::NodeId node = sim::NodeId::none;
    sim::SessionNumber session = 0;
};

struct Request {
    /// Runs on the server. It must not refer to the client's stack, which a crash destroys.
    std::function<Reply(const Caller&)> execute = {};
    /// The timeout of a long poll. Until it ends, the server does not send a successful reply
    /// without messages. It runs `execute` again after each change instead.
    sim::Duration wait = {};
};

using Ticket = sim::Ticket<Request, Reply>;

/// What a broker needs from the system that it is part of.
struct Host {
    sim::World& world;
    std::function<sim::NodeId(const Part&, sim::NodeSpec)> add_node;
};

/// Returns the simulated process that is running. Throws std::logic_error outside an actor.
sim::Process& calling_process();

/// The base class of a simulated broker on one node. It handles requests, the timer and long polls.
/// A subclass supplies the broker's state machine.
class Server : public Part, public sim::Service {
public:
    std::uint64_t changes() const override { return changes_; }

protected:
    explicit Server(sim::World& world) : world_(world) {}
    /// Adds the broker's node to the system. Call it from the constructor of the final class.
    void add_node(const Host& host, std::string name);

    sim::World& world() const { return world_; }
    sim::NodeId node() const { return node_; }
    sim::WallTime wall_now() const { return world_.wall_now(node_); }
    std::optional<sim::Instant> instant_of(std::optional<sim::WallTime> time) const;

    sim::ConnectionId connect() const;
    /// Sends a request from the calling process to this broker. It overwrites `to.timeout`.
    Ticket send(sim::RequestTo to, Request request);

    struct Words {
        std::string_view verb;
        std::string_view queue = {};
        std::string_view why = {};
        std::uint32_t deliveries = 0;
    };
    template <Happening happening>
    void record(sim::NodeId actor, sim::Subject message, const Words& words) {
        world_.record(actor, message, Step<happening>{fields_of(words)});
    }

    /// Advances the state machine to the node's current time, and records the resulting events.
    virtual void advance() = 0;
    virtual std::optional<sim::WallTime> next_deadline() const = 0;
    /// Answers the long polls that have a result or have timed out, and sets the next timer.
    void settle();

    void on_request(sim::ExchangeId exchange) override;
    void on_disconnect(sim::SessionNumber) override {}
    void on_timer() override { settle(); }
    void on_clock_step() override { settle(); }
    void on_restart() override { settle(); }

private:
    struct Poll {
        sim::ExchangeId exchange;
        Caller caller;
        Request request;
        sim::Instant ends;
    };

    StepFields fields_of(const Words& words);
    /// Executes the request and sends its reply. Returns false if a long poll must keep waiting.
    bool serve(const Poll& poll);

    sim::World& world_;
    sim::NodeId node_ = sim::NodeId::none;
    sim::Exchanges<Request, Reply> exchanges_;
    std::vector<Poll> polls_;
    std::uint64_t changes_ = 0;
};

}  // namespace redeliver::model::queue
