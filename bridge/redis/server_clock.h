#pragma once

#include <map>
#include <string>

#include "bridge/system/memory_file.h"
#include "sim/time.h"

namespace redeliver::bridge {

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

}  // namespace redeliver::bridge
