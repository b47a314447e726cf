#include "scenarios/own/redis.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "model/operations.h"
#include "model/redis/part/service.h"
#include "model/redis/protocol/replies.h"
#include "scenarios/own/backstage.h"
#include "scenarios/own/waiting_line.h"

namespace redeliver {

namespace redis = model::redis;
using model::Operation;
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

/// Keeps what a failover or a lost machine can take back, for any fault may be tried.
redis::Configuration recording_server() {
    redis::Configuration configuration;
    configuration.record = redis::Configuration::Record::propagated;
    return configuration;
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
};

/// What a client shares with its copies. Processes of one node may share it too.
class RedisConnection {
public:
    RedisConnection(sim::Process& self, own::Backstage& backstage, model::RedisService& service,
                    Duration timeout)
        : world_(self.world()),
          backstage_(backstage),
          service_(service),
          connection_(world_.network().connect(self.node(), service.node())),
          timeout_(timeout) {}

    Outcome<Reply> send(Operation operation, std::optional<std::string> about,
                        redis::Command command, Duration patience = {}) {
        const sim::Subject subject = about ? world_.subject(*about) : sim::Subject::none;
        const own::OneAtATime::Turn turn(turns_);
        return sim::request(caller(), service_.exchanges(),
                            {.connection = connection_,
                             .operation = model::number(operation),
                             .subject = subject,
                             .timeout = timeout_ + patience},
                            [&](model::RedisRequest& slot) {
                                slot.commands.clear();
                                slot.commands.push_back(std::move(command));
                            });
    }
    std::uint64_t label_of(const std::string& about) const {
        return model::label_of(world_.subject(about));
    }
    own::Backstage& backstage() { return backstage_; }

private:
    sim::World& world_;
    own::Backstage& backstage_;
    own::OneAtATime turns_;
    model::RedisService& service_;
    sim::ConnectionId connection_;
    Duration timeout_;
};

namespace {

/// What came of it, as far as an answer arrived.
template <class T, class Read>
Outcome<T> outcome_of(Outcome<Reply> reply, Read read) {
    if (!reply.arrived()) return Outcome<T>(reply.fate());
    return Outcome<T>(read(reply.value()));
}

/// Of an entry that was trimmed while it was pending nobody knows.
std::optional<std::string> subject_of(const Entry& entry) {
    if (entry.fields.empty()) return {};
    return entry.about();
}

std::vector<Entry> read_entries(Reply& reply) {
    if (const auto* const read = std::get_if<redis::ReadReply>(&reply))
        return entries_of(read->streams.front().entries);
    if (const auto* const claimed = std::get_if<redis::Autoclaimed>(&reply))
        return entries_of(claimed->claimed);
    return {};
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
    connection_->backstage().note_patience(idle);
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
    const auto id = redis::parse_entry_id(entry.id, 0);
    if (!id) throw std::logic_error(fmt::format("'{}' is no id of an entry", entry.id));
    return outcome_of<bool>(
        connection_->send(Operation::xack, subject_of(entry),
                          redis::Xack{.key = group.stream, .group = group.name, .ids = {*id}}),
        [](const Reply& reply) {
            const auto* const count = std::get_if<std::int64_t>(&reply);
            return count != nullptr && *count > 0;
        });
}

Outcome<bool> RedisClient::dead_letter(const std::string& stream, const Entry& entry) {
    const MessageId message = connection_->backstage().subject(entry.about());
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
    return outcome_of<bool>(
        connection_->send(Operation::set_nx, key,
                          redis::Set{.key = key,
                                     .value = value,
                                     .condition = redis::Set::Condition::if_absent,
                                     .expiry = redis::ExpireIn{milliseconds(expiry)}}),
        [](const Reply& reply) { return std::holds_alternative<redis::Ok>(reply); });
}

Outcome<std::optional<std::string>> RedisClient::get(const std::string& key) {
    return outcome_of<std::optional<std::string>>(
        connection_->send(Operation::watch, key, redis::Get{.key = key}),
        [](const Reply& reply) -> std::optional<std::string> {
            const auto* const text = std::get_if<redis::Text>(&reply);
            if (text == nullptr) return {};
            return text->value;
        });
}

Redis::Redis(System& system)
    : server_(std::make_unique<Server>(system.backstage().world())), system_(system) {
    model::RedisService& service = server_->service;
    if (system.world().find_node(model::redis_node_name))
        throw std::logic_error("a system has one Redis at most");
    service.attach(system.add_node(
        service,
        {.name = std::string(model::redis_node_name), .service = &service, .obedient = &service}));
}

Redis::~Redis() = default;

void Redis::publish(std::string stream, Fields fields) {
    if (fields.empty()) throw std::logic_error("an entry of a stream has a field at least");
    const std::string about = fields.front().second;
    std::string says = stream;
    for (const auto& [name, value] : fields) says += fmt::format(" {}={}", name, value);
    system_.backstage().add_message(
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
    return RedisClient(std::make_shared<RedisConnection>(caller(), system_.backstage(),
                                                         server_->service, timeout));
}

}  // namespace redeliver
