#pragma once

#include <map>
#include <string>

#include "tester/durations.h"

namespace redeliver::tester {

/// The CPU time of a service's processes.
struct ServiceTime {
    /// Until it was ready, at its last start.
    Elapsed start{};
    /// While time was skipped without any request.
    Elapsed idle{};
};

using ServiceTimes = std::map<std::string, ServiceTime>;

}  // namespace redeliver::tester
