#include "model/redis/part/tables.h"

#include <fmt/format.h>

#include "model/redis/values/entry_id.h"
#include "sim/words.h"

namespace redeliver::model::redis {

namespace {

using Shows = Column::Shows;

std::string instant_text(WallMillis time) {
    const sim::Duration since = sim::WallTime{time} - sim::wall_start;
    return since < sim::Duration{0} ? sim::length(since) : sim::moment(sim::at(since));
}

std::string or_unknown(const std::optional<std::int64_t>& number) {
    return number ? std::to_string(*number) : "unknown";
}

Table entries_table(const std::string& key, const StreamSnapshot& stream) {
    Table table{fmt::format("stream {}", key), {{"id", Shows::message}, {"fields"}}};
    for (const Entry& entry : stream.entries) {
        std::string fields;
        for (std::size_t i = 0; i < entry.body.size(); ++i)
            fields +=
                fmt::format("{}{}={}", i == 0 ? "" : " ", entry.body.field(i), entry.body.value(i));
        table.rows.push_back({to_string(entry.id), fields});
    }
    return table;
}

Table groups_table(const std::string& key, const StreamSnapshot& stream) {
    Table table{fmt::format("groups of {}", key),
                {{"group"}, {"last delivered", Shows::message}, {"read"}, {"lag"}, {"pending"}}};
    for (const GroupSnapshot& group : stream.groups)
        table.rows.push_back({group.name, to_string(group.last_delivered_id),
                              or_unknown(group.entries_read), or_unknown(group.lag),
                              std::to_string(group.pending.size())});
    return table;
}

Table pending_table(const std::string& key, const GroupSnapshot& group) {
    Table table{fmt::format("pending list of {} in {}", group.name, key),
                {{"id", Shows::message},
                 {"consumer"},
                 {"deliveries"},
                 {"delivered at", Shows::instant},
                 {.name = "idle", .shows = Shows::age, .is_compared = false}}};
    for (const PendingSnapshot& row : group.pending) {
        const sim::Duration since = sim::WallTime{row.delivered_at} - sim::wall_start;
        table.rows.push_back(
            {to_string(row.id), row.consumer, std::to_string(row.delivery_count),
             instant_text(row.delivered_at),
             std::to_string(std::chrono::floor<std::chrono::milliseconds>(since).count())});
    }
    return table;
}

Table consumers_table(const std::string& key, const GroupSnapshot& group) {
    Table table{fmt::format("consumers of {} in {}", group.name, key),
                {{"consumer"},
                 {"pending"},
                 {.name = "seen at", .shows = Shows::instant, .is_compared = false}}};
    for (const ConsumerSnapshot& consumer : group.consumers)
        table.rows.push_back(
            {consumer.name, std::to_string(consumer.pending), instant_text(consumer.seen_at)});
    return table;
}

}  // namespace

std::vector<Table> tables_of(const Snapshot& data) {
    std::vector<Table> tables;
    for (const auto& [key, stream] : data.streams) {
        tables.push_back(entries_table(key, stream));
        if (!stream.groups.empty()) tables.push_back(groups_table(key, stream));
        for (const GroupSnapshot& group : stream.groups) {
            tables.push_back(pending_table(key, group));
            tables.push_back(consumers_table(key, group));
        }
    }
    if (data.strings.empty()) return tables;
    Table keys{"keys", {{"key"}, {"value"}, {"expires at", Shows::instant}}};
    for (const auto& [key, text] : data.strings)
        keys.rows.push_back(
            {key, text.value, text.expires_at ? instant_text(*text.expires_at) : "never"});
    tables.push_back(std::move(keys));
    return tables;
}

}  // namespace redeliver::model::redis
