#pragma once

#include <vector>

#include "model/redis/server/snapshot.h"
#include "model/table.h"

namespace redeliver::model::redis {

/// Every stream with its groups, pending lists and consumers, and then the string keys. Instants
/// are counted from sim::wall_start.
std::vector<Table> tables_of(const Snapshot& data);

}  // namespace redeliver::model::redis
