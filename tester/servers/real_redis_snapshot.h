#pragma once

#include <string>
#include <vector>

#include "model/redis/server/snapshot.h"

namespace redeliver::tester {

/// A Lua script that returns all data of a database as one list of strings. It needs Redis 6.
extern const char* const snapshot_script;

/// Reads what the script returned. Scores and consumers are left out.
model::redis::Snapshot snapshot_of(const std::vector<std::string>& all,
                                   model::redis::WallMillis now);

}  // namespace redeliver::tester
