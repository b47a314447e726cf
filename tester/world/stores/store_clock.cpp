#include "tester/world/stores/store_clock.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>
#include <atomic>
#include <utility>

#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/servers/server_clock.h"

namespace redeliver::tester {

StoreClock::StoreClock(const PrivateFolder& folder, std::optional<uid_t> owner) {
    const std::string library = folder.write("clock.so", server_clock_library());
    const std::string page = folder.write("clock", std::string(sizeof last_, 0));
    environment_ = {{"LD_PRELOAD", library},
                    {"REDELIVER_SERVER_CLOCK", page},
                    {"REDELIVER_SERVER_CLOCK_TICKS", "1"}};
    const Descriptor file(::open(page.c_str(), O_RDWR | O_CLOEXEC));
    const bool is_owned = !owner || (::fchown(file.get(), *owner, *owner) == 0 &&
                                     ::chown(library.c_str(), *owner, *owner) == 0);
    void* const mapped =
        is_owned ? ::mmap(nullptr, sizeof last_, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0)
                 : MAP_FAILED;
    if (mapped == MAP_FAILED)
        throw NotTestable("cannot share a clock with the database: " + system_error_text());
    page_ = static_cast<long*>(mapped);
}

StoreClock::~StoreClock() { ::munmap(page_, sizeof last_); }

std::optional<std::chrono::system_clock::time_point> StoreClock::time() const {
    if (last_ == 0) return {};
    return std::chrono::system_clock::time_point(std::chrono::microseconds{last_});
}

void StoreClock::set(std::optional<std::chrono::system_clock::time_point> now) {
    const long time =
        now ? std::chrono::floor<std::chrono::microseconds>(now->time_since_epoch()).count() : 0;
    const long before = std::exchange(last_, time);
    if (before == time) return;
    // It goes back only with the workers' clock, and not because readings have run ahead of that.
    const std::atomic_ref<long> shown(*page_);
    shown = time < before ? time : std::max(time, shown.load());
}

}  // namespace redeliver::tester
