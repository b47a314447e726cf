#include "model/redis/wire/protocol.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "model/redis/part/tables.h"
#include "model/redis/wire/faults.h"
#include "model/redis/wire/step_names.h"
#include "sim/ascii.h"

namespace redeliver::model::redis::wire {
namespace {

constexpr std::string_view tls_handshake = "\x16\x03";
constexpr const char* ok = "+OK\r\n";

/// Formats a reply for reports: `(integer) 1`, `(error) …`, `(nil)`, or the reply's strings.
std::string reply_line(const Response& reply) {
    const std::string_view bytes = reply.bytes;
    if (bytes.empty()) return {};
    const std::string_view head = bytes.substr(1, bytes.find('\r') - 1);
    if (bytes.starts_with(':')) return fmt::format("(integer) {}", head);
    if (bytes.starts_with('-')) return fmt::format("(error) {}", head);
    if (bytes.starts_with('_') || head == "-1") return "(nil)";
    return line_of_words(reply.texts);
}

/// The parts of the data that `tables_of` shows, with all times moved by `shift`.
Snapshot shifted_streams_and_strings(const Snapshot& data, Milliseconds shift) {
    Snapshot shifted = {.streams = data.streams, .strings = data.strings};
    for (auto& [name, stream] : shifted.streams)
        for (GroupSnapshot& group : stream.groups) {
            for (PendingSnapshot& row : group.pending) row.delivered_at += shift;
            for (ConsumerSnapshot& consumer : group.consumers) consumer.seen_at += shift;
        }
    for (auto& [name, string] : shifted.strings)
        if (string.expires_at) *string.expires_at += shift;
    return shifted;
}

}  // namespace

RedisProtocol::RedisProtocol(std::unique_ptr<Backend> backend, Options options)
    : backend_(std::move(backend)), options_(std::move(options)) {}

std::string RedisProtocol::description() const {
    return backend_->is_real() ? "a real Redis server" : "the built-in Redis";
}

std::map<std::string, std::string> RedisProtocol::environment(std::uint16_t port) const {
    return {{"REDIS_URL", fmt::format("redis://127.0.0.1:{}", port)},
            {"REDIS_HOST", "127.0.0.1"},
            {"REDIS_PORT", std::to_string(port)}};
}

std::map<std::string, std::string> RedisProtocol::placeholders(std::uint16_t port) const {
    return {{"{host}", "127.0.0.1"}, {"{port}", std::to_string(port)}};
}

void RedisProtocol::open(ConnectionId connection, std::uint16_t /*port*/) {
    backend_->open(connection);
    clients_.emplace(connection,
                     Client{.reader = resp::RequestReader({.word_bytes = max_input_bytes})});
}

void RedisProtocol::close(ConnectionId connection) {
    backend_->close(connection);
    clients_.erase(connection);
}

std::string RedisProtocol::unparsed(ConnectionId connection) const {
    const std::string& command = clients_.at(connection).unknown_command;
    return command.empty() ? "" : fmt::format("the command {}, which needs --redis real", command);
}

void RedisProtocol::feed(ConnectionId connection, std::string_view bytes) {
    Client& client = clients_.at(connection);
    if (!std::exchange(client.has_sent, true) && bytes.starts_with(tls_handshake))
        throw ProtocolViolation("connects to Redis with TLS: add --tls");
    client.reader.feed(bytes);
}

std::size_t RedisProtocol::buffered(ConnectionId connection) const {
    return clients_.at(connection).reader.buffered();
}

const Request* RedisProtocol::request(ConnectionId connection) {
    Client& client = clients_.at(connection);
    if (client.words.empty()) {
        auto next = client.reader.next();
        if (!next) return nullptr;
        if (const auto* const error = std::get_if<resp::ProtocolError>(&*next))
            throw ProtocolViolation(
                fmt::format("sent Redis something that is not a command of at most {} MiB ({})",
                            max_input_bytes >> 20U, error->text));
        client.words = std::move(std::get<Words>(*next));
        client.predicted_for.reset();
        client.is_unblocked = false;
        describe(client);
    }
    if (client.predicted_for != version_) predict(client);
    return &client.request;
}

void RedisProtocol::execute(ConnectionId connection) {
    const bool may_write = request(connection)->role != Request::Role::setup;
    Client& client = clients_.at(connection);
    const Client::Replies replies = client.replies;
    if (replies == Client::Replies::skip_next) client.replies = Client::Replies::on;
    // Avoid calls of `changes` where possible: each costs a round trip to a real server.
    const bool only_reads =
        backend_->is_real() && (is_read_only(client.request.name) ||
                                (client.pop && client.request.role != Request::Role::ordinary));
    if (may_write && !only_reads && !(changes_ && backend_->is_real()))
        changes_ = backend_->changes();
    const bool is_observed = may_write && !observers().empty();
    if (is_observed && client.request.is_script) backend_->begin_trace();
    Response reply = call(connection, client);
    std::vector<ExecutedCommand> commands;
    if (is_observed)
        commands = client.request.is_script ? backend_->end_trace()
                   : client.transaction
                       ? std::move(client.transaction->queued)
                       : std::vector<ExecutedCommand>{{client.database, client.words}};
    for (ExecutedCommand& each : commands) each.words.front() = sim::upper_case(each.words.front());

    const std::string command = sim::upper_case(client.words.front());
    if (command == "MULTI" && reply.bytes == ok) client.transaction = Transaction{};
    if (command == "EXEC" || command == "DISCARD" || command == "RESET") client.transaction.reset();
    if (reply.bytes.starts_with("-ERR unknown command")) {
        unknown_commands_.insert(command);
        if (!backend_->is_real() && (may_write || client.transaction))
            client.unknown_command = command;
    }
    if (command == "SCRIPT" || command == "FUNCTION") changes_.reset();
    if (may_write) {
        reply.texts = strings_in(reply.bytes);
        reply.content = reply.bytes;
        reply.line = reply_line(reply);
        // Reading pending entries again counts as a delivery, but is not logged as a write.
        const bool delivers = client.read && !client.request.item_ids.empty();
        const auto changes = only_reads ? changes_ : backend_->changes();
        reply.changed_data = delivers || changes != changes_;
        if (reply.changed_data) data_changed();
        changes_ = changes;
        for (const auto& observer : observers()) observer->executed(commands, reply.changed_data);
    }
    if (replies != Client::Replies::on && client.request.name != "CLIENT REPLY")
        reply.bytes.clear();
    client.words.clear();
    client.reply = std::move(reply);
}

std::vector<std::shared_ptr<DataObserver>> RedisProtocol::observers() {
    std::erase_if(observers_, [](const auto& observer) { return observer.expired(); });
    return {observers_.begin(), observers_.end()};
}

Response RedisProtocol::call(ConnectionId connection, Client& client) {
    if (auto reply = call_about_connection(connection, client)) return std::move(*reply);
    if (client.read) return backend_->call(connection, client.read->without_block);
    if (client.pop && client.request.role != Request::Role::ordinary)
        return {.bytes = client.speaks_resp3 ? "_\r\n" : "*-1\r\n"};
    if (client.request.name == "WAIT" && client.words.size() == 3) {
        // There is no replica to wait for, and the timeout would need the clock to move.
        client.words[1] = "0";
    } else if (client.request.name == "WAITAOF" && client.words.size() == 4) {
        client.words[1] = client.words[2] = "0";
    }
    return backend_->call(connection, client.words);
}

/// Handles the commands that concern the connection, such as AUTH and SELECT. Returns the reply, or
/// nothing if the backend must still execute the command. May rewrite `client.words` first.
std::optional<Response> RedisProtocol::call_about_connection(ConnectionId connection,
                                                             Client& client) {
    Words& words = client.words;
    const std::string& name = client.request.name;
    if (name == "AUTH" && words.size() > 1) return Response{.bytes = ok};
    if (name == "HELLO") {
        const auto is_auth = [](const std::string& word) {
            return sim::upper_case(word) == "AUTH";
        };
        const auto auth = std::ranges::find_if(words, is_auth);
        if (words.end() - auth >= 3) words.erase(auth, auth + 3);
        if (words.size() > 1) client.speaks_resp3 = words[1] == "3";
    } else if (name == "SELECT" && words.size() == 2) {
        const std::int64_t number = leading_number(words[1]);
        if (number < 0 || std::to_string(number) != words[1]) return {};
        client.database = database_for(number);
        words[1] = std::to_string(client.database);
    } else if (name == "CLIENT REPLY" && words.size() == 3) {
        // Handle CLIENT REPLY here. The backend must keep replying to every command, or we could
        // not tell when a command has finished.
        const std::string mode = sim::upper_case(words[2]);
        client.replies = mode == "OFF"    ? Client::Replies::off
                         : mode == "SKIP" ? Client::Replies::skip_next
                                          : Client::Replies::on;
        return Response{.bytes = client.replies == Client::Replies::on ? ok : ""};
    } else if (name == "CLIENT ID") {
        Response reply = backend_->call(connection, words);
        client.id = integer_in(reply.bytes);
        return reply;
    } else if (name == "CLIENT UNBLOCK" && words.size() > 2) {
        for (auto& [id, other] : clients_)
            if (other.id == leading_number(words[2]) && !other.words.empty() &&
                other.request.role == Request::Role::waiting) {
                other.is_unblocked = true;
                other.predicted_for.reset();
                return Response{.bytes = ":1\r\n"};
            }
    }
    return {};
}

/// Maps a client's database number to the backend's. 0 to 15, which a default Redis has, are kept,
/// because scripts may select them too. Larger numbers get the next free database.
std::uint32_t RedisProtocol::database_for(std::int64_t number) {
    constexpr std::uint32_t default_count = 16;
    auto database = static_cast<std::uint32_t>(number);
    if (number >= default_count) {
        const auto next = default_count + static_cast<std::uint32_t>(renumbered_.size());
        database = renumbered_.emplace(number, next).first->second;
    }
    if (database >= database_count)
        throw ProtocolViolation(
            fmt::format("uses more than {} Redis databases, which is the limit", database_count));
    databases_.insert(database);
    return database;
}

std::optional<Response> RedisProtocol::reply(ConnectionId connection) {
    return std::exchange(clients_.at(connection).reply, std::nullopt);
}

void RedisProtocol::inject(std::string_view fault, ConnectionId /*connection*/) {
    if (fault != faults::memory_full.name) return;
    for (const std::uint32_t database : databases_)
        backend_->ask(database, {"CONFIG", "SET", "maxmemory", "1"});
}

void RedisProtocol::heal(std::string_view fault) {
    if (fault != faults::memory_full.name) return;
    for (const std::uint32_t database : databases_)
        backend_->ask(database, {"CONFIG", "SET", "maxmemory", "0"});
}

const Snapshot& RedisProtocol::data(std::uint32_t database) {
    const auto found = snapshots_.find(database);
    if (found != snapshots_.end()) return found->second;
    return snapshots_[database] = backend_->snapshot(database);
}

void RedisProtocol::data_changed() {
    ++version_;
    cached_at_ = now_;
    snapshots_.clear();
    places_.reset();
    changes_.reset();
}

/// Whether the cached snapshots are still valid after the clock has moved, because no key has
/// expired. This works only with a real server, whose snapshots have no times relative to the
/// clock.
bool RedisProtocol::is_unchanged_by_time() const {
    const auto last = [now = to_millis(now_)](const auto& keys) {
        return std::ranges::all_of(keys, [&](const auto& key) {
            return !key.second.expires_at || *key.second.expires_at > now;
        });
    };
    return backend_->is_real() && backend_->has_own_clock() && !may_fields_expire_ &&
           std::ranges::all_of(snapshots_, [&](const auto& each) {
               const Snapshot& all = each.second;
               return last(all.streams) && last(all.strings) && last(all.sorted_sets) &&
                      last(all.lists) && last(all.sets) && last(all.hashes);
           });
}

const std::vector<Place>& RedisProtocol::places() {
    if (places_) return *places_;
    std::vector<Place> places;
    for (const std::uint32_t database : databases_)
        add_places(database, data(database), read_groups_, to_millis(now_), places);
    return places_.emplace(std::move(places));
}

std::vector<Table> RedisProtocol::tables() {
    // `tables_of` counts time from the start of a simulated trial.
    const Milliseconds shift = to_millis(sim::wall_start) - to_millis(trial_began_);
    std::vector<Table> all;
    for (const std::uint32_t database : databases_)
        for (Table& table : tables_of(shifted_streams_and_strings(data(database), shift))) {
            if (database != 0) table.title += fmt::format(" (database {})", database);
            all.push_back(std::move(table));
        }
    std::vector<Place> collections;
    for (const Place& place : places())
        if (place.kind != Place::Kind::stream && place.kind != Place::Kind::value)
            collections.push_back(place);
    for (Table& table : tables_of_places(collections)) all.push_back(std::move(table));
    return all;
}

std::vector<std::string> RedisProtocol::inputs() const {
    std::vector<std::string> streams;
    streams.reserve(read_groups_.size());
    for (const ReadGroup& group : read_groups_) streams.push_back(group.stream);
    return streams;
}

std::vector<std::string> RedisProtocol::refusals() const {
    std::vector<std::string> refusals;
    for (const std::string& command : unknown_commands_) {
        const bool is_lua = command.starts_with("EVAL") || command == "SCRIPT";
        refusals.push_back(
            backend_->is_real() ? fmt::format("the Redis server does not know {}", command)
            : is_lua ? fmt::format("the built-in Redis has no Lua ({}): add --redis real", command)
                     : fmt::format("the built-in Redis has no {}: add --redis real", command));
    }
    return refusals;
}

std::string RedisProtocol::why_cannot_publish() const {
    if (!read_groups_.empty())
        return fmt::format("your worker reads the stream '{}', but --stream is '{}'",
                           read_groups_.begin()->stream, options_.stream.value_or(""));
    return "the workers do not read a stream with XREADGROUP: if they use another kind of queue, "
           "pass the command that fills it, as in --publish 'node publish.js {keys}'";
}

Item RedisProtocol::publish(const MessageFields& fields, const std::string& input) {
    const std::string& stream = input.empty() ? source_->stream : input;
    Words words = {"XADD", stream, "*"};
    for (const auto& [name, value] : fields) words.insert(words.end(), {name, value});
    const std::string reply = backend_->ask(source_->database, words);
    data_changed();
    if (!reply.starts_with('$'))
        throw ProtocolViolation(
            fmt::format("left the stream '{}' in a state that refuses XADD", stream));
    const std::string entry = strings_in(reply).front();
    return {.id = item_id(source_->database, stream, entry), .short_id = entry};
}

void RedisProtocol::set_time(sim::WallTime now) {
    // While the clock runs, this is called very often. Reading all data again each time would be
    // too slow, so the caches stay valid for 20 ms.
    constexpr std::chrono::milliseconds resolution{20};
    now_ = now;
    backend_->set_time(now);
    if (std::chrono::abs(now - cached_at_) < resolution) return;
    // Skip `predict` for a blocked pop (such as BLPOP), because time alone cannot fill a list.
    for (auto& [id, client] : clients_)
        if (client.pop && client.request.role == Request::Role::waiting &&
            client.predicted_for == version_)
            client.predicted_for = version_ + 1;
    if (!is_unchanged_by_time()) return data_changed();
    ++version_;
    cached_at_ = now;
    places_.reset();
}

void RedisProtocol::rewind(sim::WallTime now) {
    backend_->forget_history();
    data_changed();
    const std::vector<Place> before = places();
    for (const auto& observer : observers()) observer->rewound(to_millis(now_) - to_millis(now));
    set_time(now);
    for (const Place& place : before)
        if (place.expires_in)
            backend_->ask(place.database,
                          {"PEXPIRE", place.name, std::to_string(place.expires_in->count())});
    data_changed();
}

void RedisProtocol::roll_back() {
    backend_->roll_back();
    data_changed();
    for (const auto& observer : observers()) observer->rolled_back();
}

bool RedisProtocol::restore_start_state() {
    data_changed();
    return backend_->restore_start_state(databases_);
}

void RedisProtocol::clear(const std::vector<Place>& places) {
    for (const Place& place : places) {
        const auto& streams = data(place.database).streams;
        const auto stream = streams.find(place.name);
        if (stream == streams.end() || stream->second.groups.empty()) {
            backend_->ask(place.database, {"DEL", place.name});
            continue;
        }
        for (const GroupSnapshot& group : stream->second.groups) {
            for (const PendingSnapshot& row : group.pending)
                backend_->ask(place.database, {"XACK", place.name, group.name, to_string(row.id)});
            backend_->ask(place.database, {"XGROUP", "SETID", place.name, group.name, "$"});
        }
        backend_->ask(place.database, {"XTRIM", place.name, "MAXLEN", "0"});
    }
    data_changed();
}

void RedisProtocol::reset() {
    for (const std::uint32_t database : databases_) backend_->ask(database, {"FLUSHALL"});
    if (backend_->is_real()) backend_->ask(0, {"SCRIPT", "FLUSH"});
    scripts_.clear();
    data_changed();
}

}  // namespace redeliver::model::redis::wire
