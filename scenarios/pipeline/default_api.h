#pragma once

#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/section.h"

namespace redeliver::pipeline {

/// Adds the handler `api` to a design that has no request handler. It publishes to the queue from
/// which messages reach all other queues. If several queues qualify, or none does, the order in the
/// file decides. The design then gets a warning, because tools reorder the keys of a JSON file.
void add_default_api(Section& in, Design& design);

}  // namespace redeliver::pipeline
