#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tester/world/process/network_fence.h"

namespace redeliver::tester {

/// A second network namespace, linked to a program's own, that has the addresses of all other
/// hosts. The program's loopback would not do: a service that listens on 0.0.0.0:80 must be able to
/// call another one's port 80.
class OutsideNetwork {
public:
    /// Hosts are numbered from 0 and have an address each.
    static constexpr std::uint32_t most_hosts = 60'000;
    static std::uint32_t address_of(std::uint32_t host);
    /// True for a host, such as `11.19.0.2`, and for the program's own end of the link.
    static bool has_address(const std::string& text) {
        return text.starts_with("11.19.") || text == "198.18.0.1";
    }

    /// Throws NotTestable.
    explicit OutsideNetwork(const NetworkFence& inside);

    /// The socket is closed if the port is taken.
    Descriptor listen(std::uint32_t host, std::uint16_t port) const {
        return fence_.listen_at(port, address_of(host));
    }

    /// Readable when `take_attempts` has something.
    int descriptor() const { return attempts_.get(); }
    /// The host and port of each connection that the program has tried to open since the last call.
    std::vector<std::pair<std::uint32_t, std::uint16_t>> take_attempts() const;

private:
    NetworkFence fence_;
    Descriptor attempts_;
};

}  // namespace redeliver::tester
