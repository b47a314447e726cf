#include "model/redis/part/service.h"

#include <algorithm>
#include <map>
#include <utility>

#include "model/redis/part/orders.h"
#include "model/redis/part/tables.h"
#include "sim/overloaded.h"

namespace redeliver::model {

namespace {

sim::Subject run_in(std::uint64_t label) { return sim::Subject{static_cast<std::uint32_t>(label)}; }

bool is_dead_letter(std::uint64_t label) { return (label >> 32) != 0; }

std::uint64_t session_number(redis::SessionId id) { return static_cast<std::uint64_t>(id); }

std::uint32_t count(std::uint64_t deliveries) { return static_cast<std::uint32_t>(deliveries); }

/// A value of `armed_for_` that equals no real deadline, and so forces the timer to be set again.
constexpr sim::WallTime unarmed = sim::WallTime::min();

constexpr std::uint64_t nobody = ~std::uint64_t{0};

/// The session for admin commands and scripts. It cannot clash with a client's session, because the
/// network numbers those from 1.
constexpr std::uint64_t operator_session = 0;

}  // namespace

RedisService::RedisService(sim::World& world, const redis::Configuration& configuration)
    : world_(world), server_(configuration) {
    // Reserve enough for a small story, so that its trials seldom need to grow these vectors.
    sessions_.resize(48);
    names_.resize(16, sim::Name::none);
    out_.replies.reserve(4);
    out_.events.reserve(8);
}

RedisService::~RedisService() = default;

void RedisService::prepare_to_lose(sim::Duration lag) {
    redis::Configuration configuration = server_.configuration();
    configuration.record = redis::Configuration::Record::propagated;
    configuration.retained_time = std::max(configuration.retained_time, lag);
    server_ = redis::Server(configuration);
}

inline RedisService::Session& RedisService::session(std::uint64_t number) {
    if (number >= sessions_.size()) [[unlikely]]
        add_sessions(number);
    return sessions_[number];
}

void RedisService::add_sessions(std::uint64_t number) { sessions_.resize(number + 32); }

inline void RedisService::follow_deadline() {
    const sim::WallTime deadline = server_.deadline_or_never();
    if (deadline != armed_for_) arm_timer(deadline);
}

inline bool RedisService::turn_to(Session& client, sim::StepNumber cause) {
    const sim::StepNumber told = std::exchange(client.told, sim::no_step);
    world_.set_cause(told != sim::no_step ? told : cause);
    if (client.replies_to_come == 0) return false;
    if (--client.replies_to_come > 0) return false;
    return world_.network().is_owed(client.exchange);
}

/// Replies to a read or XAUTOCLAIM that found nothing. Clients treat both alike, so the reply is
/// stored as NilArray. `content` is the hash of the reply that Redis would really send.
inline void RedisService::answer_nothing(const Session& client, std::uint64_t content) {
    if (!std::holds_alternative<redis::NilArray>(*client.answer))
        client.answer->emplace<redis::NilArray>();
    world_.network().reply(client.exchange, content);
}

void RedisService::on_request(sim::ExchangeId exchange) {
    using Submitted = redis::Server::Submitted;
    const redis::SessionId id{world_.network().session_of(exchange)};
    const sim::NodeId asker = world_.network().client_of(exchange);
    auto& [request, reply] = exchanges_[exchange];
    Session& client = session(static_cast<std::uint64_t>(id));
    client.exchange = exchange;
    client.answer = &reply;
    client.client = asker;
    client.asked = requests_++;
    const sim::WallTime now = world_.wall_now(node_);
    if (!request.shared || !request.commands.empty() || counterpart_) [[unlikely]]
        return serve_all(id, request, now);

    const Submitted submitted = server_.submit_shared(id, request.shared, now, out_);
    // Release the command, so that the client may modify it for its next request.
    request.shared = {};
    client.replies_to_come = submitted == Submitted::claims_nothing ? 0 : 1;
    if (submitted == Submitted::as_usual) return deliver();
    ++changes_;
    if (submitted == Submitted::claims_nothing) answer_nothing(client, nothing_claimed_);
    if (submitted == Submitted::waits || armed_for_ == unarmed) follow_deadline();
}

void RedisService::serve_all(redis::SessionId id, RedisRequest& request, sim::WallTime now) {
    auto& [commands, shared] = request;
    if (commands.empty() && shared) commands.push_back(*shared);
    sim::ensure(!commands.empty(), "a request holds a command");
    session(static_cast<std::uint64_t>(id)).replies_to_come =
        static_cast<std::uint32_t>(commands.size());
    for (const redis::Command& command : commands) {
        if (counterpart_) counterpart_->send(id, command, now);
        server_.submit(id, command, now, out_);
    }
    commands.clear();
    shared = {};
    deliver();
}

std::vector<sim::NodeId> RedisService::waiting() const {
    std::map<std::uint64_t, sim::NodeId> by_asked;
    for (const Session& each : sessions_)
        if (each.replies_to_come > 0 && world_.network().is_owed(each.exchange))
            by_asked.emplace(each.asked, each.client);
    std::vector<sim::NodeId> clients;
    clients.reserve(by_asked.size());
    for (const auto& [asked, client] : by_asked) clients.push_back(client);
    return clients;
}

void RedisService::on_disconnect(sim::SessionNumber number) {
    if (counterpart_) counterpart_->disconnect(redis::SessionId{number});
    server_.disconnect(redis::SessionId{number}, world_.wall_now(node_), out_);
    deliver();
}

void RedisService::on_timer() {
    const sim::WallTime now = world_.wall_now(node_);
    if (const auto reader = counterpart_ ? std::nullopt : server_.time_out_alone(now)) {
        ++changes_;
        Session& client = session(static_cast<std::uint64_t>(*reader));
        if (turn_to(client, world_.cause())) answer_nothing(client, nothing_read_);
        return arm_timer(server_.deadline_or_never());
    }
    armed_for_ = unarmed;
    server_.advance(now, out_);
    deliver();
}

void RedisService::on_crash(sim::CrashOf of) {
    // Which writes survive depends on what had reached the disk at the time of the crash.
    const sim::WallTime now = world_.wall_now(node_);
    armed_for_ = unarmed;
    lift_memory_limit();  // CONFIG SET does not survive a restart.
    if (of == sim::CrashOf::process) {
        server_.restart_after_process_loss(now, out_);
    } else {
        server_.restart_after_machine_loss(now, out_);
    }
    deliver();
}

void RedisService::on_failover(sim::Duration lag) {
    armed_for_ = unarmed;
    lift_memory_limit();
    server_.fail_over(lag, world_.wall_now(node_), out_);
    deliver();
}

bool RedisService::understands(std::string_view words) const {
    return redis_orders::memory_limit_in(words) || redis_orders::command_in(words);
}

bool RedisService::obey(std::string_view words, sim::Duration) {
    if (const auto limit = redis_orders::memory_limit_in(words)) return limit_memory(*limit);
    // Send a PING first, so that opening the session does not count as a change of state.
    submit_for_operator(redis::Ping{});
    const std::uint64_t before = server_.digest();
    for (const redis::Command& command : redis_orders::commands_in(words, snapshot()))
        submit_for_operator(command);
    return server_.digest() != before;
}

void RedisService::relent(std::string_view words) {
    if (!redis_orders::memory_limit_in(words)) return;
    if (memory_limits_ == 1) return lift_memory_limit();
    --memory_limits_;
}

bool RedisService::limit_memory(std::uint64_t bytes) {
    ++memory_limits_;
    redis::Configuration limited = server_.configuration();
    const bool is_new = limited.memory_limit != bytes;
    limited.memory_limit = bytes;
    server_.reconfigure(limited);
    return is_new;
}

void RedisService::lift_memory_limit() {
    if (std::exchange(memory_limits_, 0) == 0) return;
    redis::Configuration unlimited = server_.configuration();
    unlimited.memory_limit.reset();
    server_.reconfigure(unlimited);
}

void RedisService::submit_for_operator(const redis::Command& command) {
    constexpr redis::SessionId id{operator_session};
    session(operator_session).client = node_;
    const sim::WallTime now = world_.wall_now(node_);
    if (counterpart_) counterpart_->send(id, command, now);
    server_.submit(id, command, now, out_);
    deliver();
}

redis::Reply RedisService::submit_without_blocking(redis::SessionId id,
                                                   const redis::Command& command) {
    server_.submit(id, command, world_.wall_now(node_), out_);
    const auto own = std::ranges::find(out_.replies, id, &redis::Sent::to);
    sim::ensure(own != out_.replies.end(), "a command of a script does not block");
    redis::Reply reply = std::move(own->reply);
    out_.replies.erase(own);
    return reply;
}

redis::Reply RedisService::call_as_client(sim::ExchangeId exchange, const redis::Command& command) {
    const std::uint64_t number = world_.network().session_of(exchange);
    session(number).client = world_.network().client_of(exchange);
    const sim::StepNumber cause = world_.cause();
    redis::Reply reply = submit_without_blocking(redis::SessionId{number}, command);
    deliver();
    session(number).told = sim::no_step;
    world_.set_cause(cause);
    return reply;
}

redis::Reply RedisService::call(const redis::Command& command) {
    session(operator_session).client = node_;
    const sim::StepNumber cause = world_.cause();
    redis::Reply reply = submit_without_blocking(redis::SessionId{operator_session}, command);
    // Drop EntryRemoved events, because their step would show a script's XDEL as a trim.
    std::erase_if(out_.events, [](const redis::Event& event) {
        return std::holds_alternative<redis::EntryRemoved>(event);
    });
    deliver();
    world_.set_cause(cause);
    return reply;
}

inline void RedisService::answer(const Session& client, redis::Reply& reply) {
    if (std::holds_alternative<redis::NilArray>(reply))
        return answer_nothing(client, nothing_read_);
    const std::uint64_t content = redis::hash(reply);
    *client.answer = std::move(reply);
    world_.network().reply(client.exchange, content);
}

void RedisService::deliver() {
    ++changes_;
    const sim::StepNumber cause = world_.cause();
    for (const redis::Event& event : out_.events) report(event);
    for (redis::Sent& sent : out_.replies) {
        Session& client = session(static_cast<std::uint64_t>(sent.to));
        const bool is_awaited = turn_to(client, cause);
        if (counterpart_) [[unlikely]]
            sent.reply = counterpart_->receive(sent.to, world_.wall_now(node_), sent.reply);
        if (is_awaited) answer(client, sent.reply);
    }
    out_.clear();
    follow_deadline();
}

void RedisService::arm_timer(sim::WallTime deadline) {
    const bool is_alive = world_.node(node_).is_alive;
    armed_for_ = is_alive ? deadline : unarmed;
    if (!is_alive || deadline == sim::WallTime::max()) return world_.set_timer(node_, {});
    world_.set_timer(node_, world_.instant_of(node_, deadline));
}

inline sim::Name RedisService::name(redis::Name name) {
    const auto index = static_cast<std::size_t>(name);
    if (index < names_.size() && names_[index] != sim::Name::none) [[likely]]
        return names_[index];
    return learn_name(name);
}

sim::Name RedisService::learn_name(redis::Name name) {
    const auto index = static_cast<std::size_t>(name);
    if (index >= names_.size()) names_.resize(index + 1, sim::Name::none);
    return names_[index] = world_.intern(server_.text(name));
}

inline EntryKey RedisService::key(const redis::EntryRef& entry) {
    return {entry.id.ms, static_cast<std::uint32_t>(entry.id.seq), name(entry.key)};
}

template <sim::Payload P>
void RedisService::record(std::uint64_t by, std::uint64_t label, const P& what) {
    Session* const client = by == nobody ? nullptr : &session(by);
    const sim::StepNumber step =
        world_.record(client ? client->client : node_, run_in(label), what);
    if (client) client->told = step;
}

void RedisService::report(const redis::Event& event) {
    std::visit(
        sim::overloaded{
            [this](const redis::EntryAdded& added) {
                const std::uint64_t label = added.entry.label;
                if (!is_dead_letter(label))
                    return record(session_number(added.by), label, Added{key(added.entry)});
                record(session_number(added.by), label, DeadLettered{.entry = key(added.entry)});
            },
            [this](const redis::EntryDelivered& delivered) {
                record(session_number(delivered.to), delivered.entry.label,
                       Delivered{.entry = key(delivered.entry),
                                 .group = name(delivered.group),
                                 .consumer = name(delivered.consumer),
                                 .delivery_count = count(delivered.delivery_count)});
            },
            [this](const redis::HistoryRead& read) {
                record(session_number(read.to), read.entry.label,
                       Reread{.entry = key(read.entry),
                              .group = name(read.group),
                              .consumer = name(read.consumer),
                              .delivery_count = count(read.delivery_count)});
            },
            [this](const redis::EntryClaimed& claimed) {
                record(
                    session_number(claimed.by), claimed.entry.label,
                    Claimed{.entry = key(claimed.entry),
                            .from = name(claimed.from),
                            .to = name(claimed.to),
                            .delivery_count = count(claimed.delivery_count),
                            .idle_time_ms = static_cast<std::uint32_t>(claimed.idle_time.count())});
            },
            [this](const redis::EntryAcknowledged& acknowledged) {
                record(session_number(acknowledged.by), acknowledged.entry.label,
                       Acknowledged{.entry = key(acknowledged.entry),
                                    .group = name(acknowledged.group),
                                    .owner = name(acknowledged.owner),
                                    .delivery_count = count(acknowledged.delivery_count)});
            },
            [this](const redis::EntryRemoved& removed) {
                record(nobody, removed.entry.label,
                       EntryRemoved{.entry = key(removed.entry),
                                    .unread_by = removed.undelivered_groups,
                                    .pending_in = removed.pending_groups});
            },
            [this](const redis::PendingDropped& dropped) {
                record(nobody, dropped.entry.label,
                       PendingDropped{.entry = key(dropped.entry),
                                      .owner = name(dropped.owner),
                                      .cause = static_cast<PendingDropped::Cause>(dropped.cause),
                                      .delivery_count = count(dropped.delivery_count)});
            },
            [this](const redis::ConsumerDeleted& deleted) {
                world_.record(node_, sim::subject_of(node_),
                              ConsumerDeleted{.consumer = name(deleted.consumer)});
            },
            [this](const redis::Forgotten& forgotten) { report_forgotten(forgotten); },
            [](const auto&) {},  // Other events, such as a new stream or group, get no step.
        },
        event);
}

void RedisService::report_forgotten(const redis::Forgotten& event) {
    using What = redis::Forgotten::What;
    using Undone = BrokerForgot::What;
    const bool is_dead = is_dead_letter(event.entry.label);
    const auto what = [&] {
        switch (event.what) {
        case What::entry: return is_dead ? Undone::dead_letter : Undone::entry;
        case What::acknowledgement: return Undone::acknowledgement;
        case What::delivery: return Undone::delivery;
        case What::claim: return Undone::claim;
        case What::removal: return Undone::removal;
        default: return Undone::other;
        }
    }();
    record(nobody, event.entry.label,
           BrokerForgot{.entry = key(event.entry), .what = what, .consumer = name(event.consumer)});
}

void RedisService::tables(std::vector<Table>& all) const {
    for (Table& table : redis::tables_of(snapshot())) {
        table.node = redis_node_name;
        all.push_back(std::move(table));
    }
}

std::optional<Backlog> RedisService::backlog() const { return backlog_of(snapshot()); }

Backlog RedisService::backlog_of(const redis::Snapshot& data) {
    Backlog backlog;
    for (const auto& [key, stream] : data.streams) {
        // In a stream without groups, all entries count as unread except dead letters, which no
        // worker is expected to read.
        if (stream.groups.empty())
            for (const redis::Entry& entry : stream.entries)
                backlog.unread +=
                    (entry.label & dead_letter_label_of(sim::Subject::none)) == 0 ? 1U : 0U;
        for (const redis::GroupSnapshot& group : stream.groups) {
            backlog.unacknowledged += group.pending.size();
            for (const redis::Entry& entry : stream.entries)
                backlog.unread += entry.id > group.last_delivered_id ? 1U : 0U;
        }
    }
    return backlog;
}

}  // namespace redeliver::model
