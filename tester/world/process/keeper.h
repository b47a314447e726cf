#pragma once

#include "tester/world/process/child.h"

namespace redeliver::tester {

/// What a keeper sends on its control socket: once when the program has started or could not start,
/// and once when it has ended.
struct KeeperReport {
    int pid = 0;
    /// First an errno, or 0. Then the status as `waitpid` gives it.
    int status = 0;
};

/// Turns a freshly forked process into the keeper of a program. The keeper starts the program and
/// adopts its orphans. When the program ends or the control socket closes, it kills every
/// descendant. The socket also closes if redeliver is killed, so nothing is left behind even then.
[[noreturn]] void become_keeper(char* const* words, char* const* variables, int output, int errors,
                                int control, const Child::Command& command);

}  // namespace redeliver::tester
