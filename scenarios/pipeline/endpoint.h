#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "scenarios/own/system_context.h"
#include "sim/inbox.h"

namespace redeliver::pipeline {

struct Request {
    MessageId message = MessageId::none;
    /// The idempotency key, or 0.
    std::uint64_t key = 0;
    std::uint32_t child = 0;
};

/// `rejected` is a permanent error, so a retry cannot help. `refused` means that no connection was
/// made.
enum class Answer : std::uint8_t { ok, failed, rejected, refused };

/// The limit on a service's concurrent calls, because each needs its own stack. Further calls wait.
inline constexpr std::uint32_t most_calls = 2000;

/// A node that serves requests: either a service, or one process of the request handler. It starts
/// a new thread only when all its threads are busy.
class Endpoint {
public:
    using Inbox = sim::Inbox<Request, Answer>;
    /// Serves one request, and calls `answer` for it.
    using Serve = std::function<void(const Inbox::Received&)>;
    /// Called each time the node starts. It returns a factory that creates one Serve per thread.
    using Start = std::function<std::function<Serve()>()>;

    Endpoint(System& system, std::string name, scenarios::Role role, std::uint32_t most_threads,
             Start start)
        : world_(system.world()), most_threads_(most_threads), start_(std::move(start)) {
        const auto boot = [this, &system](sim::World& world, sim::NodeId node) {
            world.spawn(node, [this, &system](sim::Process& self) {
                threads_ = idle_ = 1;
                system.system_context().run(self, [this] { run_thread(start_()); });
            });
        };
        node_ = system.system_context().add_node(
            {.name = std::move(name), .boot = boot, .service = &inbox_}, role);
    }
    Endpoint(const Endpoint&) = delete;
    Endpoint& operator=(const Endpoint&) = delete;

    /// Opens a connection from the calling process's node to this endpoint.
    sim::ConnectionId connect() {
        return world_.network().connect(sim::Process::current()->node(), node_);
    }
    /// Sends a request and waits for the answer. Returns nullopt if no answer arrives.
    std::optional<Answer> call(sim::ConnectionId connection, sim::OperationKind operation,
                               Request request, Duration timeout) {
        const auto outcome = sim::request(*sim::Process::current(), inbox_.exchanges(),
                                          {.connection = connection,
                                           .operation = operation,
                                           .subject = request.message,
                                           .timeout = timeout},
                                          request);
        if (outcome.refused()) return Answer::refused;
        return outcome.arrived() ? std::optional(outcome.value()) : std::nullopt;
    }
    void answer(const Inbox::Received& request, Answer result) {
        inbox_.reply(*sim::Process::current(), request, result);
    }

private:
    void run_thread(const std::function<Serve()>& make_serve) {
        const Serve serve = make_serve();
        while (const auto request = inbox_.receive(*sim::Process::current())) {
            if (--idle_ == 0 && threads_ < most_threads_) {
                ++threads_;
                ++idle_;
                System::spawn([this, make_serve] { run_thread(make_serve); });
            }
            serve(*request);
            ++idle_;
        }
    }

    sim::World& world_;
    std::uint32_t most_threads_;
    Start start_;
    Inbox inbox_{world_, [](const Answer& each) { return static_cast<std::uint64_t>(each); }};
    sim::NodeId node_ = sim::NodeId::none;
    std::uint32_t threads_ = 0;
    std::uint32_t idle_ = 0;
};

}  // namespace redeliver::pipeline
