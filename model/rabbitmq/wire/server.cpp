// The part of `Server` that handles connections and channels: the handshake, heartbeats, errors and
// closing.

#include "model/rabbitmq/wire/server.h"

#include <algorithm>

#include "model/rabbitmq/wire/arguments.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

using State = Connection::State;
constexpr std::size_t most_sentences = 100;

Writer start_arguments() {
    FieldTable capabilities;
    for (const char* const name :
         {"publisher_confirms", "basic.nack", "consumer_cancel_notify",
          "authentication_failure_close", "per_consumer_qos", "connection.blocked"})
        capabilities.push_back(flag_field(name, true));
    // Claim to be RabbitMQ 4.2, because Celery interprets basic.qos by the product and its version.
    return Writer()
        .number(0, 1)
        .number(9, 1)
        .table({table_field("capabilities", capabilities), text_field("product", "RabbitMQ"),
                text_field("version", "4.2.0"), text_field("platform", "redeliver")})
        .long_text("PLAIN AMQPLAIN")
        .long_text("en_US");
}

std::string library_of(const FieldTable& client_properties) {
    const auto property = [&](std::string_view name) {
        const Field* const field = find_field(client_properties, name);
        return field ? printable(field->text().substr(0, 60)) : "";
    };
    // The Java and .NET clients both report the product "RabbitMQ", so add their platform.
    std::string product = property("product");
    if (product == "RabbitMQ") product += " client for " + property("platform");
    return product;
}

/// Extracts the user name from the SASL mechanism and response in connection.start-ok.
std::string user_of(const std::string& mechanism, const std::string& response) {
    if (mechanism == "AMQPLAIN") {
        const FieldTable login = Reader(response).fields('F');
        const Field* const name = find_field(login, "LOGIN");
        return name ? name->bytes : "";
    }
    const std::size_t start = response.find('\0') + 1;
    return response.substr(start, response.find('\0', start) - start);
}

std::string reply_text(const Refusal& why) {
    return std::string(name_of(why.code)) + " - " + why.what();
}

Writer close_arguments(const Refusal& why, Method cause) {
    const auto id = static_cast<std::uint32_t>(cause);
    return Writer()
        .number(static_cast<std::uint16_t>(why.code), 2)
        .short_text(reply_text(why))
        .number(id / 1000, 2)
        .number(id % 1000, 2);
}

sim::WallTime heartbeat_due(const Connection& connection) {
    return connection.last_heartbeat + sim::Duration{connection.heartbeat} / 2;
}

bool has_heartbeats(const Connection& connection) {
    return connection.state == State::open && connection.heartbeat.count() > 0;
}

}  // namespace

void Connection::confirm(const Command& command, const Writer& arguments) {
    const auto ok = static_cast<Method>(static_cast<std::uint32_t>(command.method) + 1);
    if (!command.is_no_wait) send(command.channel, ok, arguments);
}

Server::Server(const Options& options) : options_(options), definitions_(options.definitions) {
    for (const std::string& name : options.queues)
        if (name.empty() || name.size() > 255 || name.starts_with("amq."))
            throw std::invalid_argument(
                quote(name) + " cannot name a queue: use 1 to 255 bytes, without the prefix amq.");
    reset();
}

void Server::reset() {
    while (!node_.queues().empty()) node_.delete_queue(node_.queues().begin()->first);
    node_.exchanges() = {};
    guessed_queues_.clear();
    guessed_exchanges_.clear();
    work_queues_.reset();
    definitions_.declare_in(node_);
    for (const std::string& name : options_.queues)
        if (!node_.queues().contains(name)) guess_queue(name);
}

Connection& Server::open(std::uint16_t port) {
    ++last_connection_;
    return connections_[last_connection_] = {last_connection_, port};
}

void Server::close(Connection& connection) {
    release(connection);
    connections_.erase(connections_.find(connection.id));
}

void Server::release(Connection& connection) {
    for (auto& [number, channel] : connection.channels) {
        node_.close_channel(connection.channel_id(number));
        channel.is_closing = true;
        channel.consumers.clear();
    }
    node_.close_connection(connection.id);
}

void Server::note(const std::string& sentence) {
    if (notes_.size() < most_sentences) notes_.insert(sentence);
}

std::vector<std::string> Server::notes() const {
    const std::vector<std::string>& of_file = definitions_.notes();
    const std::size_t shown = std::min(of_file.size(), most_sentences);
    std::vector<std::string> all(of_file.begin(),
                                 of_file.begin() + static_cast<std::ptrdiff_t>(shown));
    if (shown < of_file.size())
        all.push_back(std::to_string(of_file.size() - shown) +
                      " more notes about the definitions file are not shown");
    all.insert(all.end(), notes_.begin(), notes_.end());
    return all;
}

void Server::report(const std::string& problem, bool ends_test) {
    if (ends_test && options_.is_test) throw ProtocolViolation(printable(problem));
    const std::string line = (options_.is_test ? "a worker " : "a client ") + printable(problem);
    if (refusals_.size() < most_sentences && std::ranges::count(refusals_, line) == 0)
        refusals_.push_back(line);
}

void Server::execute(Connection& connection, const Command& command) {
    if (connection.state == State::closed) return;
    if (command.malformed) {
        report(std::string("sends malformed AMQP: ") + command.malformed->what(), true);
        close_connection(connection, *command.malformed, Method::header);
        connection.state = State::closed;
        return;
    }
    const bool closes =
        command.method == Method::connection_close || command.method == Method::connection_close_ok;
    if (connection.state == State::closing && !closes) return;
    try {
        if (command.channel == 0)
            on_connection(connection, command);
        else
            on_channel(connection, command);
    } catch (const Unsupported& unsupported) {
        report("sends " + name_of(command.method) + ", but " + unsupported.what(), true);
        close_connection(connection, unsupported, command.method);
    } catch (const Refusal& refusal) {
        const bool is_fatal = refusal.code >= Code::frame_error;
        if (is_fatal || options_.is_test)
            report("sends " + name_of(command.method) + " and gets " + reply_text(refusal), false);
        if (is_fatal)
            close_connection(connection, refusal, command.method);
        else
            close_channel(connection, command.channel, refusal, command.method);
    }
}

void Server::on_connection(Connection& connection, const Command& command) {
    const auto proceed = [&](State from, State to) {
        if (connection.state != from)
            throw Refusal(Code::command_invalid, "unexpected " + name_of(command.method));
        connection.state = to;
    };
    switch (command.method) {
    case Method::header:
        if (command.texts[0] == protocol_header) {
            proceed(State::fresh, State::started);
            return connection.send(0, Method::connection_start, start_arguments());
        }
        report("speaks another version of AMQP, such as 1.0: use a client for AMQP 0-9-1", true);
        connection.output += protocol_header;
        connection.state = State::closed;
        return;
    case Method::connection_start_ok:
        // The server accepts any user name and password.
        proceed(State::started, State::tuning);
        connection.user = user_of(command.texts[0], command.texts[1]);
        connection.product = library_of(command.table);
        if (const Field* const all = find_field(command.table, "capabilities");
            all && all->type == 'F') {
            const FieldTable capabilities = Reader(all->bytes).fields('F');
            connection.understands_cancel = flag_argument(capabilities, "consumer_cancel_notify");
            connection.understands_blocked = flag_argument(capabilities, "connection.blocked");
        }
        // Propose a heartbeat timeout of 60 s. If `redeliver test` is testing another broker's
        // clients, propose 0 (none), because it then skips time without regard to RabbitMQ's
        // heartbeats.
        return connection.send(0, Method::connection_tune,
                               Writer()
                                   .number(max_channel, 2)
                                   .number(max_frame_bytes, 4)
                                   .number(options_.is_test && !has_client_time() ? 0 : 60, 2));
    case Method::connection_tune_ok:
        proceed(State::tuning, State::tuned);
        if (const std::size_t size = command.numbers[1]; size != 0) {
            if (size < 4096 || size > max_frame_bytes)
                throw Refusal(Code::not_allowed, "frame_max must be from 4096 to 131072");
            connection.frame_max = size;
        }
        connection.heartbeat = std::chrono::seconds{command.numbers[2]};
        connection.last_heartbeat = connection.last_input = heartbeat_time();
        return;
    case Method::connection_open:
        // The model has one virtual host, so the name that the client asks for is ignored.
        proceed(State::tuned, State::open);
        return connection.confirm(command, Writer().short_text(""));
    case Method::connection_update_secret: return connection.confirm(command);
    case Method::connection_close: connection.confirm(command); [[fallthrough]];
    case Method::connection_close_ok: return drop(connection.id);
    default: throw Refusal(Code::command_invalid, "channel 0 is only for the class connection");
    }
}

void Server::on_channel(Connection& connection, const Command& command) {
    if (connection.state != State::open)
        throw Refusal(Code::channel_error, "the connection is not open yet");
    const auto found = connection.channels.find(command.channel);
    if (found == connection.channels.end()) {
        // Both sides may have closed the channel at the same time.
        if (command.method == Method::channel_close_ok) return;
        if (command.method != Method::channel_open)
            throw Refusal(Code::channel_error, "expected 'channel.open'");
        if (command.channel > max_channel)
            throw Refusal(Code::not_allowed, "the highest channel number is 2047");
        connection.channels[command.channel];
        return connection.confirm(command, Writer().long_text(""));
    }
    if (command.method == Method::channel_close || command.method == Method::channel_close_ok) {
        if (command.method == Method::channel_close) connection.confirm(command);
        node_.close_channel(connection.channel_id(command.channel));
        connection.channels.erase(found);
    } else if (!found->second.is_closing) {
        dispatch(connection, found->second, command);
    }
}

void Server::dispatch(Connection& connection, Channel& channel, const Command& command) {
    switch (command.method) {
    case Method::channel_open: throw Refusal(Code::channel_error, "second 'channel.open' seen");
    case Method::channel_flow:
        if (!command.bit(0)) throw Refusal(Code::not_implemented, "active=false");
        return connection.confirm(command, Writer().number(1, 1));
    case Method::exchange_declare: return declare_exchange(connection, command);
    case Method::exchange_delete:
        node_.exchanges().remove(command.texts[0], command.bit(0));
        return connection.confirm(command);
    case Method::queue_declare: return declare_queue(connection, channel, command);
    case Method::queue_bind:
    case Method::queue_unbind: return bind(connection, channel, command);
    case Method::queue_delete: return delete_queue(connection, channel, command);
    case Method::queue_purge:
        return connection.confirm(
            command,
            Writer().number(node_.purge(named_queue(connection, channel, command).name), 4));
    case Method::basic_qos:
        if (command.numbers[0] != 0) throw Refusal(Code::not_implemented, "prefetch_size!=0");
        node_.set_prefetch(connection.channel_id(command.channel),
                           static_cast<std::uint32_t>(command.numbers[1]), command.bit(0));
        return connection.confirm(command);
    case Method::basic_consume: return consume(connection, channel, command);
    case Method::basic_cancel:
        if (const auto consumer = channel.consumers.extract(command.texts[0]))
            node_.cancel(consumer.mapped());
        return connection.confirm(command, Writer().short_text(command.texts[0]));
    case Method::basic_cancel_ok: return;
    case Method::basic_publish: return publish(connection, command);
    case Method::basic_get: return get(connection, channel, command);
    case Method::basic_ack:
    case Method::basic_nack:
    case Method::basic_reject:
    case Method::basic_recover:
    case Method::basic_recover_async: return settle(connection, command);
    case Method::confirm_select: channel.confirms = true; return connection.confirm(command);
    case Method::tx_select:
    case Method::tx_commit:
    case Method::tx_rollback:
        throw Unsupported("redeliver has no AMQP transactions: use publisher confirms");
    case Method::exchange_bind:
    case Method::exchange_unbind:
        throw Unsupported("redeliver has no bindings between exchanges: bind the queue itself");
    default: throw Refusal(Code::command_invalid, "the class connection is only for channel 0");
    }
}

void Server::close_channel(Connection& connection, std::uint16_t number, const Refusal& why,
                           Method cause) {
    Channel& channel = connection.channels.at(number);
    if (std::exchange(channel.is_closing, true)) return;
    channel.consumers.clear();
    node_.close_channel(connection.channel_id(number));
    connection.send(number, Method::channel_close, close_arguments(why, cause));
}

void Server::close_connection(Connection& connection, const Refusal& why, Method cause) {
    if (connection.state >= State::closing) return;
    release(connection);
    connection.send(0, Method::connection_close, close_arguments(why, cause));
    connection.state = State::closing;
}

void Server::drop(OwnerId connection) {
    release(connections_.at(connection));
    connections_.at(connection).state = State::closed;
}

void Server::time_out(ChannelId channel, sim::Duration timeout) {
    const auto number = static_cast<std::uint16_t>(channel);
    close_channel(connection_of(channel), number,
                  {Code::precondition_failed,
                   "delivery acknowledgement on channel " + std::to_string(number) +
                       " timed out. Timeout value used: " +
                       std::to_string(timeout / std::chrono::milliseconds{1}) + " ms"},
                  Method::header);
}

void Server::restart() {
    for (auto& [id, connection] : connections_) {
        if (connection.state < State::open) drop(id);
        close_connection(
            connection,
            {Code::connection_forced, "broker forced connection closure with reason 'shutdown'"},
            Method::header);
    }
    node_.restart();
}

void Server::advance(sim::WallTime now) {
    node_.advance(now);
    if (!has_client_time()) exchange_heartbeats();
}

std::vector<std::uint16_t> Server::pass_client_time(sim::Duration time) {
    client_time_ += time;
    work_queues_.pass_time(time, node_);
    return has_client_time() ? exchange_heartbeats() : std::vector<std::uint16_t>();
}

void Server::reset_heartbeat_timeouts() {
    for (auto& [id, connection] : connections_) connection.last_input = heartbeat_time();
}

std::vector<std::uint16_t> Server::exchange_heartbeats() {
    const sim::WallTime now = heartbeat_time();
    const bool enforces = !options_.is_test || has_client_time();
    std::vector<std::uint16_t> dropped;
    for (auto& [id, connection] : connections_) {
        if (!has_heartbeats(connection) || now < heartbeat_due(connection)) continue;
        connection.last_heartbeat = now;
        if (!enforces || connection.is_blocked ||
            now - connection.last_input <= 2 * connection.heartbeat) {
            connection.output += heartbeat_frame();
            continue;
        }
        drop(id);
        if (connection.abandoned_at) continue;
        if (options_.is_test)
            report("sent nothing for two heartbeat timeouts of " +
                       std::to_string(connection.heartbeat.count()) +
                       " s, so RabbitMQ closed its connection",
                   false);
        dropped.push_back(connection.port);
    }
    return dropped;
}

std::optional<sim::WallTime> Server::next_heartbeat() const {
    std::optional<sim::WallTime> next;
    for (const auto& [id, connection] : connections_)
        if (has_heartbeats(connection) && (!next || heartbeat_due(connection) < *next))
            next = heartbeat_due(connection);
    return next;
}

}  // namespace redeliver::model::rabbitmq::wire
