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

/// The `Item::id` of a stream entry. Entries of two streams often have the same entry id, because
/// the clock stands still.
std::string item_id(std::uint32_t database, const std::string& stream, const std::string& entry);

/// Adds one place for each key of a database. Only the groups in `read` give entries a state:
/// another group belongs to a service that is not being tested.
void add_places(std::uint32_t database, const Snapshot& data, const std::set<ReadGroup>& read,
                WallMillis now, std::vector<Place>& places);

}  // namespace redeliver::model::redis::wire
