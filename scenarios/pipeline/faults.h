#pragma once

#include <span>

#include "model/fault_info.h"

namespace redeliver::pipeline {

/// The faults of services, those that make a step of a handler fail, and pauses past a timer.
std::span<const model::FaultInfo> pipeline_faults();

}  // namespace redeliver::pipeline
