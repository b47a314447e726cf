#pragma once

#include <sys/socket.h>
#include <sys/types.h>

#include <array>
#include <cstdint>
#include <string_view>

/// Reports what the programs in a sandbox try to connect to and to write, in any language. The
/// namespaces refuse a call, and this only lets redeliver name it. The functions run in a keeper,
/// so they use only async-signal-safe calls.
namespace redeliver::tester {

/// It is smaller than PIPE_BUF, so the reports of several keepers never mix.
struct Access {
    enum class Kind : std::uint8_t { connect, write, make_folder };

    Kind kind = Kind::connect;
    pid_t keeper = 0;
    std::array<char, 64> program = {};
    ::sockaddr_storage address = {};
    /// A relative path or socket starts at `folder`.
    std::array<char, 400> folder = {};
    std::array<char, 400> path = {};
};

/// From now on, those calls of this process and its descendants wait for `report_access`. Returns
/// a descriptor that is readable while one waits, or -1 if the system does not allow this.
int watch_accesses();

/// Writes one waiting call to a pipe, unless that is full, and lets the call go on.
void report_access(int watch, int pipe, std::string_view program);

/// Keeps this process and its descendants from signalling any other. It needs Linux 6.12 with
/// Landlock, and does nothing elsewhere.
void confine_signals();

}  // namespace redeliver::tester
