#pragma once

#include <map>
#include <string>
#include <string_view>

#include "sim/time.h"
#include "tester/world/process/memory_file.h"

namespace redeliver::tester {

/// The shared object that is built from server_clock_preloaded.cpp.
std::string_view server_clock_library();

/// The time of day of a real server. The server must be linked dynamically, and started with
/// `environment()`. Only its own replies show whether it follows this clock.
class ServerClock {
public:
    /// Throws NotTestable.
    ServerClock();

    std::map<std::string, std::string> environment() const;

    /// The clock shows this time until the next call. Before the first, it is the machine's.
    void set(sim::WallTime now);

private:
    MemoryFile library_;
    /// Microseconds since the epoch, as server_clock_preloaded.cpp reads them.
    MemoryFile page_;
};

}  // namespace redeliver::tester
