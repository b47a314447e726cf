#include "scenarios/chat/broker_client.h"

#include <fmt/format.h>

#include <type_traits>
#include <utility>

#include "sim/same_text.h"
#include "sim/world.h"

namespace redeliver::scenarios {

namespace redis = model::redis;
using model::Operation;
using redis::Reply;
using redis::SharedCommand;

namespace {

redis::Milliseconds milliseconds(sim::Duration duration) {
    return std::chrono::duration_cast<redis::Milliseconds>(duration);
}

template <class Make>
[[gnu::noinline]] void renew(SharedCommand& kept, Make make) {
    kept = SharedCommand(make);
}

/// Returns the cached command `kept`, so that the caller can modify it and send it again. If there
/// is none yet, or it is still shared with another owner, `make()` first creates a new one.
template <class Make, class Command = std::invoke_result_t<Make>>
Command& reuse(SharedCommand& kept, Make make) {
    if (kept.unshared<Command>() == nullptr) [[unlikely]]
        renew(kept, make);
    return *kept.unshared<Command>();
}

}  // namespace

BrokerClient::BrokerClient(sim::Process& self, model::RedisService& service, sim::Duration timeout)
    : self_(self),
      service_(service),
      connection_(self.world().network().connect(self.node(), service.node())),
      timeout_(timeout) {}

sim::RequestTo BrokerClient::addressed(const Sending& how) const {
    return {.connection = connection_,
            .operation = model::number(how.operation),
            .subject = how.about,
            .timeout = timeout_ + how.patience,
            .continuity = how.continuity};
}

template <class Make, class... Read>
auto BrokerClient::send(const Sending& how, Make make, Read... read) {
    const auto write = [&](model::RedisRequest& slot) {
        slot.commands.clear();
        slot.commands.emplace_back(std::in_place, make);
    };
    return sim::request(self_, service_.exchanges(), addressed(how), write, read...);
}

template <class Prepare, class... Read>
auto BrokerClient::send_shared(const Sending& how, Prepare prepare, Read... read) {
    const auto write = [&](model::RedisRequest& slot) {
        if (!slot.commands.empty()) [[unlikely]]
            slot.commands.clear();
        slot.shared = *prepare();
    };
    return sim::request(self_, service_.exchanges(), addressed(how), write, read...);
}

template <class Read>
auto BrokerClient::ask_for_groups(Read read) {
    const auto prepare = [&] {
        if (!groups_) renew(groups_, [] { return redis::XinfoGroups{.key = keys::runs}; });
        return &groups_;
    };
    return send_shared({Operation::xinfo, sim::Subject::none}, prepare, [&](Reply& reply) {
        const auto* const infos = std::get_if<redis::GroupInfos>(&reply);
        return read(infos == nullptr || infos->groups.empty() ? nullptr : &infos->groups.front());
    });
}

sim::Outcome<Reply> BrokerClient::send_all(const Sending& how, std::span<redis::Command> commands) {
    return sim::request(self_, service_.exchanges(), addressed(how),
                        [&](model::RedisRequest& slot) {
                            slot.commands.clear();
                            slot.commands.reserve(commands.size());
                            for (redis::Command& command : commands)
                                slot.commands.push_back(std::move(command));
                        });
}

sim::Outcome<Reply> BrokerClient::create_group() {
    return send({Operation::xgroup_create, sim::Subject::none}, [&] {
        return redis::XgroupCreate{.key = keys::runs,
                                   .group = keys::workers,
                                   .if_missing = redis::XgroupCreate::IfMissing::create_stream};
    });
}

sim::Outcome<Reply> BrokerClient::publish(sim::Subject run, std::uint32_t session,
                                          std::optional<redis::Trim> trim) {
    return send_shared({Operation::xadd, run}, [&] {
        const std::string run_text = self_.world().text(run);
        const fmt::format_int session_text(session);
        redis::Xadd& add = reuse(addition_, [] { return redis::Xadd{.key = keys::runs}; });
        add.body = {{"runId", run_text}, {"sessionId", {session_text.data(), session_text.size()}}};
        add.trim = trim;
        add.label = model::label_of(run);
        return &addition_;
    });
}

sim::Outcome<BrokerClient::Batch> BrokerClient::read_new(const std::string& consumer,
                                                         std::uint32_t count,
                                                         std::optional<sim::Duration> block) {
    return read(Operation::xreadgroup, consumer, redis::undelivered, count, block);
}

sim::Outcome<BrokerClient::Batch> BrokerClient::read_own(const std::string& consumer, EntryId after,
                                                         std::uint32_t count) {
    return read(Operation::xreadgroup_own, consumer, after, count, {});
}

sim::Outcome<BrokerClient::Batch> BrokerClient::read(Operation operation,
                                                     const std::string& consumer, EntryId after,
                                                     std::uint32_t count,
                                                     std::optional<sim::Duration> block) {
    // The server keeps a reference to a read that blocked. So a cached read is never modified: if
    // the arguments differ, it is replaced.
    const auto prepare = [&] {
        SharedCommand& kept = block ? blocking_read_ : read_;
        const auto* const last = kept.as<redis::Xreadgroup>();
        if (last != nullptr && last->count == count && last->streams.front().after == after &&
            (!block || last->block == milliseconds(*block)) &&
            sim::same_text(last->consumer, consumer))
            return &kept;
        renew(kept, [&consumer, count, after, block] {
            redis::Xreadgroup read{.group = keys::workers, .consumer = consumer, .count = count};
            read.streams.emplace_back(sim::Made{[&] {
                return redis::Xreadgroup::Position{keys::runs, after};
            }});
            if (block) read.block = milliseconds(*block);
            return read;
        });
        return &kept;
    };
    const Sending how{operation, sim::Subject::none, block.value_or(sim::Duration{})};
    return send_shared(how, prepare, [](Reply& reply) {
        auto* const read = std::get_if<redis::ReadReply>(&reply);
        if (read == nullptr) return Batch{.entries = {}, .refusal = redis::refusal(reply)};
        return Batch{.entries = std::move(read->streams.front().entries), .refusal = {}};
    });
}

sim::Outcome<BrokerClient::Claim> BrokerClient::claim(const std::string& consumer,
                                                      sim::Duration min_idle_time, EntryId start,
                                                      std::uint32_t count) {
    const auto prepare = [&] {
        redis::Xautoclaim& claim = reuse(
            claim_, [] { return redis::Xautoclaim{.key = keys::runs, .group = keys::workers}; });
        if (!sim::same_text(claim.consumer, consumer)) claim.consumer = consumer;
        claim.min_idle_time = milliseconds(min_idle_time);
        claim.start.id = start;
        claim.count = count;
        return &claim_;
    };
    return send_shared({Operation::xautoclaim, sim::Subject::none}, prepare, [](Reply& reply) {
        auto* const claimed = std::get_if<redis::Autoclaimed>(&reply);
        if (claimed == nullptr)
            return Claim{.entries = {}, .cursor = {}, .refusal = redis::refusal(reply)};
        return Claim{
            .entries = std::move(claimed->claimed), .cursor = claimed->cursor, .refusal = {}};
    });
}

sim::Outcome<Reply> BrokerClient::acknowledge(sim::Subject run, EntryId id) {
    return send_shared({Operation::xack, run}, [&] {
        redis::Xack& ack = reuse(acknowledgement_, [] {
            return redis::Xack{.key = keys::runs, .group = keys::workers, .ids = redis::Ids(1)};
        });
        ack.ids.front() = id;
        return &acknowledgement_;
    });
}

sim::Outcome<Reply> BrokerClient::acknowledge_all(std::vector<EntryId> ids) {
    return send({Operation::xack, sim::Subject::none}, [&] {
        return redis::Xack{.key = keys::runs, .group = keys::workers, .ids = std::move(ids)};
    });
}

sim::Outcome<std::optional<redis::PendingRow>> BrokerClient::pending(sim::Subject run, EntryId id) {
    const auto prepare = [&] {
        redis::XpendingRange& range = reuse(pending_, [] {
            return redis::XpendingRange{.key = keys::runs, .group = keys::workers, .count = 1};
        });
        range.start.id = range.end.id = id;
        return &pending_;
    };
    return send_shared({Operation::xpending, run}, prepare,
                       [](Reply& reply) -> std::optional<redis::PendingRow> {
                           auto* const found = std::get_if<redis::PendingRows>(&reply);
                           if (found == nullptr || found->rows.empty()) return {};
                           return std::move(found->rows.front());
                       });
}

redis::Xadd BrokerClient::dead_letter_command(const DeadLetter& letter) const {
    const std::string run = self_.world().text(letter.run);
    const std::string original = redis::to_string(letter.original);
    const fmt::format_int deliveries(letter.deliveries);
    return {.key = keys::dead,
            .body = {{"runId", run},
                     {"originalId", original},
                     {"deliveries", {deliveries.data(), deliveries.size()}},
                     {"reason", letter.reason}},
            .label = model::dead_letter_label_of(letter.run)};
}

sim::Outcome<Reply> BrokerClient::add_dead_letter(const DeadLetter& letter) {
    return send({Operation::xadd_dead, letter.run}, [&] { return dead_letter_command(letter); });
}

sim::Outcome<Reply> BrokerClient::move_to_dead_letters(const DeadLetter& letter) {
    const std::string marker = std::string(keys::dead) + ':' + self_.world().text(letter.run);
    redis::Command look[] = {redis::Watch{.keys = {marker}}, redis::Get{.key = marker}};
    auto looked = send_all({Operation::watch, letter.run}, look);
    if (!looked.arrived()) return looked;
    if (std::holds_alternative<redis::Text>(looked.value()))
        return acknowledge(letter.run, letter.original);
    // WATCH only applies to its own connection, so MULTI/EXEC must not be sent after a reconnect.
    const Sending how{.operation = Operation::exec,
                      .about = letter.run,
                      .continuity = sim::Network::Continuity::same_session};
    redis::Command move[] = {
        redis::Multi{}, redis::Set{.key = marker, .value = "1"}, dead_letter_command(letter),
        redis::Xack{.key = keys::runs, .group = keys::workers, .ids = {letter.original}},
        redis::Exec{}};
    return send_all(how, move);
}

sim::Outcome<bool> BrokerClient::mark(sim::Subject run, sim::Duration expiry) {
    auto outcome = send({Operation::set_nx, run}, [&] {
        return redis::Set{.key = fmt::format("koda:done:{}", self_.world().text(run)),
                          .value = "1",
                          .condition = redis::Set::Condition::if_absent,
                          .expiry = redis::ExpireIn{milliseconds(expiry)}};
    });
    if (!outcome.arrived()) return Outcome<bool>(outcome.fate());
    return Outcome<bool>(std::holds_alternative<redis::Ok>(outcome.value()));
}

sim::Outcome<std::vector<redis::ConsumerInfo>> BrokerClient::consumers() {
    using Infos = std::vector<redis::ConsumerInfo>;
    auto outcome = send({Operation::xinfo, sim::Subject::none}, [&] {
        return redis::XinfoConsumers{.key = keys::runs, .group = keys::workers};
    });
    if (!outcome.arrived()) return Outcome<Infos>(outcome.fate());
    auto* const infos = std::get_if<redis::ConsumerInfos>(&outcome.value());
    return Outcome<Infos>(infos == nullptr ? Infos{} : std::move(infos->consumers));
}

sim::Outcome<std::optional<std::uint64_t>> BrokerClient::backlog() {
    return ask_for_groups([](const redis::GroupInfo* group) -> std::optional<std::uint64_t> {
        if (group == nullptr || !group->lag) return {};
        return group->pending + static_cast<std::uint64_t>(std::max<std::int64_t>(*group->lag, 0));
    });
}

sim::Outcome<bool> BrokerClient::owes_anything() {
    auto seen = send({Operation::xinfo, sim::Subject::none},
                     [&] { return redis::XinfoStream{.key = keys::runs}; });
    if (!seen.arrived()) return Outcome<bool>(seen.fate());
    const auto* const stream = std::get_if<redis::StreamInfo>(&seen.value());
    const bool is_empty = stream == nullptr || !stream->last_entry;
    return ask_for_groups([&](const redis::GroupInfo* group) {
        if (group == nullptr) return !is_empty;
        return group->pending > 0 ||
               (!is_empty && group->last_delivered_id < stream->last_entry->id);
    });
}

sim::Outcome<Reply> BrokerClient::delete_consumer(const std::string& consumer) {
    return send({Operation::xgroup_delconsumer, sim::Subject::none}, [&] {
        return redis::XgroupDelconsumer{
            .key = keys::runs, .group = keys::workers, .consumer = consumer};
    });
}

}  // namespace redeliver::scenarios
