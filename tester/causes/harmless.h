#pragma once

#include <vector>

#include "tester/causes/actions.h"

namespace redeliver::tester {

/// Causes match on effects, so what only lies between them gets the kind `harmless`. In
/// `COMMIT, INCR metrics:orders, SCRIPT LOAD, EVAL enqueue`, the commit then precedes the enqueue.
void mark_harmless(std::vector<Action>& actions, const KnownPlaces& places, bool is_application);

}  // namespace redeliver::tester
