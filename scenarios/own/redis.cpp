#include "scenarios/own/redis.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <limits>
#include <stdexcept>

#include "model/operations.h"
#include "model/redis/part/scripted.h"
#include "model/redis/part/service.h"
#include "model/redis/protocol/replies.h"
#include "scenarios/own/system_context.h"
#include "scenarios/own/waiting_line.h"

namespace redeliver {

namespace redis = model::redis;
using model::Operation;
using model::ScriptContext;
using redis::Reply;

namespace {

redis::Body body_of(const Fields& fields) {
    std::vector<redis::FieldView> views;
    for (const auto& [field, value] : fields) views.emplace_back(field, value);
    return redis::Body(views);
}

Entry entry_of(const redis::Entry& entry) {
    Entry result{.id = redis::to_string(entry.id), .fields = {}};
    if (entry.body.is_absent()) return result;  // Trimmed while it was pending.
    for (std::size_t index = 0; index < entry.body.size(); ++index)
        result.fields.emplace_back(entry.body.field(index), entry.body.value(index));
    return result;
}

std::vector<Entry> entries_of(const std::vector<redis::Entry>& entries) {
    std::vector<Entry> all;
    all.reserve(entries.size());
    for (const redis::Entry& each : entries) all.push_back(entry_of(each));
    return all;
}

redis::Milliseconds milliseconds(Duration duration) {
    return std::chrono::duration_cast<redis::Milliseconds>(duration);
}

/// Configures the server to log its writes, so that a failover or the loss of its machine can undo
/// them. A trial may inject either fault.
redis::Configuration recording_server() {
    redis::Configuration configuration;
    configuration.record = redis::Configuration::Record::propagated;
    return configuration;
}

/// The request names that Redis::Commands::all registers, in addition to model::Operation's.
constexpr auto further_operations =
    std::to_array<std::string_view>({"GET", "SET", "INCR", "ZADD", "ZRANGEBYSCORE", "ZREM",
                                     "EVAL claim", "EVAL lease", "XREAD", "XDEL"});

/// The message whose name is `text` or a colon-separated part of it, as in `seen:order-1`.
sim::Subject message_in(const own::SystemContext& system_context, std::string_view text) {
    if (const auto whole = system_context.message(text)) return *whole;
    for (std::size_t begin = 0; begin < text.size();) {
        const std::size_t end = std::min(text.find(':', begin), text.size());
        if (const auto part = system_context.message(text.substr(begin, end - begin))) return *part;
        begin = end + 1;
    }
    return sim::Subject::none;
}

redis::EntryId id_in(const std::string& text) {
    const auto id = redis::parse_entry_id(text, 0);
    if (!id) throw std::logic_error(fmt::format("'{}' is no id of an entry", text));
    return *id;
}

sim::Process& caller() {
    sim::Process* const self = sim::Process::current();
    if (self == nullptr)
        throw std::logic_error("only actors and services have clients: take it within one");
    return *self;
}

}  // namespace

std::string_view Entry::operator[](std::string_view field) const {
    const auto found = std::ranges::find(fields, field, &Fields::value_type::first);
    return found == fields.end() ? std::string_view() : std::string_view(found->second);
}

struct Redis::Server {
    explicit Server(sim::World& world) : service(world, recording_server()) {}
    model::RedisService service;
    std::optional<model::ScriptedRedis> scripted;  // With Commands::all.
};

/// The connection behind a RedisClient and its copies. Several processes of one node may share it.
class RedisConnection {
public:
    RedisConnection(sim::Process& self, own::SystemContext& system_context,
                    model::RedisService& service, model::ScriptedRedis* scripted, Duration timeout)
        : world_(self.world()),
          system_context_(system_context),
          service_(service),
          scripted_(scripted),
          connection_(world_.network().connect(self.node(), service.node())),
          timeout_(timeout) {}

    Outcome<Reply> send(Operation operation, const std::optional<std::string>& about,
                        redis::Command command, Duration patience = {}) {
        return send(model::number(operation), system_context_.subject(about), patience, {},
                    [&](auto& commands) { commands.push_back(std::move(command)); });
    }
    /// Runs a script on the server. The request belongs to the message that `name` names, if any.
    /// `key` is what the script changes, if that is not `name`.
    Outcome<Reply> run(std::string_view operation, std::string_view name, model::Script script,
                       std::string_view key = {}) {
        if (model::Recording* const recording = system_context_.annotated())
            script = [recording, run = std::move(script),
                      place = fmt::format("Redis {}", key.empty() ? name : key)](auto& server) {
                auto step = static_cast<sim::StepNumber>(recording->steps.size());
                Reply reply = run(server);
                while (step < recording->steps.size()) recording->remarks[++step].place = place;
                return reply;
            };
        return send(further(operation), message_in(system_context_, name), {}, std::move(script),
                    [](auto&) {});
    }
    template <class Write>
    Outcome<Reply> send(sim::OperationKind operation, sim::Subject subject, Duration patience,
                        model::Script script, Write write) {
        const own::OneAtATime::Turn turn(turns_);
        return sim::request(caller(), service_.exchanges(),
                            {.connection = connection_,
                             .operation = operation,
                             .subject = subject,
                             .timeout = timeout_ + patience},
                            [&](model::RedisRequest& slot) {
                                slot.commands.clear();
                                write(slot.commands);
                                if (has_all_commands())
                                    scripted_->attach_script(slot, subject, std::move(script));
                            });
    }
    bool has_all_commands() const { return scripted_ != nullptr; }
    sim::OperationKind further(std::string_view operation) {
        if (!has_all_commands())
            throw std::logic_error(fmt::format(
                "{} is not enabled: declare the server as Redis{{*this, Redis::Commands::all}}",
                operation));
        return world_.operation(operation);
    }
    std::uint64_t label_of(const std::string& about) const {
        return model::label_of(world_.subject(about));
    }
    own::SystemContext& system_context() { return system_context_; }

private:
    sim::World& world_;
    own::SystemContext& system_context_;
    own::OneAtATime turns_;
    model::RedisService& service_;
    model::ScriptedRedis* scripted_;
    sim::ConnectionId connection_;
    Duration timeout_;
};

namespace {

/// Converts the reply with `read` if one arrived. Passes a refused or lost outcome on unchanged.
template <class T, class Read>
Outcome<T> outcome_of(Outcome<Reply> reply, Read read) {
    if (!reply.arrived()) return Outcome<T>(reply.fate());
    return Outcome<T>(read(reply.value()));
}

/// The name of the entry's message. An entry that was trimmed while it was pending has no fields,
/// so its message is unknown.
std::optional<std::string> subject_of(const Entry& entry) {
    if (entry.fields.empty()) return {};
    return entry.about();
}

std::vector<Entry> read_entries(Reply& reply) {
    if (const auto* const read = std::get_if<redis::ReadReply>(&reply))
        return entries_of(read->streams.front().entries);
    if (const auto* const claimed = std::get_if<redis::Autoclaimed>(&reply))
        return entries_of(claimed->claimed);
    if (const auto* const listed = std::get_if<redis::Entries>(&reply))
        return entries_of(listed->entries);
    return {};
}

bool is_ok(const Reply& reply) { return std::holds_alternative<redis::Ok>(reply); }

/// The integer in a reply, or 0 for any other reply, such as an error.
std::int64_t number_in(const Reply& reply) {
    const auto* const number = std::get_if<std::int64_t>(&reply);
    return number == nullptr ? 0 : *number;
}

bool is_positive(const Reply& reply) { return number_in(reply) > 0; }

std::optional<std::string> text_in(const Reply& reply) {
    const auto* const text = std::get_if<redis::Text>(&reply);
    if (text == nullptr) return {};
    return text->value;
}

/// Returns whether the reply is an error, and if so, shows that in the timeline.
bool is_refused(ScriptContext& server, std::string_view command, const std::string& key,
                const Reply& reply) {
    if (!redis::refusal(reply)) return false;
    server.show(command, key + ": error", fmt::format("gets an error for {} {}", command, key));
    return true;
}

/// The script behind `hold_leases`. A lease is a key with an expiry, whose value is `TOKEN OWNER`.
/// All fencing tokens come from one counter.
Reply hold(ScriptContext& server, const std::vector<std::string>& keys, const std::string& owner,
           redis::Milliseconds expiry) {
    redis::Tree tokens = redis::array({});
    std::int64_t new_token = 0;
    std::vector<std::string_view> taken;
    for (const std::string& key : keys) {
        std::int64_t token = 0;
        if (const auto held = text_in(server.call(redis::Get{key}))) {
            if (std::string_view(*held).substr(held->find(' ') + 1) == owner &&
                is_positive(server.call(redis::Pexpire{.key = key, .after = expiry})))
                token = std::strtoll(held->c_str(), nullptr, 10);
        } else {
            if (new_token == 0) new_token = number_in(server.call(redis::Incrby{"fencing-token"}));
            if (new_token > 0 &&
                is_ok(server.call(redis::Set{.key = key,
                                             .value = fmt::format("{} {}", new_token, owner),
                                             .expiry = redis::ExpireIn{expiry}}))) {
                token = new_token;
                taken.push_back(key);
            }
        }
        tokens.children.push_back(redis::integer(token));
    }
    if (!taken.empty()) {
        const std::string which = fmt::format(
            "{}{} with token {}", taken.front(),
            taken.size() == 1 ? "" : fmt::format(" and {} more", taken.size() - 1), new_token);
        server.show("EVAL lease", "takes " + which, "takes " + which);
    }
    return tokens;
}

}  // namespace

Outcome<bool> RedisClient::create(const Group& group) {
    return outcome_of<bool>(
        connection_->send(
            Operation::xgroup_create, {},
            redis::XgroupCreate{.key = group.stream,
                                .group = group.name,
                                .if_missing = redis::XgroupCreate::IfMissing::create_stream}),
        [](const Reply& reply) { return std::holds_alternative<redis::Ok>(reply); });
}

Outcome<std::vector<Entry>> RedisClient::read(const Group& group, const std::string& consumer,
                                              int count, Duration block) {
    redis::Xreadgroup command{.group = group.name,
                              .consumer = consumer,
                              .streams = {},
                              .count = static_cast<std::uint32_t>(count)};
    command.streams.push_back({.key = group.stream, .after = redis::undelivered});
    command.block = milliseconds(block);
    return outcome_of<std::vector<Entry>>(
        connection_->send(Operation::xreadgroup, {}, std::move(command), block), read_entries);
}

Outcome<std::vector<Entry>> RedisClient::read_own(const Group& group, const std::string& consumer,
                                                  int count) {
    redis::Xreadgroup command{.group = group.name,
                              .consumer = consumer,
                              .streams = {},
                              .count = static_cast<std::uint32_t>(count)};
    command.streams.push_back({.key = group.stream, .after = redis::EntryId{}});
    return outcome_of<std::vector<Entry>>(
        connection_->send(Operation::xreadgroup_own, {}, std::move(command)), read_entries);
}

Outcome<std::vector<Entry>> RedisClient::claim(const Group& group, const std::string& consumer,
                                               Duration idle, int count) {
    connection_->system_context().note_patience(idle);
    return outcome_of<std::vector<Entry>>(
        connection_->send(Operation::xautoclaim, {},
                          redis::Xautoclaim{.key = group.stream,
                                            .group = group.name,
                                            .consumer = consumer,
                                            .min_idle_time = milliseconds(idle),
                                            .start = {.id = {}},
                                            .count = static_cast<std::uint32_t>(count)}),
        read_entries);
}

Outcome<bool> RedisClient::acknowledge(const Group& group, const Entry& entry) {
    return outcome_of<bool>(
        connection_->send(
            Operation::xack, subject_of(entry),
            redis::Xack{.key = group.stream, .group = group.name, .ids = {id_in(entry.id)}}),
        is_positive);
}

Outcome<bool> RedisClient::dead_letter(const std::string& stream, const Entry& entry) {
    const MessageId message = connection_->system_context().subject(entry.about());
    return outcome_of<bool>(
        connection_->send(Operation::xadd_dead, entry.about(),
                          redis::Xadd{.key = stream,
                                      .body = body_of(entry.fields),
                                      .label = model::dead_letter_label_of(message)}),
        [](const Reply& reply) { return std::holds_alternative<redis::EntryId>(reply); });
}

Outcome<std::string> RedisClient::add(const std::string& stream, const Fields& fields) {
    const std::string about = fields.empty() ? std::string() : fields.front().second;
    return outcome_of<std::string>(
        connection_->send(
            Operation::xadd, about,
            redis::Xadd{
                .key = stream, .body = body_of(fields), .label = connection_->label_of(about)}),
        [](const Reply& reply) {
            const auto* const id = std::get_if<redis::EntryId>(&reply);
            return id == nullptr ? std::string() : redis::to_string(*id);
        });
}

Outcome<bool> RedisClient::set_if_absent(const std::string& key, const std::string& value,
                                         Duration expiry) {
    const redis::Set command{.key = key,
                             .value = value,
                             .condition = redis::Set::Condition::if_absent,
                             .expiry = redis::ExpireIn{milliseconds(expiry)}};
    if (!connection_->has_all_commands())
        return outcome_of<bool>(connection_->send(Operation::set_nx, key, command), is_ok);
    const auto script = [=](ScriptContext& server) {
        Reply reply = server.call(command);
        if (is_ok(reply))
            server.show("SET NX", key + ": OK", fmt::format("sets the new key {}", key));
        else if (!is_refused(server, "SET NX", key, reply))
            server.show("SET NX", key + ": nil, the key exists",
                        fmt::format("finds that the key {} exists already", key));
        return reply;
    };
    return outcome_of<bool>(connection_->run("SET NX", key, script), is_ok);
}

Outcome<std::optional<std::string>> RedisClient::get(const std::string& key) {
    using Value = std::optional<std::string>;
    // Without Commands::all, timelines and faults call this GET request `WATCH`, because saved
    // trials have it under that name.
    if (!connection_->has_all_commands())
        return outcome_of<Value>(connection_->send(Operation::watch, key, redis::Get{key}),
                                 text_in);
    const auto script = [=](ScriptContext& server) { return server.call(redis::Get{key}); };
    return outcome_of<Value>(connection_->run("GET", key, script), text_in);
}

Outcome<std::vector<PendingEntry>> RedisClient::pending(const Group& group, Duration idle,
                                                        int count) {
    connection_->system_context().note_patience(idle);
    return outcome_of<std::vector<PendingEntry>>(
        connection_->send(Operation::xpending, {},
                          redis::XpendingRange{.key = group.stream,
                                               .group = group.name,
                                               .count = count,
                                               .min_idle_time = milliseconds(idle)}),
        [](const Reply& reply) {
            std::vector<PendingEntry> entries;
            if (const auto* const listed = std::get_if<redis::PendingRows>(&reply))
                for (const redis::PendingRow& row : listed->rows)
                    entries.push_back({redis::to_string(row.id), row.consumer, row.idle_time,
                                       static_cast<int>(row.delivery_count)});
            return entries;
        });
}

Outcome<std::vector<Entry>> RedisClient::claim_entry(const Group& group,
                                                     const std::string& consumer,
                                                     const std::string& id, Duration idle) {
    return outcome_of<std::vector<Entry>>(
        connection_->send(Operation::xclaim, {},
                          redis::Xclaim{.key = group.stream,
                                        .group = group.name,
                                        .consumer = consumer,
                                        .min_idle_time = milliseconds(idle),
                                        .ids = {id_in(id)}}),
        read_entries);
}

Outcome<bool> RedisClient::add_and_acknowledge(const std::string& stream, const Fields& fields,
                                               const Group& group, const Entry& entry) {
    if (fields.empty()) throw std::logic_error("an entry of a stream has a field at least");
    const redis::Xack ack{.key = group.stream, .group = group.name, .ids = {id_in(entry.id)}};
    const redis::Xadd add{.key = stream,
                          .body = body_of(fields),
                          .label = connection_->label_of(fields.front().second)};
    return outcome_of<bool>(
        connection_->send(model::number(Operation::exec),
                          connection_->system_context().subject(subject_of(entry)), {}, {},
                          [&](auto& commands) {
                              commands.push_back(redis::Multi{});
                              commands.push_back(add);
                              commands.push_back(ack);
                              commands.push_back(redis::Exec{});
                          }),
        [](const Reply& reply) {
            const auto* const replies = std::get_if<redis::Array>(&reply);
            return replies != nullptr && !redis::refusal(replies->elements.front());
        });
}

Outcome<bool> RedisClient::set(const std::string& key, const std::string& value,
                               std::optional<Duration> expiry) {
    redis::Set command{.key = key, .value = value};
    if (expiry) command.expiry = redis::ExpireIn{milliseconds(*expiry)};
    const auto script = [=](ScriptContext& server) {
        // Show only changes in the timeline, because a heartbeat sets the same value again and
        // again.
        const bool is_change = text_in(server.call(redis::Get{key})) != value;
        Reply reply = server.call(command);
        if (!is_refused(server, "SET", key, reply) && is_change)
            server.show("SET", fmt::format("{} = {}", key, value),
                        fmt::format("sets the key {} to {}", key, value));
        return reply;
    };
    return outcome_of<bool>(connection_->run("SET", key, script), is_ok);
}

Outcome<bool> RedisClient::del(const std::string& key) {
    const auto script = [=](ScriptContext& server) {
        Reply reply = server.call(redis::Del{{key}});
        if (is_positive(reply)) server.show("DEL", key, "deletes the key " + key);
        return reply;
    };
    return outcome_of<bool>(connection_->run("DEL", key, script), is_positive);
}

Outcome<bool> RedisClient::lock(const std::string& key, const std::string& owner, Duration expiry) {
    const redis::Set command{.key = key,
                             .value = owner,
                             .condition = redis::Set::Condition::if_absent,
                             .expiry = redis::ExpireIn{milliseconds(expiry)}};
    const auto script = [=](ScriptContext& server) {
        Reply reply = server.call(command);
        if (is_ok(reply))
            server.show("SET NX", key + ": OK",
                        fmt::format("sets the new key {} for {}", key, owner));
        return reply;
    };
    return outcome_of<bool>(connection_->run("SET NX", owner, script, key), is_ok);
}

Outcome<bool> RedisClient::unlock(const std::string& key, const std::string& owner, Unlock when) {
    const auto script = [=](ScriptContext& server) {
        Reply value = server.call(redis::Get{key});
        const std::optional<std::string> holder = text_in(value);
        if (!holder || (when == Unlock::if_owned && holder != owner)) return value;
        Reply reply = server.call(redis::Del{{key}});
        if (is_positive(reply))
            server.show("DEL", key,
                        fmt::format("deletes the key {}, which {} has set", key, *holder));
        return reply;
    };
    return outcome_of<bool>(connection_->run("DEL", owner, script, key), is_positive);
}

Outcome<std::int64_t> RedisClient::increment(const std::string& key) {
    const auto script = [=](ScriptContext& server) {
        Reply reply = server.call(redis::Incrby{key});
        if (!is_refused(server, "INCR", key, reply))
            server.show("INCR", fmt::format("{} = {}", key, number_in(reply)),
                        fmt::format("increments the key {} to {}", key, number_in(reply)));
        return reply;
    };
    return outcome_of<std::int64_t>(connection_->run("INCR", key, script), number_in);
}

Outcome<bool> RedisClient::zadd(const std::string& key, const std::string& member,
                                std::int64_t score) {
    const auto script = [=](ScriptContext& server) {
        Reply reply = server.call(redis::Zadd{key, {{static_cast<redis::Score>(score), member}}});
        if (!is_refused(server, "ZADD", key, reply))
            server.show("ZADD", fmt::format("to {}, score {}", key, score),
                        fmt::format("adds {} to the sorted set {}", member, key));
        return reply;
    };
    return outcome_of<bool>(connection_->run("ZADD", member, script),
                            [](const Reply& reply) { return !redis::refusal(reply); });
}

Outcome<std::vector<ScoredMember>> RedisClient::zrange_by_score(const std::string& key,
                                                                std::int64_t max, int count) {
    const redis::Zrange command{
        .key = key,
        .range = redis::ScoreRange{.min = {-std::numeric_limits<redis::Score>::infinity()},
                                   .max = {static_cast<redis::Score>(max)},
                                   .count = count},
        .answer = redis::Zrange::Answer::with_scores};
    return outcome_of<std::vector<ScoredMember>>(
        connection_->send(connection_->further("ZRANGEBYSCORE"), sim::Subject::none, {}, {},
                          [&](auto& commands) { commands.push_back(command); }),
        [](const Reply& reply) {
            std::vector<ScoredMember> members;
            if (const auto* const found = std::get_if<redis::Members>(&reply))
                for (const auto& [member, score] : found->rows)
                    if (score) members.push_back({member, static_cast<std::int64_t>(score->value)});
            return members;
        });
}

Outcome<bool> RedisClient::zrem(const std::string& key, const std::string& member) {
    const auto script = [=](ScriptContext& server) {
        Reply reply = server.call(redis::Zrem{key, {member}});
        if (is_positive(reply))
            server.show("ZREM", fmt::format("1: removed from {}", key),
                        fmt::format("removes {} from the sorted set {}", member, key));
        else if (!is_refused(server, "ZREM", key, reply))
            server.show("ZREM", fmt::format("0: not in {}", key),
                        fmt::format("finds that {} has left the sorted set {}", member, key));
        return reply;
    };
    return outcome_of<bool>(connection_->run("ZREM", member, script), is_positive);
}

Outcome<bool> RedisClient::zclaim(const std::string& key, const std::string& member,
                                  std::int64_t due, std::int64_t lease_until) {
    const auto script = [=](ScriptContext& server) -> Reply {
        const Reply found = server.call(redis::Zscore{key, member});
        const auto* const score = std::get_if<redis::ScoreReply>(&found);
        if (score == nullptr || score->value > static_cast<redis::Score>(due)) {
            const std::string why = score == nullptr ? "it is gone" : "it is leased or not due";
            server.show("EVAL claim", "0: " + why, fmt::format("cannot claim {}: {}", member, why));
            return std::int64_t{0};
        }
        Reply reply =
            server.call(redis::Zadd{key, {{static_cast<redis::Score>(lease_until), member}}});
        if (is_refused(server, "EVAL claim", key, reply)) return reply;
        server.show("EVAL claim", fmt::format("1: leased in {}, score {}", key, lease_until),
                    fmt::format("claims {} in the sorted set {} with a lease", member, key));
        return std::int64_t{1};
    };
    return outcome_of<bool>(connection_->run("EVAL claim", member, script), is_positive);
}

Outcome<bool> RedisClient::zmove(const std::string& key, const std::string& member,
                                 const std::string& stream, const Fields& fields) {
    const redis::Xadd add{.key = stream,
                          .body = body_of(fields),
                          .label = connection_->label_of(fields.at(0).second)};
    const auto script = [=](ScriptContext& server) -> Reply {
        if (!std::holds_alternative<redis::ScoreReply>(server.call(redis::Zscore{key, member})))
            return std::int64_t{0};
        server.show("EVAL move", "to " + stream,
                    fmt::format("moves {} from the sorted set {} to {}", member, key, stream));
        // A script is not rolled back, so the command that can be refused comes first.
        if (Reply added = server.call(add); is_refused(server, "EVAL move", stream, added))
            return added;
        return server.call(redis::Zrem{key, {member}});
    };
    return outcome_of<bool>(connection_->run("EVAL move", member, script), is_positive);
}

Outcome<std::vector<std::int64_t>> RedisClient::hold_leases(const std::vector<std::string>& keys,
                                                            const std::string& owner,
                                                            Duration expiry) {
    const auto script = [=](ScriptContext& server) {
        return hold(server, keys, owner, milliseconds(expiry));
    };
    return outcome_of<std::vector<std::int64_t>>(
        connection_->run("EVAL lease", {}, script), [](const Reply& reply) {
            std::vector<std::int64_t> tokens;
            for (const redis::Tree& token : std::get<redis::Tree>(reply).children)
                tokens.push_back(token.integer);
            return tokens;
        });
}

Outcome<std::vector<StreamHead>> RedisClient::read_heads(const std::vector<std::string>& streams,
                                                         Duration block) {
    if (streams.empty()) throw std::logic_error("XREAD needs at least one stream");
    redis::Xread command{.count = 1, .block = milliseconds(block)};
    for (const std::string& stream : streams) command.streams.push_back({stream, redis::EntryId{}});
    return outcome_of<std::vector<StreamHead>>(
        connection_->send(connection_->further("XREAD"), sim::Subject::none, block, {},
                          [&](auto& commands) { commands.push_back(std::move(command)); }),
        [](const Reply& reply) {
            std::vector<StreamHead> heads;
            const auto* const read = std::get_if<redis::ReadReply>(&reply);
            if (read == nullptr) return heads;
            sim::World& world = caller().world();
            for (const auto& [stream, entries] : read->streams) {
                heads.push_back({stream, entry_of(entries.front())});
                const Entry& entry = heads.back().entry;
                // The server keeps no trace of a plain read, so the client records it.
                world.record(caller().node(), world.subject(entry.about()),
                             model::HeadRead{world.intern(stream), world.intern(entry.id)});
            }
            return heads;
        });
}

Outcome<bool> RedisClient::delete_entry(const std::string& stream, const Entry& entry) {
    const auto script = [stream, id = id_in(entry.id)](ScriptContext& server) {
        Reply reply = server.call(redis::Xdel{stream, {id}});
        if (is_positive(reply)) server.show_deleted(stream, redis::to_string(id));
        return reply;
    };
    return outcome_of<bool>(connection_->run("XDEL", entry.about(), script), is_positive);
}

Redis::Redis(System& system) : Redis(system, Commands::streams) {}

Redis::Redis(System& system, Commands commands)
    : server_(std::make_unique<Server>(system.system_context().world())), system_(system) {
    model::RedisService& service = server_->service;
    if (system.world().find_node(model::redis_node_name))
        throw std::logic_error("a system has one Redis at most");
    sim::NodeSpec node{
        .name = std::string(model::redis_node_name), .service = &service, .obedient = &service};
    const model::Part* part = &service;
    if (commands == Commands::all) {
        for (const std::string_view name : further_operations) system.world().operation(name);
        model::ScriptedRedis& scripted =
            server_->scripted.emplace(system.world(), service, [&system](std::string_view member) {
                return message_in(system.system_context(), member) != sim::Subject::none;
            });
        node.service = &scripted;
        part = &scripted;
    }
    service.attach(system.add_node(*part, std::move(node)));
}

Redis::~Redis() = default;

model::RedisService& Redis::service() { return server_->service; }

model::ScriptedRedis& Redis::scripted() { return server_->scripted.value(); }

void Redis::publish(std::string stream, Fields fields) {
    if (fields.empty()) throw std::logic_error("an entry of a stream has a field at least");
    const std::string about = fields.front().second;
    std::string says = stream;
    for (const auto& [name, value] : fields) says += fmt::format(" {}={}", name, value);
    system_.system_context().add_message(
        about,
        [this, about, stream = std::move(stream), fields = std::move(fields)] {
            model::RedisService& service = server_->service;
            sim::Process& self = caller();
            while (!self.world().node(service.node()).is_alive)
                self.sleep_for(std::chrono::milliseconds{10});
            service.submit_from_outside(
                redis::Xadd{.key = stream,
                            .body = body_of(fields),
                            .label = model::label_of(self.world().subject(about))});
        },
        std::move(says));
}

RedisClient Redis::client(Duration timeout) {
    return RedisClient(std::make_shared<RedisConnection>(
        caller(), system_.system_context(), server_->service,
        server_->scripted ? &*server_->scripted : nullptr, timeout));
}

}  // namespace redeliver
