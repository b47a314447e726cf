#pragma once

#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/section.h"

namespace redeliver::pipeline {

/// Adds the handler `api` to a design that has no request handler. It publishes to the queue from
/// which messages reach all other queues. The choice avoids the order of the queues, because tools
/// reorder the keys of a JSON file. Only if no single queue qualifies does the order decide, and
/// then the design gets a warning.
void add_default_api(Section& in, Design& design);

}  // namespace redeliver::pipeline
