#pragma once

#include "model/outlet.h"
#include "model/rabbitmq/wire/server.h"

namespace redeliver::model::rabbitmq::wire {

/// Adapts the RabbitMQ server to the trial loop's interface. Under `redeliver test`, each delivery
/// from a work queue (see `WorkQueues`) is presented as a request, although the client never sent
/// one. The loop thus decides when it happens and to whom.
class RabbitmqProtocol final : public model::Server, public Inbox, public Outlet {
public:
    explicit RabbitmqProtocol(const Options& options) : options_(options), server_(options) {}

    std::string_view name() const override { return "RabbitMQ"; }
    std::string description() const override;
    std::string_view address_variable() const override { return "AMQP_URL"; }
    std::map<std::string, std::string> environment(std::uint16_t port) const override;
    std::map<std::string, std::string> placeholders(std::uint16_t port) const override;
    std::vector<std::string> notes() const override { return server_.notes(); }
    std::vector<std::string> worker_notes() const override;
    std::vector<std::string> refusals() const override { return server_.refusals(); }

    void open(ConnectionId connection, std::uint16_t port) override;
    void feed(ConnectionId connection, std::string_view bytes) override;
    std::size_t buffered(ConnectionId connection) const override;
    const Request* request(ConnectionId connection) override;
    void inject(std::string_view fault, ConnectionId connection) override;
    void execute(ConnectionId connection) override;
    std::optional<Response> reply(ConnectionId connection) override;
    Response unasked(ConnectionId connection) override;
    void close(ConnectionId connection) override;
    void abandon(ConnectionId connection) override;
    void time_out_client(std::uint16_t port) override;
    std::vector<Takeback> new_takebacks() override { return server_.new_takebacks(); }

    Inbox* inbox() override { return this; }
    DeliveryStyle style() const override {
        return {.is_tracked = true, .redelivers = true, .pushes = true};
    }
    bool can_publish() const override { return source().has_value(); }
    std::string why_cannot_publish() const override;
    std::vector<std::string> inputs() const override { return server_.work_queues().read(); }
    Item publish(const MessageFields& fields, const std::string& input) override;
    const std::vector<Place>& places() override;
    std::vector<OutgoingMessage> outgoing() override;
    void clear(const std::vector<Place>& places) override;
    void reset() override;
    bool restore_start_state() override;
    std::vector<std::uint16_t> usual_ports() const override { return {5672}; }

    void set_time(sim::WallTime now) override;
    void rewind(sim::WallTime now) override { server_.clock_ahead = server_.node().now() - now; }
    TimeLimits time_limits() override;
    std::vector<std::uint16_t> pass_client_time(sim::Duration time) override;
    void next_trial() override;

private:
    struct Client {
        Connection* connection = nullptr;
        CommandReader reader = {};
        /// The client's next command, if one has arrived. Without one, the current request is a
        /// delivery to the consumer `offered`, or else a wait for messages.
        std::optional<Command> command = {};
        ConsumerId offered = 0;
        std::optional<Request> request = {};
        std::optional<std::uint64_t> described_for = {};
        std::optional<std::string_view> fault = {};
        Response response = {};
    };

    /// The queue to which `redeliver test` publishes its messages. It is known once a worker has
    /// read it.
    std::optional<std::string> source() const;
    bool is_source(const std::string& queue) const;
    bool suits_as_source(const std::string& queue) const;

    Request describe(const Connection& connection, const Command& command) const;
    void describe_settlement(const Connection& connection, const Command& command,
                             Request& request) const;
    void describe_publish(const Channel& channel, const Command& command, Request& request) const;
    void describe_get(const std::string& name, Request& request) const;
    /// Returns the client's pending delivery as a request, and sets `client.offered`. Without a
    /// deliverable message, returns a waiting request, or nullopt if no consumer reads a work
    /// queue. Under `redeliver serve`, it always returns nullopt.
    std::optional<Request> describe_push(Client& client) const;
    void keep_if_unrouted(const Connection& connection, const Command& publish);
    void strike(std::string_view fault, const Client& client);
    /// Keeps delivering to half-open connections until they time out. No client gets those
    /// messages.
    void serve_abandoned();
    /// Call this after any change to the server. Returns whether a message in a work queue was
    /// affected.
    bool finish_change();

    Options options_;
    wire::Server server_;
    std::map<ConnectionId, Client> clients_;
    std::vector<Connection*> abandoned_;
    /// Grows with every change to the server, so that each `Client::request` is rebuilt after a
    /// change.
    std::uint64_t version_ = 0;
    std::uint64_t last_identity_ = 0;
    std::string library_;
    std::vector<Place> places_;
    /// The messages of this trial that an exchange routed to no queue. A message is left out if it
    /// matches a binding that a temporary queue had earlier.
    std::vector<OutgoingMessage> unrouted_;
};

/// Formats a message id for `Item::id`.
inline std::string item_id(MessageId id) { return "amqp-" + std::to_string(id); }

}  // namespace redeliver::model::rabbitmq::wire
