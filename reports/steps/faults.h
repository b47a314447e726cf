#pragma once

#include <string>

#include "sim/fault.h"

namespace redeliver::reports {

/// A fault in words: `before XACK for run-6 is sent: crash that process, restart after 2s`.
std::string fault_text(const sim::Fault& fault);

/// Only the trigger of a fault, in words: `before XACK for run-6 is sent`.
std::string fault_time_text(const sim::Fault& fault);

}  // namespace redeliver::reports
