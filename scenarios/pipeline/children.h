#pragma once

#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/section.h"

namespace redeliver::pipeline {

/// A step can fan a message out into several child messages, which a `join` collects again. This
/// function follows each fan-out to its join, and marks the steps, queues, tables and services that
/// receive children. Throws BadInput if a queue, table or service receives both children and whole
/// messages. Only the inbox table may mix them.
void trace_children(Section& in, Design& design);

}  // namespace redeliver::pipeline
