#include "tester/world/writes/server_writes.h"

#include <algorithm>
#include <array>
#include <iterator>

#include <fmt/format.h>

#include "model/outlet.h"
#include "tester/evidence/call_names.h"
#include "tester/evidence/messages/cells.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/world/servers/http_stub.h"
#include "tester/world/writes/redis_writes.h"

namespace redeliver::tester {
namespace {

/// Celery announces there that a worker starts or stops, so every restart would be a finding.
bool is_for_monitoring(std::string_view exchange) {
    return exchange == "celeryev" || exchange == "celery.pidbox";
}

Write write_of_message(std::string_view broker, const model::OutgoingMessage& message) {
    Row row = cells_of_body(message.body);
    if (!message.key.empty()) add_beside_body(row, "key", message.key);
    Write write = {.kind = Write::Kind::message,
                   .place = fmt::format("{} {}", broker, masked(message.place)),
                   .after = std::move(row)};
    if (!message.message_id.empty()) write.headers["message-id"] = message.message_id;
    if (message.dropped_at) write.clock = TimeOfDay(message.dropped_at->time_since_epoch());
    return write;
}

}  // namespace

Write write_of_call(const model::Server& server, const model::Place& place,
                    const model::Item& call) {
    Row cells;
    add_cell(cells, "", call.value);
    Write write = write_of_call(place.name, std::move(cells));
    write.headers = headers_of_call(server, call);
    return write;
}

void rename_by_key(Write& write, const std::function<std::string(const std::string&)>& name_of) {
    if (write.kind == Write::Kind::row && write.place.starts_with("Redis "))
        write.place =
            "Redis " + name_of((write.before ? *write.before : write.after.value()).at("key"));
}

bool takes_from_queue(const model::Request& request) {
    return std::ranges::any_of(std::array{"POP", "LMOVE", "XREAD"},
                               [&](const char* part) { return request.name.contains(part); });
}

std::set<std::string> ids_delivered_by(model::Server& broker, const model::Request& request,
                                       const model::Response& reply) {
    std::vector<std::string> texts = reply.texts;
    if (!request.item_ids.empty())
        for (const model::Place& place : broker.places())
            for (const model::Item& item : place.items)
                if (std::ranges::count(request.item_ids, item.id) > 0) texts.push_back(item.text);
    // A message that needs no acknowledgement has already left its queue.
    if (texts.empty()) texts.push_back(reply.bytes);
    std::set<std::string> ids;
    for (const std::string& text : texts) {
        const DecodedText decoded(text);
        for (const std::string& form : decoded.forms())
            for (std::string& id : ids_in(form)) ids.insert(std::move(id));
    }
    return ids;
}

ServerWrites::ServerWrites(std::vector<model::Server*> servers) : servers_(std::move(servers)) {
    for (model::Server* const server : servers_)
        if (auto* const redis = dynamic_cast<model::redis::wire::RedisProtocol*>(server)) {
            sources_[server].redis = std::make_shared<RedisWrites>(*redis);
            redis->add_observer(sources_[server].redis);
        }
}

void ServerWrites::begin() {
    for (model::Server* const server : servers_) {
        Source& source = sources_[server];
        source.seen_messages.clear();
        if (source.redis)
            source.redis->begin();
        else
            take(*server, Extent::trial);
        source.reported_messages.clear();
        source.left_out.clear();
    }
    left_out_.clear();
}

std::vector<Write> ServerWrites::after(model::Server& server, const model::Request& /*request*/) {
    return take(server, Extent::request);
}

std::vector<Write> ServerWrites::rest() {
    std::vector<Write> writes;
    for (model::Server* const server : servers_)
        std::ranges::move(take(*server, Extent::trial), std::back_inserter(writes));
    return writes;
}

std::vector<KeyExpiry> ServerWrites::expiries() const {
    std::vector<KeyExpiry> all;
    for (const auto& [server, source] : sources_)
        if (source.redis) std::ranges::move(source.redis->expiries(), std::back_inserter(all));
    return all;
}

std::vector<OlderKeys> ServerWrites::older_keys() const {
    std::vector<OlderKeys> all;
    for (const auto& [server, source] : sources_)
        if (source.redis) std::ranges::move(source.redis->older_keys(), std::back_inserter(all));
    return all;
}

std::vector<Write> ServerWrites::take(model::Server& server, Extent extent) {
    Source& source = sources_[&server];
    std::vector<Write> writes;
    if (source.redis) {
        writes = extent == Extent::trial ? source.redis->take_all() : source.redis->take_recent();
        source.left_out = source.redis->left_out();
    } else {
        writes =
            server.inbox() ? take_messages(server, source, extent) : take_calls(server, source);
    }
    left_out_.clear();
    for (const auto& [other, each] : sources_)
        left_out_.insert(each.left_out.begin(), each.left_out.end());
    return writes;
}

std::vector<Write> ServerWrites::take_calls(model::Server& server, Source& source) {
    const std::uint64_t last = source.last_call;
    std::vector<Write> writes;
    for (const model::Place& place : server.places())
        for (const model::Item& call : place.items)
            if (call.sequence > last) {
                writes.push_back(write_of_call(server, place, call));
                source.last_call = std::max(source.last_call, call.sequence);
            }
    return writes;
}

std::vector<Write> ServerWrites::take_messages(model::Server& server, Source& source,
                                               Extent extent) {
    auto* const outlet = dynamic_cast<model::Outlet*>(&server);
    if (!outlet) return {};
    for (const std::string& input : server.inbox()->inputs()) source.inputs.insert(input);
    std::vector<Write> writes;
    for (const model::OutgoingMessage& message : outlet->outgoing()) {
        // An exchange may have the name of a queue.
        const bool is_queued = !message.dropped_at;
        if ((is_queued && source.inputs.contains(message.place)) ||
            (message.is_in_transit && extent == Extent::request) ||
            !source.seen_messages.emplace(message.place, message.id).second)
            continue;
        if (!is_queued && is_for_monitoring(message.place)) {
            source.left_out.insert(fmt::format("{} {}", server.name(), message.place));
            continue;
        }
        writes.push_back(write_of_message(server.name(), message));
        if (is_queued) source.reported_messages.emplace(message.place, writes.back());
    }
    if (extent == Extent::trial)
        for (const std::string& input : source.inputs)
            while (const auto reported = source.reported_messages.extract(input)) {
                Write& write = writes.emplace_back(std::move(reported.mapped()));
                std::swap(write.before, write.after);
            }
    return writes;
}

}  // namespace redeliver::tester
