#pragma once

#include <netinet/in.h>

#include <cstdint>
#include <thread>
#include <vector>

#include "tester/process/descriptor.h"

namespace redeliver::tester {

/// A network namespace with only a loopback interface. A program inside can connect to the ports of
/// `listen`, to the forwarded ports, and to other programs inside.
///
/// It guards against a worker's wrong configuration and is no sandbox: Unix sockets in the file
/// system stay reachable. Without root it needs a user namespace, in which the user keeps their id.
class NetworkFence {
public:
    /// Connections to a forwarded port go on to the same port of the machine's 127.0.0.1. Throws
    /// NotTestable if the system allows no namespace. It can be linked only to its `neighbour`.
    explicit NetworkFence(const std::vector<std::uint16_t>& forwarded,
                          const NetworkFence* neighbour = nullptr);
    ~NetworkFence();
    NetworkFence(const NetworkFence&) = delete;
    NetworkFence& operator=(const NetworkFence&) = delete;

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
    struct ForwardedPort {
        Descriptor listener;
        std::uint16_t port = 0;
    };

    void forward() const;

    Descriptor namespace_;
    std::vector<ForwardedPort> forwarded_;
    /// An eventfd that ends the forwarder.
    Descriptor stop_;
    std::thread forwarder_;
};

}  // namespace redeliver::tester
