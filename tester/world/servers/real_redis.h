#pragma once

#include <functional>
#include <memory>

#include "model/redis/wire/backend.h"

namespace redeliver::tester {

class Sandbox;

/// Starts redis-server or valkey-server without files, in the sandbox or else on a free loopback
/// port. It ends with the backend. `attend` is called while a command takes long, and may throw.
/// Throws NotTestable.
std::unique_ptr<model::redis::wire::Backend> real_redis_backend(std::function<void()> attend,
                                                                Sandbox* sandbox = nullptr);

}  // namespace redeliver::tester
