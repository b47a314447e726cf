#pragma once

#include <compare>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "model/protocol.h"
#include "model/redis/server/snapshot.h"

namespace redeliver::model::redis::wire {

/// A consumer group that the workers read.
struct ReadGroup {
    std::uint32_t database = 0;
    std::string stream = {};
    std::string group = {};
    friend auto operator<=>(const ReadGroup&, const ReadGroup&) = default;
};

/// Returns the `Item::id` of a stream entry. It includes the database and the stream, because
/// entries of two streams often get the same entry id while `redeliver test` holds the clock still.
std::string item_id(std::uint32_t database, const std::string& stream, const std::string& entry);

/// Appends each key of a database, with its contents, to `places`. Only the groups in `read` decide
/// whether an entry is unread, delivered or acknowledged. Other groups belong to services that are
/// not under test.
void add_places(std::uint32_t database, const Snapshot& data, const std::set<ReadGroup>& read,
                WallMillis now, std::vector<Place>& places);

}  // namespace redeliver::model::redis::wire
