#include "tester/world/servers/server_clock.h"

namespace redeliver::tester {

ServerClock::ServerClock()
    : library_("clock.so", server_clock_library()), page_("clock", std::string(sizeof(long), 0)) {}

std::map<std::string, std::string> ServerClock::environment() const {
    return {{"LD_PRELOAD", library_.preload()}, {"REDELIVER_SERVER_CLOCK", page_.path()}};
}

void ServerClock::set(sim::WallTime now) {
    *static_cast<volatile long*>(page_.data()) = static_cast<long>(now.time_since_epoch().count());
}

}  // namespace redeliver::tester
