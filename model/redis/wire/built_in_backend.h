#pragma once

#include <memory>

#include "model/redis/wire/backend.h"

namespace redeliver::model::redis::wire {

/// Returns a Backend that runs the built-in Redis model, with one instance for each database.
std::unique_ptr<Backend> built_in_backend();

}  // namespace redeliver::model::redis::wire
