#pragma once

#include <functional>
#include <memory>

#include "model/redis/wire/backend.h"

namespace redeliver::tester {

/// Starts redis-server or valkey-server on a free loopback port, without files. It ends with the
/// backend. `attend` is called while a command takes long, and may throw. Throws NotTestable.
std::unique_ptr<model::redis::wire::Backend> real_redis_backend(std::function<void()> attend);

}  // namespace redeliver::tester
