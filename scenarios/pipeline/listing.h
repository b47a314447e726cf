#pragma once

#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

/// Fills Design::lines, which pages show beside a trial, and gives each handler and step its line.
void add_listing(Design& design);

}  // namespace redeliver::pipeline
