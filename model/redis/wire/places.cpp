#include "model/redis/wire/places.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace redeliver::model::redis::wire {
namespace {

/// Merges one group's view of an entry into `item`. The entry ends up `settled` only if none of the
/// merged groups has it pending or unread.
void track_delivery(const GroupSnapshot& group, EntryId id, Item& item) {
    const auto row = std::ranges::find(group.pending, id, &PendingSnapshot::id);
    if (row != group.pending.end()) {
        item.state = Item::State::delivered;
        item.consumer = row->consumer;
        item.deliveries += static_cast<std::uint32_t>(row->delivery_count);
    } else if (id > group.last_delivered_id && item.state != Item::State::delivered) {
        item.state = Item::State::unread;
    } else if (item.state == Item::State::untracked) {
        item.state = Item::State::settled;
    }
}

std::vector<Item> stream_items(std::uint32_t database, const std::string& name,
                               const StreamSnapshot& stream, const std::set<ReadGroup>& read) {
    std::vector<Item> items;
    for (const Entry& entry : stream.entries) {
        Item& item = items.emplace_back();
        for (std::size_t i = 0; i < entry.body.size(); ++i)
            item.text += fmt::format("{}\n{}\n", entry.body.field(i), entry.body.value(i));
        item.short_id = to_string(entry.id);
    }
    // Also list the entries that were deleted from the stream but are still pending.
    for (const GroupSnapshot& group : stream.groups)
        for (const PendingSnapshot& row : group.pending)
            if (std::ranges::count(items, to_string(row.id), &Item::short_id) == 0)
                items.push_back({.short_id = to_string(row.id)});
    const bool is_read = std::ranges::any_of(read, [&](const ReadGroup& each) {
        return each.database == database && each.stream == name;
    });
    for (Item& item : items) {
        item.id = item_id(database, name, item.short_id);
        for (const GroupSnapshot& group : stream.groups)
            if (read.contains({database, name, group.name}))
                track_delivery(group, parse_entry_id(item.short_id, 0).value(), item);
        // The workers read this stream, but their group does not exist now.
        if (is_read && item.state == Item::State::untracked) item.state = Item::State::unread;
    }
    return items;
}

}  // namespace

std::string item_id(std::uint32_t database, const std::string& stream, const std::string& entry) {
    return fmt::format("{} {} {}", database, stream, entry);
}

void add_places(std::uint32_t database, const Snapshot& data, const std::set<ReadGroup>& read,
                WallMillis now, std::vector<Place>& places) {
    const auto add = [&](Place::Kind kind, const std::string& name,
                         const auto& value) -> std::vector<Item>& {
        Place& place = places.emplace_back(Place{.kind = kind, .name = name, .database = database});
        if (value.expires_at) place.expires_in = *value.expires_at - now;
        return place.items;
    };
    for (const auto& [name, stream] : data.streams)
        add(Place::Kind::stream, name, stream) = stream_items(database, name, stream, read);
    for (const auto& [name, string] : data.strings)
        add(Place::Kind::value, name, string).push_back({.text = string.value});
    for (const auto& [kind, keys] :
         {std::pair(Place::Kind::list, &data.lists), std::pair(Place::Kind::set, &data.sets)})
        for (const auto& [name, strings] : *keys) {
            std::vector<Item>& items = add(kind, name, strings);
            for (const std::string& text : strings.strings) items.push_back({.text = text});
        }
    for (const auto& [name, hash] : data.hashes) {
        std::vector<Item>& items = add(Place::Kind::map, name, hash);
        for (const auto& [field, value] : hash.fields)
            items.push_back({.text = field, .value = value});
    }
    for (const auto& [name, sorted] : data.sorted_sets) {
        std::vector<Item>& items = add(Place::Kind::sorted_set, name, sorted);
        for (const auto& [score, member] : sorted.set.members()) items.push_back({.text = member});
    }
}

}  // namespace redeliver::model::redis::wire
