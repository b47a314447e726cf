#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "tester/world/process/private_folder.h"

namespace redeliver::tester {

/// Like ServerClock, but in files, because the server may run as another user. Each reading adds a
/// microsecond, so that rows keep their order in time while the workers' clock stands still.
class StoreClock {
public:
    /// Throws NotTestable.
    StoreClock(const PrivateFolder& folder, std::optional<uid_t> owner);
    ~StoreClock();
    StoreClock(const StoreClock&) = delete;
    StoreClock& operator=(const StoreClock&) = delete;

    std::map<std::string, std::string> environment() const { return environment_; }
    /// Without a time, and before the first call, it shows the machine's.
    void set(std::optional<std::chrono::system_clock::time_point> now);
    /// What `set` was given last.
    std::optional<std::chrono::system_clock::time_point> time() const;

private:
    std::map<std::string, std::string> environment_;
    /// Microseconds since the epoch, as server_clock_preloaded.cpp reads them.
    long* page_ = nullptr;
    long last_ = 0;
};

}  // namespace redeliver::tester
