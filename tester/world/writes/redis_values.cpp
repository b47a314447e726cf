#include "tester/world/writes/redis_values.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <set>

#include <fmt/format.h>

#include "tester/evidence/messages/cells.h"
#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

using RedisType = model::Place::Kind;

std::string json_of_entry(const model::redis::Entry& entry) {
    Row fields;
    for (std::size_t i = 0; i < entry.body.size(); ++i)
        add_cell(fields, std::string(entry.body.field(i)), std::string(entry.body.value(i)));
    return json_of(fields);
}

Row cells_of_key(const RedisKey& key) {
    Row row = {{"key", key.name}};
    if (key.database != 0) row["key.database"] = std::to_string(key.database);
    return row;
}

Write write_keyed_by(const RedisKey& key, const Row& identity) {
    Write write = {.place = place_of(key)};
    for (const auto& [column, cell] : identity) write.key.push_back(column);
    return write;
}

std::optional<Row> row_of_hash(const RedisKey& key, const RedisValue& hash) {
    Row row;
    for (const auto& [field, value] : hash.entries)
        if (masked(field) == field) add_cell(row, field == "key" ? "value.key" : field, value);
    if (row.empty()) return {};
    row.merge(cells_of_key(key));
    return row;
}

void add_entry_writes(const RedisKey& key, RedisType type, const std::string& name,
                      const RedisValue& before, const RedisValue& after,
                      std::vector<Write>& writes) {
    Row identity = cells_of_key(key);
    if (type == RedisType::map) identity["key.field"] = name;
    if (type == RedisType::list || type == RedisType::set || type == RedisType::sorted_set)
        add_cell(identity, "value", name);
    const bool may_repeat = type == RedisType::list || type == RedisType::stream;
    Write write = write_keyed_by(key, may_repeat ? Row() : identity);
    if (type == RedisType::list) {
        const auto copies = [&](const RedisValue& list) {
            return list.entries.contains(name) ? std::stol(list.entries.at(name)) : 0;
        };
        const auto added = copies(after) - copies(before);
        (added > 0 ? write.after : write.before) = identity;
        writes.insert(writes.end(), static_cast<std::size_t>(std::abs(added)), write);
        return;
    }
    const std::string column = type == RedisType::map          ? masked(name)
                               : type == RedisType::sorted_set ? "score"
                                                               : "value";
    const auto row_in = [&](const RedisValue& value) -> std::optional<Row> {
        if (!value.entries.contains(name)) return {};
        Row row = identity;
        if (type != RedisType::set) add_cell(row, column, value.entries.at(name));
        return row;
    };
    write.before = row_in(before);
    write.after = row_in(after);
    if (write.before != write.after) writes.push_back(std::move(write));
}

}  // namespace

std::map<RedisKey, RedisValue> values_in(std::uint32_t database,
                                         const model::redis::Snapshot& data) {
    std::map<RedisKey, RedisValue> values;
    const auto add = [&](RedisType type, const auto& keys, const auto& fill) {
        for (const auto& [name, stored] : keys) {
            RedisValue& value =
                values[{database, name}] = {.kind = type, .expires_at = stored.expires_at};
            fill(stored, value.entries);
        }
    };
    const auto count_items = [](const auto& stored, auto& entries) {
        std::map<std::string_view, std::size_t> counts;
        for (const std::string& item : stored.strings) ++counts[item];
        for (const auto& [item, count] : counts) entries.emplace(item, std::to_string(count));
    };
    add(RedisType::value, data.strings,
        [](const auto& stored, auto& entries) { entries[""] = stored.value; });
    add(RedisType::list, data.lists, count_items);
    add(RedisType::set, data.sets, count_items);
    add(RedisType::map, data.hashes, [](const auto& stored, auto& entries) {
        entries.insert(stored.fields.begin(), stored.fields.end());
    });
    add(RedisType::sorted_set, data.sorted_sets, [](const auto& stored, auto& entries) {
        for (const auto& [score, member] : stored.set.members())
            entries.emplace(member, fmt::format("{}", score));
    });
    add(RedisType::stream, data.streams, [](const auto& stored, auto& entries) {
        for (const auto& entry : stored.entries)
            entries[to_string(entry.id)] = json_of_entry(entry);
    });
    return values;
}

std::string place_of(const RedisKey& key) { return "Redis " + masked(key.name); }

std::set<std::string> changed_entries(const RedisValue& before, const RedisValue& after) {
    // Values may be large, so none is copied.
    std::vector<std::pair<std::string_view, std::string_view>> changed;
    std::ranges::set_symmetric_difference(before.entries, after.entries,
                                          std::back_inserter(changed));
    return changed | std::views::keys |
           std::views::transform([](auto name) { return std::string(name); }) |
           std::ranges::to<std::set>();
}

std::vector<Write> writes_between(const RedisKey& key, const RedisValue& before,
                                  const RedisValue& after) {
    std::vector<Write> writes;
    if (before.kind != after.kind && !before.entries.empty() && !after.entries.empty()) {
        writes = writes_between(key, before, {});
        std::ranges::move(writes_between(key, {}, after), std::back_inserter(writes));
        return writes;
    }
    const RedisType type = after.entries.empty() ? before.kind : after.kind;
    for (const std::string& name : changed_entries(before, after))
        if (type != RedisType::map || masked(name) != name)
            add_entry_writes(key, type, name, before, after, writes);
    if (type == RedisType::map) {
        Write write = write_keyed_by(key, cells_of_key(key));
        write.before = row_of_hash(key, before);
        write.after = row_of_hash(key, after);
        if (write.before != write.after) writes.push_back(std::move(write));
    }
    return writes;
}

}  // namespace redeliver::tester
