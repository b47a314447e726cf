#pragma once

#include <vector>

#include "model/redis/server/snapshot.h"
#include "model/table.h"

namespace redeliver::model::redis {

/// Returns Redis's state as tables for a report: every stream with its groups, pending lists and
/// consumers, and then the string keys. Times are relative to sim::wall_start.
std::vector<Table> tables_of(const Snapshot& data);

}  // namespace redeliver::model::redis
