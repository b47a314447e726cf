#pragma once

#include <netinet/in.h>

#include <cstdint>
#include <list>
#include <string>
#include <vector>

#include "tester/world/process/descriptor.h"
#include "tester/world/process/port_forwarder.h"

namespace redeliver::tester {

/// A network namespace with only a loopback interface. A program inside can connect to the ports of
/// `listen`, to the forwarded ports, and to other programs inside.
///
/// Unix sockets in the file system stay reachable, unless the program is also in a `Sandbox`.
/// Without root it needs a user namespace, in which the user keeps their id.
class NetworkFence {
public:
    /// Connections to a forwarded port go on to the same port of the machine's 127.0.0.1. Throws
    /// NotTestable if the system allows no namespace. It can be linked only to fences with the same
    /// `user_namespace`.
    explicit NetworkFence(const std::vector<std::uint16_t>& forwarded, int user_namespace = -1);

    /// Forwards one more port, to this Unix socket if one is given. Throws NotTestable.
    void forward(std::uint16_t port, const std::string& path = {});
    Descriptor user_namespace() const;

    /// Like `listen_on_loopback`, but inside. No other open listener of this process has the port.
    /// Throws NotTestable.
    Descriptor listen(std::uint16_t& port) const;
    /// The same at this port. The socket is closed if the port is taken.
    Descriptor listen_at(std::uint16_t port, std::uint32_t address = INADDR_LOOPBACK) const;
    /// For UDP. Throws NotTestable.
    Descriptor listen_for_datagrams(std::uint16_t port) const;
    /// Connects to a program inside. The socket is closed if none listens there.
    Descriptor connect(std::uint16_t port) const;

    /// A socket inside, which does not block.
    Descriptor open_socket(int family, int type = SOCK_STREAM, int protocol = 0) const;
    int descriptor() const { return namespace_.get(); }

    /// Moves the calling process inside, between fork and exec. Sets errno if it returns false.
    bool enter() const;

private:
    Descriptor namespace_;
    /// TCP sockets inside that nothing uses yet. Only the thread of the fence's job takes them.
    mutable std::vector<Descriptor> spare_sockets_;
    std::list<PortForwarder> forwarders_;
};

}  // namespace redeliver::tester
