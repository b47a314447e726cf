#include "explore/processes/record.h"

#include <fmt/format.h>

namespace redeliver::processes {

std::string time_text(std::chrono::milliseconds time) {
    using namespace std::chrono;
    if (time < 10s) return fmt::format("{:.2g} s", duration<double>(time).count());
    if (time < 2min) return fmt::format("{} s", round<seconds>(time).count());
    if (time < 2h) return fmt::format("{} minutes", floor<minutes>(time).count());
    if (time < 48h) return fmt::format("{} hours", floor<hours>(time).count());
    return fmt::format("{} days", floor<days>(time).count());
}

}  // namespace redeliver::processes
