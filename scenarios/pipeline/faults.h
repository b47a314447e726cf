#pragma once

#include <span>

#include "model/fault_info.h"

namespace redeliver::pipeline {

/// The faults that only pipelines have: service crashes and slowdowns, failures of a handler's
/// step, and pauses that outlast one of the design's timers.
std::span<const model::FaultInfo> pipeline_faults();

}  // namespace redeliver::pipeline
