#pragma once

#include "model/protocol.h"
#include "model/redis/wire/step_names.h"

/// What Redis's commands do to the data. The name of each command must be in capitals.
namespace redeliver::model::redis::wire {

/// A message to subscribers is `unknown`, because no data shows it. Any command that is not known
/// to only read `writes`.
model::Access access_of(const Words& command);

}  // namespace redeliver::model::redis::wire
