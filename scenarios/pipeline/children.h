#pragma once

#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/section.h"

namespace redeliver::pipeline {

/// Follows each fan-out up to its join, and notes the steps, queues, tables and services that get
/// children. Throws BadInput if one of them gets both children and whole messages.
void trace_children(Section& in, Design& design);

}  // namespace redeliver::pipeline
