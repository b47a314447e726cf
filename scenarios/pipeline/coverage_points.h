#pragma once

#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

/// Adds a coverage point to Design::coverage_points for every handler, step and branch in the
/// story, and stores the point's index in it. Also warns about a branch that leaves a queue's
/// message without an ack or nack.
void add_coverage_points(Design& design);

}  // namespace redeliver::pipeline
