#pragma once

#include <string>

#include "scenarios/own/system.h"

namespace redeliver::pipeline {

/// The event kind that represents a row in the named table, or a call to the named service.
const own::EventKind& effect_of(const std::string& name);

}  // namespace redeliver::pipeline
