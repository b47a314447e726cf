#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/protocol.h"
#include "model/redis/server/snapshot.h"
#include "tester/evidence/write.h"

/// The keys of Redis as rows.
namespace redeliver::tester {

struct RedisKey {
    std::uint32_t database = 0;
    std::string name = {};
    friend auto operator<=>(const RedisKey&, const RedisKey&) = default;
};

/// A key that does not exist has no entries.
struct RedisValue {
    model::Place::Kind kind = model::Place::Kind::value;
    /// A string under the empty name, a hash's fields and values, members and their scores, a
    /// list's items and how often it has each, or a stream's ids and entries in JSON.
    std::map<std::string, std::string> entries = {};
    std::optional<model::redis::WallMillis> expires_at = {};
};

std::map<RedisKey, RedisValue> values_in(std::uint32_t database,
                                         const model::redis::Snapshot& data);

/// `Redis price:*`. Which key of the pattern holds the data is the cell `key`.
std::string place_of(const RedisKey& key);

/// A string is one row, and so is a hash. A hash's field with an id in its name is a row of its
/// own, like each entry of the other types.
std::vector<Write> writes_between(const RedisKey& key, const RedisValue& before,
                                  const RedisValue& after);

/// The names of the entries that are new, gone or different.
std::set<std::string> changed_entries(const RedisValue& before, const RedisValue& after);

}  // namespace redeliver::tester
