#pragma once

#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "scenarios/own/redis.h"
#include "scenarios/own/system_context.h"
#include "scenarios/own/waiting_line.h"
#include "sim/choices.h"
#include "sim/inbox.h"

namespace redeliver {

/// A custom request/reply service on its own node, such as a payment API or a mail server. Faults
/// can be injected before and after it handles a request, and at the requests and `work` calls of
/// its handlers.
///
/// Requests and replies are plain structs. The first string field of a request names the message
/// that the request is about, unless you define `std::string about(const Request&)`.
template <class Request, class Reply>
class Server {
public:
    using Handler = std::function<Reply(const Request&)>;

    /// The server handles up to `at_a_time` requests concurrently.
    Server(System& system, std::string name, int at_a_time = 8)
        : system_context_(system.system_context()),
          world_(system_context_.world()),
          name_(std::move(name)),
          inbox_(std::make_unique<Inbox>(world_, &hash_of)) {
        const auto boot = [this, at_a_time](sim::World& world, sim::NodeId node) {
            for (int handler = 0; handler < at_a_time; ++handler)
                world.spawn(node, [this](sim::Process& self) {
                    system_context_.run(self, [&] { serve(self); });
                });
        };
        node_ = system.system_context().add_node(
            {.name = name_, .boot = boot, .service = inbox_.get()}, scenarios::Role::service);
    }
    Server(const Server&) = delete;
    Server& operator=(const Server&) = delete;

    /// Registers the handler of an operation. Call this in the constructor of the system.
    void on(std::string_view operation, Handler handler) {
        handlers_[world_.operation(operation)] = std::move(handler);
    }

    /// A connection from one actor to the server. It carries one request at a time. Copies of a
    /// client share the connection.
    class Client {
    public:
        Client(Server& server, Duration timeout)
            : server_(server),
              connection_(
                  server.world_.network().connect(caller(server.name_).node(), server.node_)),
              timeout_(timeout) {}

        /// Blocks until the reply arrives, or the request is refused or lost. See Outcome.
        Outcome<Reply> call(std::string_view operation, Request request) {
            const own::OneAtATime::Turn turn(*turns_);
            return sim::request(
                caller(server_.name_), server_.inbox_->exchanges(),
                {.connection = connection_,
                 .operation = server_.number_of(operation),
                 .subject = server_.system_context_.subject(own::subject_in(request)),
                 .timeout = timeout_},
                std::move(request));
        }

    private:
        static sim::Process& caller(const std::string& server) {
            if (sim::Process* const self = sim::Process::current()) return *self;
            throw std::logic_error("only actors have clients of " + server +
                                   ": take it within one");
        }

        std::shared_ptr<own::OneAtATime> turns_ = std::make_shared<own::OneAtATime>();
        Server& server_;
        sim::ConnectionId connection_;
        Duration timeout_;
    };

    /// Creates a client for the calling actor.
    Client client(Duration timeout = std::chrono::seconds{1}) { return Client(*this, timeout); }

private:
    using Inbox = sim::Inbox<Request, Reply>;

    static std::uint64_t hash_of(const Reply& reply) {
        return sim::text_hash(own::value_text(reply));
    }

    sim::OperationKind number_of(std::string_view operation) const {
        for (const auto& [number, handler] : handlers_)
            if (world_.operations()[number] == operation) return number;
        throw std::logic_error(name_ + " has no handler for '" + std::string(operation) +
                               "': say server.on(\"" + std::string(operation) + "\", …)");
    }

    void serve(sim::Process& self) {
        while (auto received = inbox_->receive(self)) {
            Reply reply = handlers_.at(received->address.operation)(received->request);
            inbox_->reply(self, *received, std::move(reply));
        }
    }

    own::SystemContext& system_context_;
    sim::World& world_;
    std::string name_;
    std::unique_ptr<Inbox> inbox_;
    sim::NodeId node_ = sim::NodeId::none;
    std::map<sim::OperationKind, Handler> handlers_;
};

}  // namespace redeliver
