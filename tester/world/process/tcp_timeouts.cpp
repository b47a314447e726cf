#include "tester/world/process/tcp_timeouts.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>

#include "tester/world/process/descriptor.h"
#include "tester/world/process/process_tree.h"

namespace redeliver::tester {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TcpTimeouts timeouts_of(const Descriptor& socket) {
    const auto option = [&](int level, int name) {
        int value = 0;
        ::socklen_t size = sizeof value;
        ::getsockopt(socket.get(), level, name, &value, &size);
        return value;
    };
    TcpTimeouts timeouts;
    const milliseconds user_timeout{option(IPPROTO_TCP, TCP_USER_TIMEOUT)};
    if (user_timeout.count() > 0) timeouts.unacknowledged = user_timeout;
    if (option(SOL_SOCKET, SO_KEEPALIVE) == 0) return timeouts;

    const seconds idle{option(IPPROTO_TCP, TCP_KEEPIDLE)};
    const seconds interval{std::max(option(IPPROTO_TCP, TCP_KEEPINTVL), 1)};
    // A user timeout replaces the count, but at least one probe must have gone unanswered.
    timeouts.idle = user_timeout.count() > 0 ? std::max<milliseconds>(user_timeout, idle + interval)
                                             : idle + option(IPPROTO_TCP, TCP_KEEPCNT) * interval;
    return timeouts;
}

}  // namespace

TcpTimeouts tcp_timeouts_of(const std::vector<pid_t>& processes, std::uint16_t client_port,
                            std::uint16_t server_port) {
    const auto socket = find_tcp_socket(network_of(processes), client_port, server_port);
    if (!socket) return {};
    for (const pid_t process : processes)
        for (const auto& [file, name] : open_files_of(process))
            if (name == socket->name)
                if (const Descriptor copy = copy_descriptor(process, file); copy.is_open())
                    return timeouts_of(copy);
    constexpr seconds default_probes = 9 * seconds{75};
    if (!socket->next_keepalive) return {};
    return {.idle = *socket->next_keepalive + default_probes};
}

}  // namespace redeliver::tester
