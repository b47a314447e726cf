#pragma once

#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

/// Fills Design::lines with a listing of the handlers, which web pages show beside a trial. Stores
/// the line's index in each handler and step.
void add_listing(Design& design);

}  // namespace redeliver::pipeline
