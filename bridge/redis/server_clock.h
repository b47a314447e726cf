#pragma once

#include <map>
#include <string>

#include "bridge/system/descriptor.h"
#include "sim/time.h"

namespace redeliver::bridge {

/// The time of day of a real server. The server must be linked dynamically, and started with
/// `environment()`. Only its own replies show whether it follows this clock.
///
/// The preloaded library and the shared time are files in memory, so nothing is left on the disk,
/// and no path with a space gets into LD_PRELOAD.
class ServerClock {
public:
    /// Throws NotTestable.
    ServerClock();
    ~ServerClock();
    ServerClock(const ServerClock&) = delete;
    ServerClock& operator=(const ServerClock&) = delete;

    std::map<std::string, std::string> environment() const;

    /// The clock shows this time until the next call. Before the first, it is the machine's.
    void set(sim::WallTime now);

private:
    Descriptor library_;
    Descriptor page_;
    /// Microseconds since the epoch, as server_clock_preloaded.cpp reads them.
    volatile long* time_ = nullptr;
};

}  // namespace redeliver::bridge
