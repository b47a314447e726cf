#pragma once

#include <memory>

#include "model/redis/wire/backend.h"

namespace redeliver::model::redis::wire {

/// The Redis model that simulated trials use, with one instance for each database.
std::unique_ptr<Backend> built_in_backend();

}  // namespace redeliver::model::redis::wire
