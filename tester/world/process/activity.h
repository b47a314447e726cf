#pragma once

#include <cstddef>

namespace redeliver::tester {

/// What the threads of a program are doing at one moment.
struct Activity {
    bool runs = false;
    /// A thread sleeps that has not been seen to sleep while the worker was idle.
    bool sleeps = false;
    /// Shells that wait for a child do not count.
    std::size_t threads = 0;
    /// Its only thread waits for one socket, so it is doing nothing else.
    bool awaits_one_reply = false;
};

}  // namespace redeliver::tester
