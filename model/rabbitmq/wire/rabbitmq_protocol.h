#pragma once

#include "model/outlet.h"
#include "model/rabbitmq/wire/server.h"

namespace redeliver::model::rabbitmq::wire {

/// The server as the trial loop sees it. In a test, a delivery is a request that the client never
/// sent, so that the loop decides when it happens and to whom.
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
        /// The request is this command if there is one, else a delivery to `offered`, else a wait.
        std::optional<Command> command = {};
        ConsumerId offered = 0;
        std::optional<Request> request = {};
        std::optional<std::uint64_t> described_for = {};
        std::optional<std::string_view> fault = {};
        Response response = {};
    };

    /// The queue for the test's messages, once a worker has read it.
    std::optional<std::string> source() const;
    bool is_source(const std::string& queue) const;
    bool suits_as_source(const std::string& queue) const;

    Request describe(const Connection& connection, const Command& command) const;
    void describe_settlement(const Connection& connection, const Command& command,
                             Request& request) const;
    void describe_publish(const Channel& channel, const Command& command, Request& request) const;
    void describe_get(const std::string& name, Request& request) const;
    /// A delivery, a wait, or nothing. It sets `offered`.
    std::optional<Request> describe_push(Client& client) const;
    void keep_if_unrouted(const Connection& connection, const Command& publish);
    void strike(std::string_view fault, const Client& client);
    /// They still get deliveries, which nobody sees.
    void serve_abandoned();
    /// Returns whether a message has moved.
    bool finish_change();

    Options options_;
    wire::Server server_;
    std::map<ConnectionId, Client> clients_;
    std::vector<Connection*> abandoned_;
    /// Grows with every change that may alter a request.
    std::uint64_t version_ = 0;
    std::uint64_t last_identity_ = 0;
    std::string library_;
    std::vector<Place> places_;
    /// What this trial has published to exchanges that had no queue for it.
    std::vector<OutgoingMessage> unrouted_;
};

/// As `Item::id`.
inline std::string item_id(MessageId id) { return "amqp-" + std::to_string(id); }

}  // namespace redeliver::model::rabbitmq::wire
