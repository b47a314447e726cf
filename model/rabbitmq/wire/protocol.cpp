// The part of `RabbitmqProtocol` that executes requests, injects faults and handles time.

#include "model/rabbitmq/wire/protocol.h"

#include <algorithm>

#include "model/rabbitmq/wire/faults.h"
#include "model/rabbitmq/wire/rabbitmq_protocol.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

std::string url_of(std::uint16_t port) {
    return "amqp://guest:guest@127.0.0.1:" + std::to_string(port);
}

void take_output(Connection& connection, Response& response) {
    response.bytes = std::exchange(connection.output, {});
    response.closes = connection.state == Connection::State::closed;
}

}  // namespace

std::unique_ptr<model::Server> rabbitmq_protocol(const Options& options) {
    return std::make_unique<RabbitmqProtocol>(options);
}

std::map<std::string, std::string> RabbitmqProtocol::environment(std::uint16_t port) const {
    std::map<std::string, std::string> variables = {{"AMQP_URL", url_of(port)},
                                                    {"RABBITMQ_URL", url_of(port)},
                                                    {"SPRING_RABBITMQ_HOST", "127.0.0.1"},
                                                    {"SPRING_RABBITMQ_PORT", std::to_string(port)}};
    // The variable overrides Celery's own broker setting, which may name Redis. So set it only if
    // the user has chosen RabbitMQ.
    if (options_.is_chosen) variables["CELERY_BROKER_URL"] = url_of(port);
    return variables;
}

std::map<std::string, std::string> RabbitmqProtocol::placeholders(std::uint16_t port) const {
    return {{"{amqp}", url_of(port)}, {"{host}", "127.0.0.1"}, {"{port}", std::to_string(port)}};
}

void RabbitmqProtocol::open(ConnectionId connection, std::uint16_t port) {
    clients_[connection].connection = &server_.open(port);
}

void RabbitmqProtocol::close(ConnectionId connection) {
    const auto client = clients_.extract(connection);
    if (!client) return;
    server_.close(*client.mapped().connection);
    finish_change();
}

void RabbitmqProtocol::abandon(ConnectionId connection) {
    Connection* const own = clients_.extract(connection).mapped().connection;
    own->abandoned_at = server_.heartbeat_time();
    own->is_blocked = false;
    abandoned_.push_back(own);
    finish_change();
}

void RabbitmqProtocol::serve_abandoned() {
    std::erase_if(abandoned_, [&](Connection* connection) {
        const bool is_over =
            connection->state == Connection::State::closed ||
            server_.heartbeat_time() - *connection->abandoned_at >= tcp_retransmission_timeout;
        if (is_over) server_.close(*connection);
        return is_over;
    });
    for (Connection* const connection : abandoned_) {
        for (const auto& [number, channel] : connection->channels)
            for (const auto& [tag, consumer] : channel.consumers)
                while (server_.node().consumers().contains(consumer) && server_.deliver(consumer)) {
                }
        connection->output.clear();
    }
}

void RabbitmqProtocol::next_trial() {
    unrouted_.clear();
    server_.new_takebacks();
    server_.reset_heartbeat_timeouts();
    for (Connection* const connection : std::exchange(abandoned_, {})) server_.close(*connection);
    finish_change();
}

void RabbitmqProtocol::time_out_client(std::uint16_t port) {
    for (const auto& [id, connection] : server_.connections())
        if (connection.port == port) server_.drop(id);
    finish_change();
}

void RabbitmqProtocol::feed(ConnectionId connection, std::string_view bytes) {
    Client& client = clients_.at(connection);
    client.reader.feed(bytes);
    client.connection->last_input = server_.heartbeat_time();
}

std::size_t RabbitmqProtocol::buffered(ConnectionId connection) const {
    const Client& client = clients_.at(connection);
    return client.reader.buffered() + (client.command ? 1 + client.command->body.size() : 0);
}

const Request* RabbitmqProtocol::request(ConnectionId connection) {
    Client& client = clients_.at(connection);
    if (!client.command) {
        client.command = client.reader.next();
        if (client.command) {
            client.request.reset();
            client.described_for.reset();
        }
    }
    if (client.described_for != version_) {
        client.described_for = version_;
        const ConsumerId offered = client.offered;
        std::optional<Request> next =
            client.command ? describe(*client.connection, *client.command) : describe_push(client);
        if (client.command && server_.blocks(*client.connection, *client.command))
            next->role = Request::Role::waiting;
        const bool is_same = client.request && client.offered == offered;
        if (next) next->identity = is_same ? client.request->identity : ++last_identity_;
        client.request = std::move(next);
    }
    return client.request ? &*client.request : nullptr;
}

void RabbitmqProtocol::inject(std::string_view fault, ConnectionId connection) {
    const Request* const next = request(connection);
    if (!next || !next->faults.contains(fault)) return;
    if (fault == faults::blocked.name)
        server_.set_blocked(*clients_.at(connection).connection, true);
    else
        clients_.at(connection).fault = fault;
}

void RabbitmqProtocol::strike(std::string_view fault, const Client& client) {
    const Node& node = server_.node();
    const ChannelId channel = client.command
                                  ? client.connection->channel_id(client.command->channel)
                                  : node.consumers().at(client.offered).channel;
    if (fault == faults::failed.name)
        return wire::Server::fail_publish(*client.connection, *client.command);
    if (fault == faults::restarts.name) return server_.restart();
    if (fault == faults::timed_out.name) return server_.time_out(channel, std::chrono::minutes{30});
    for (auto next = node.consumers().begin(); next != node.consumers().end();)
        if (const auto& [id, consumer] = *next++;
            consumer.channel == channel &&
            server_.work_queues().name_of(consumer.queue) == client.request->target)
            server_.cancel(id);
    // Still execute the client's ack or nack. A cancel leaves the delivery on its channel, where it
    // would otherwise stay unacknowledged.
    if (client.command) server_.execute(*client.connection, *client.command);
}

void RabbitmqProtocol::execute(ConnectionId connection) {
    Client& client = clients_.at(connection);
    // Keep the request that the trial loop has chosen. Calling `request` again could replace it
    // with input that has arrived since.
    if (!client.request) request(connection);
    client.response = {};
    if (!client.request || client.request->role == Request::Role::waiting) return;
    const Request& step = *client.request;
    const auto fault = std::exchange(client.fault, {});
    if (options_.is_test && client.connection->is_blocked)
        server_.set_blocked(*client.connection, false);

    if (!client.command) {
        for (std::size_t i = 0; i < step.item_ids.size(); ++i) server_.deliver(client.offered);
        if (fault && server_.node().consumers().contains(client.offered)) strike(*fault, client);
    } else if (fault) {
        strike(*fault, client);
    } else {
        server_.execute(*client.connection, *client.command);
        if (step.produces) keep_if_unrouted(*client.connection, *client.command);
    }
    if (step.reads_published || step.joins_group) library_ = client.connection->product;

    Response& response = client.response;
    response.changed_data = finish_change();
    if (step.meaning == Request::Meaning::reads)
        response.line = line_of_words(step.item_ids);
    else if (step.role == Request::Role::ordinary)
        response.line = fault == faults::failed.name ? "basic.nack"
                        : response.changed_data      ? "OK"
                                                     : "changes nothing";
    response.content = response.line;
    if (!step.is_unanswered) take_output(*client.connection, response);
    client.command.reset();
    client.request.reset();
}

std::optional<Response> RabbitmqProtocol::reply(ConnectionId connection) {
    return std::exchange(clients_.at(connection).response, {});
}

Response RabbitmqProtocol::unasked(ConnectionId connection) {
    Connection& own = *clients_.at(connection).connection;
    if (own.is_congested && own.output.empty()) {
        server_.set_congested(own, false);
        finish_change();
    }
    Response response;
    take_output(own, response);
    return response;
}

bool RabbitmqProtocol::finish_change() {
    ++version_;
    serve_abandoned();
    const auto& queues = server_.node().queues();
    return std::ranges::any_of(server_.flush(), [&](const Event& event) {
        return queues.contains(event.queue) &&
               server_.work_queues().carries_work(queues.at(event.queue));
    });
}

void RabbitmqProtocol::set_time(sim::WallTime now) {
    if (now + server_.clock_ahead < server_.node().now()) rewind(now);
    server_.advance(now + server_.clock_ahead);
    finish_change();
}

TimeLimits RabbitmqProtocol::time_limits() {
    std::optional<sim::WallTime> next = server_.node().next_deadline();
    if (const auto heartbeat = server_.next_heartbeat(); heartbeat && !options_.is_test)
        next = std::min(next.value_or(*heartbeat), *heartbeat);
    if (next) *next -= server_.clock_ahead;
    std::optional<std::chrono::milliseconds> shortest;
    for (const auto& [id, connection] : server_.connections())
        // Let the clock jump by at most half a heartbeat timeout. Clients check their heartbeat
        // timer twice in each timeout, and may send a heartbeat only at the second check.
        if (const auto half = std::chrono::milliseconds{connection.heartbeat} / 2;
            half.count() > 0 && (!shortest || half < *shortest))
            shortest = half;
    // If a clock jump makes one heartbeat late, Go's client skips the next. The one after that is
    // due just before the broker would disconnect the client, so stop the jump 900 ms before that
    // limit.
    std::optional<std::chrono::milliseconds> to_last_chance;
    for (const auto& [id, connection] : server_.connections()) {
        const auto left =
            std::chrono::floor<std::chrono::milliseconds>(
                connection.last_input + 2 * connection.heartbeat - server_.heartbeat_time()) -
            std::chrono::milliseconds{900};
        if (left.count() > 0) to_last_chance = std::min(left, to_last_chance.value_or(left));
    }
    return {.next_deadline = next,
            .longest_jump = shortest,
            .longest_blind_jump = to_last_chance,
            .horizon = horizon_with_heartbeats};
}

std::vector<std::uint16_t> RabbitmqProtocol::pass_client_time(sim::Duration time) {
    const bool could_publish = can_publish();
    std::vector<std::uint16_t> ports = server_.pass_client_time(time);
    if (!ports.empty() || !abandoned_.empty() || can_publish() != could_publish) finish_change();
    return ports;
}

}  // namespace redeliver::model::rabbitmq::wire
