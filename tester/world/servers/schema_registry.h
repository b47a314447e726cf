#pragma once

#include <memory>

#include "model/server.h"

namespace redeliver::tester {

/// A stub of Confluent's schema registry. It stores schemas for as long as it exists, returns them
/// by id, subject and version, and finds every schema compatible. None of its requests is a step.
std::unique_ptr<model::Server> schema_registry();

}  // namespace redeliver::tester
