#pragma once

#include <sys/socket.h>
#include <sys/types.h>

#include <compare>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

/// The servers that a worker's processes connect to.
namespace redeliver::tester {

struct Peer {
    /// `127.0.0.1`, `[::1]`, or the path of a Unix socket.
    std::string host;
    /// 0 for a Unix socket.
    std::uint16_t port = 0;

    bool is_loopback() const { return host.starts_with("127.") || host == "[::1]"; }
    bool is_this_machine() const { return is_loopback() || host == "0.0.0.0" || host == "[::]"; }
    /// The C library asks these about users and hosts, whatever the program does.
    bool is_name_service() const {
        return host.ends_with("/nscd/socket") || host.starts_with("/run/systemd/") ||
               host.starts_with("/var/lib/sss/");
    }
    std::string text() const { return port == 0 ? host : host + ":" + std::to_string(port); }
    friend auto operator<=>(const Peer&, const Peer&) = default;
};

/// Nothing for other families, and for Unix sockets without a path.
std::optional<Peer> peer_of(const ::sockaddr_storage& address);

/// The inode of each socket that the processes have open.
std::set<std::string> sockets_of(const std::vector<pid_t>& processes);

/// What the kernel says about the sockets of some processes.
struct SocketUse {
    /// Where their outgoing TCP connections lead.
    std::set<Peer> connected;
    std::set<std::uint16_t> listening_ports;
    std::set<std::string> listening_paths;

    bool is_own_server(const Peer& peer) const {
        return peer.port == 0 ? listening_paths.contains(peer.host)
                              : peer.is_loopback() && listening_ports.contains(peer.port);
    }
};

/// Whether anything listens on the TCP port in the network of this process.
bool is_port_in_use(pid_t process, std::uint16_t port);
/// The Unix sockets of the machine's servers, as far as those have given an absolute path.
std::set<std::string> bound_socket_paths();

// Where the system does not let redeliver copy a descriptor, these two read the kernel's tables.
// That takes milliseconds.

SocketUse socket_use_of(const std::vector<pid_t>& processes);
/// Whether the process has the client's end of a loopback connection.
bool owns_connection(pid_t process, std::uint16_t client_port, std::uint16_t server_port);

}  // namespace redeliver::tester
