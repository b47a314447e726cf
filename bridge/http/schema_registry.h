#pragma once

#include <memory>

#include "model/protocol.h"

namespace redeliver::bridge {

/// A stub of Confluent's schema registry. It stores schemas for as long as it exists, returns them
/// by id, subject and version, and finds every schema compatible. None of its requests is a step.
std::unique_ptr<model::Protocol> schema_registry();

}  // namespace redeliver::bridge
