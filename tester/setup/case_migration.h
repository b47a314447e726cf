#pragma once

#include "scenarios/json/value.h"

namespace redeliver::tester {

/// The case of a test in the shape of the newest version. What makes no sense stays as it is, so
/// that the reader can refuse it.
scenarios::json::Value migrated_case(scenarios::json::Value document);

}  // namespace redeliver::tester
