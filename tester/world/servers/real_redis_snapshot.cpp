#include "tester/world/servers/real_redis_snapshot.h"

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <utility>

namespace redeliver::tester {
using namespace model::redis;

/// For each key: its type, its name, its PTTL plus 1, and its contents. Every list starts with its
/// length.
const char* const snapshot_script = R"(
local all = {}
local function add(text) all[#all + 1] = tostring(text) end
local function add_list(texts)
    add(#texts)
    for _, text in ipairs(texts) do add(text) end
end
local function add_stream(key)
    local stream = redis.call('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0)
    local part = {}
    for i = 1, #stream, 2 do part[stream[i]] = stream[i + 1] end
    add(part['last-generated-id'])
    add(#part.entries)
    for _, entry in ipairs(part.entries) do
        add(entry[1])
        add_list(entry[2])
    end
    add(#part.groups)
    for _, fields in ipairs(part.groups) do
        local group = {}
        for i = 1, #fields, 2 do group[fields[i]] = fields[i + 1] end
        add(group.name)
        add(group['last-delivered-id'])
        add(#group.pending)
        for _, row in ipairs(group.pending) do
            for i = 1, 4 do add(row[i]) end
        end
    end
end
local read = {
    string = function(key) return {redis.call('GET', key)} end,
    list = function(key) return redis.call('LRANGE', key, 0, -1) end,
    set = function(key) return redis.call('SMEMBERS', key) end,
    zset = function(key) return redis.call('ZRANGE', key, 0, -1, 'WITHSCORES') end,
    hash = function(key) return redis.call('HGETALL', key) end}
for _, key in ipairs(#KEYS > 0 and KEYS or redis.call('KEYS', '*')) do
    local kind = redis.call('TYPE', key).ok
    if read[kind] or kind == 'stream' then
        add(kind)
        add(key)
        add(string.format('%d', redis.call('PTTL', key) + 1))
        if read[kind] then add_list(read[kind](key)) else add_stream(key) end
    end
end
return all)";

namespace {

class Texts {
public:
    explicit Texts(const std::vector<std::string>& all) : all_(all) {}

    bool has_more() const { return at_ < all_.size(); }
    const std::string& text() { return all_.at(at_++); }
    std::uint64_t number() {
        const std::string& digits = text();
        std::uint64_t number = 0;
        std::from_chars(digits.data(), digits.data() + digits.size(), number);
        return number;
    }
    EntryId id() { return parse_entry_id(text(), 0).value_or(EntryId{}); }
    std::vector<std::string> list() {
        std::vector<std::string> texts(number());
        for (std::string& each : texts) each = text();
        return texts;
    }

private:
    const std::vector<std::string>& all_;
    std::size_t at_ = 0;
};

Entry entry_of(Texts& texts) {
    const EntryId id = texts.id();
    const std::vector<std::string> words = texts.list();
    std::vector<FieldView> fields;
    for (std::size_t i = 0; i + 1 < words.size(); i += 2)
        fields.push_back({words[i], words[i + 1]});
    return {.id = id, .body = Body(fields)};
}

GroupSnapshot group_of(Texts& texts) {
    GroupSnapshot group;
    group.name = texts.text();
    group.last_delivered_id = texts.id();
    group.pending.resize(texts.number());
    for (PendingSnapshot& row : group.pending) {
        row.id = texts.id();
        row.consumer = texts.text();
        row.delivered_at = WallMillis(Milliseconds(texts.number()));
        row.delivery_count = texts.number();
    }
    return group;
}

StreamSnapshot stream_of(Texts& texts) {
    StreamSnapshot stream;
    stream.last_id = texts.id();
    for (std::uint64_t left = texts.number(); left > 0; --left)
        stream.entries.push_back(entry_of(texts));
    for (std::uint64_t left = texts.number(); left > 0; --left)
        stream.groups.push_back(group_of(texts));
    return stream;
}

}  // namespace

Snapshot snapshot_of(const std::vector<std::string>& all, WallMillis now) {
    Texts texts(all);
    Snapshot data;
    while (texts.has_more()) {
        const std::string& kind = texts.text();
        const std::string& key = texts.text();
        std::optional<WallMillis> expires_at;
        if (const std::uint64_t left = texts.number(); left > 0)
            expires_at = now + Milliseconds(left - 1);
        if (kind == "stream") {
            (data.streams[key] = stream_of(texts)).expires_at = expires_at;
            continue;
        }
        std::vector<std::string> list = texts.list();
        if (kind == "string") {
            data.strings[key] = {list.front(), expires_at};
        } else if (kind == "zset") {
            for (std::size_t i = 0; i + 1 < list.size(); i += 2)
                data.sorted_sets[key].set.put(list[i], std::strtod(list[i + 1].c_str(), nullptr));
            data.sorted_sets[key].expires_at = expires_at;
        } else if (kind == "hash") {
            for (std::size_t i = 0; i + 1 < list.size(); i += 2)
                data.hashes[key].fields.emplace_back(list[i], list[i + 1]);
            data.hashes[key].expires_at = expires_at;
        } else {
            (kind == "list" ? data.lists : data.sets)[key] = {std::move(list), expires_at};
        }
    }
    return data;
}

}  // namespace redeliver::tester
