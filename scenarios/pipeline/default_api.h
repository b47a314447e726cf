#pragma once

#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/section.h"

namespace redeliver::pipeline {

/// Adds the handler `api` to a design that has no handler of requests. It publishes to the queue
/// from which messages reach all other queues, because tools reorder the keys of a JSON file. If
/// that rule does not single out one queue, the order decides, and the design gets a warning.
void add_default_api(Section& in, Design& design);

}  // namespace redeliver::pipeline
