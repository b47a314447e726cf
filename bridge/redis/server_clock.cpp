#include "bridge/redis/server_clock.h"

#include <sys/mman.h>

#include <cstdlib>
#include <string_view>

#include <fmt/format.h>

#include "bridge/system/child.h"
#include "bridge/system/not_testable.h"

namespace redeliver::bridge {

/// The shared object that is built from server_clock_preloaded.cpp.
std::string_view preloaded_clock();

ServerClock::ServerClock()
    : library_(::memfd_create("clock.so", MFD_CLOEXEC)),
      page_(::memfd_create("clock", MFD_CLOEXEC)) {
    const std::string_view library = preloaded_clock();
    void* mapped = MAP_FAILED;
    if (::write(library_.get(), library.data(), library.size()) == std::ssize(library) &&
        ::ftruncate(page_.get(), sizeof(long)) == 0)
        mapped = ::mmap(nullptr, sizeof(long), PROT_READ | PROT_WRITE, MAP_SHARED, page_.get(), 0);
    if (mapped == MAP_FAILED)
        throw NotTestable("cannot share a clock with redis-server: " + system_error_text());
    time_ = static_cast<volatile long*>(mapped);
}

ServerClock::~ServerClock() { ::munmap(const_cast<long*>(time_), sizeof(long)); }

std::map<std::string, std::string> ServerClock::environment() const {
    const auto path_of = [](const Descriptor& file) {
        return fmt::format("/proc/{}/fd/{}", ::getpid(), file.get());
    };
    std::string libraries = path_of(library_);
    if (const char* const others = std::getenv("LD_PRELOAD"))
        libraries += fmt::format(":{}", others);
    return {{"LD_PRELOAD", libraries}, {"REDELIVER_SERVER_CLOCK", path_of(page_)}};
}

void ServerClock::set(sim::WallTime now) {
    *time_ = static_cast<long>(now.time_since_epoch().count());
}

}  // namespace redeliver::bridge
