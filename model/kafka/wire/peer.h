#pragma once

#include <cstdint>
#include <string>

namespace redeliver::model::kafka::wire {

/// The addresses of a client connection's two ends.
struct Peer {
    /// The broker address that Metadata and FindCoordinator responses give to this client.
    std::string advertised_host = "127.0.0.1";
    std::uint16_t advertised_port = 0;
    /// The port of the second broker id (see `Node::move_leadership`), and whether this connection
    /// goes to that port.
    std::uint16_t second_port = 0;
    bool is_at_second_node = false;
    /// The client's address, as DescribeGroups shows it.
    std::string client_host = "127.0.0.1";
};

}  // namespace redeliver::model::kafka::wire
