#pragma once

#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

/// Fills Design::coverage_points with every handler, step and branch that the story writes, and
/// gives each its index. It also warns of a branch that does not settle its message.
void add_coverage_points(Design& design);

}  // namespace redeliver::pipeline
