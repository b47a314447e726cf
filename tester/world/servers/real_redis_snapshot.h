#pragma once

#include <string>
#include <vector>

#include "model/redis/server/snapshot.h"

namespace redeliver::tester {

/// A Lua script that returns the given keys, or else all data of a database, as one list of
/// strings. It needs Redis 6.
extern const char* const snapshot_script;

/// Reads what the script returned. Consumers are left out.
model::redis::Snapshot snapshot_of(const std::vector<std::string>& all,
                                   model::redis::WallMillis now);

}  // namespace redeliver::tester
