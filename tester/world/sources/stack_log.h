#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tester/world/process/memory_file.h"

namespace redeliver::tester {

/// The call stacks that one worker's hooks write before each write to a socket.
///
/// The first byte of the file is `1` while they are wanted, and the second once the worker has
/// started. Each further line has a local port and the frames, innermost first, with tabs between
/// them. A frame is `PATH:LINE`. The JVM has whole stacks in their place, each in brackets.
class StackLog {
public:
    StackLog();

    /// Adds the hooks to what the environment preloads already.
    void install(std::map<std::string, std::string>& environment) const;
    /// Whether this output or error of a process with the hooks shows a crash, a hang or their
    /// loading.
    static bool may_have_harmed(std::string_view text);
    /// The stacks since the last call for this port. One write may hold several requests, so
    /// without new ones it returns the same again.
    std::vector<std::string> take(std::uint16_t port);
    /// Keeps the stacks that were taken last for this port, as those behind all that is pushed to
    /// it.
    void note_subscription(std::uint16_t port);
    std::vector<std::string> subscriptions(std::uint16_t port) { return subscriptions_[port]; }
    /// Forgets writes that were no request, such as heartbeats. Call it while the worker sleeps.
    void drop_unused();
    void stop();
    void resume();
    /// Lets the hooks do what would slow down a start.
    void end_start();

private:
    void read();

    MemoryFile file_;
    std::size_t read_until_ = 3;
    bool is_on_ = true;
    std::map<std::uint16_t, std::vector<std::string>> new_;
    std::map<std::uint16_t, std::vector<std::string>> taken_;
    std::map<std::uint16_t, std::vector<std::string>> subscriptions_;
};

}  // namespace redeliver::tester
