#include "tester/world/process/peers.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <fstream>
#include <sstream>

#include "tester/world/process/process_tree.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view listening = "0A";

/// `bytes` holds 4 or 16 bytes in network order.
Peer internet_peer(const void* bytes, bool is_version_6, std::uint16_t port) {
    std::array<char, INET6_ADDRSTRLEN> text{};
    ::inet_ntop(is_version_6 ? AF_INET6 : AF_INET, bytes, text.data(), text.size());
    const std::string host = text.data();
    // The JVM reaches IPv4 addresses through IPv6 sockets.
    if (constexpr std::string_view mapped = "::ffff:"; host.starts_with(mapped))
        return {host.substr(mapped.size()), port};
    return {is_version_6 ? "[" + host + "]" : host, port};
}

/// `0100007F:1F90`. The address is in words of 32 bits, each in the machine's order.
Peer peer_in_table(const std::string& cell) {
    constexpr std::size_t digits = 8;
    constexpr int hexadecimal = 16;
    const std::size_t colon = cell.find(':');
    std::array<std::uint32_t, 4> words{};
    for (std::size_t i = 0; i < words.size() && (i + 1) * digits <= colon; ++i)
        std::from_chars(&cell[i * digits], &cell[(i + 1) * digits], words[i], hexadecimal);
    std::uint16_t port = 0;
    std::from_chars(&cell[colon + 1], cell.data() + cell.size(), port, hexadecimal);
    return internet_peer(words.data(), colon > digits, port);
}

/// The first cells of each row whose cell `inode` is one of the sockets, or of all rows.
std::vector<std::vector<std::string>> rows_of(const std::string& path, std::size_t inode,
                                              const std::set<std::string>* sockets = nullptr) {
    std::vector<std::vector<std::string>> rows;
    std::ifstream file(path);
    for (std::string line; std::getline(file, line);) {
        std::istringstream row(line);
        std::vector<std::string> cells(inode + 2);
        for (std::size_t i = 0; i <= inode; ++i) row >> cells[i];
        std::getline(row >> std::ws, cells.back());
        if (!sockets || sockets->contains(cells[inode])) rows.push_back(std::move(cells));
    }
    return rows;
}

/// A TCP socket that is connected, or listens if it has no peer.
struct TcpEnds {
    std::uint16_t own_port = 0;
    std::optional<Peer> peer = {};
};

/// Asks the sockets themselves. Nothing if the system does not allow that.
std::optional<std::vector<TcpEnds>> ask_tcp_sockets(const std::vector<pid_t>& processes) {
    std::vector<TcpEnds> all;
    for (const pid_t process : processes)
        for (const auto& [number, target] : open_files_of(process)) {
            if (!target.starts_with("socket:")) continue;
            const Descriptor socket = copy_descriptor(process, number);
            if (!socket.is_open()) return {};
            ::tcp_info info{};
            ::socklen_t size = sizeof info;
            if (::getsockopt(socket.get(), IPPROTO_TCP, TCP_INFO, &info, &size) != 0 ||
                info.tcpi_state == TCP_CLOSE)
                continue;
            const auto end = [&](decltype(::getsockname)* call) {
                ::sockaddr_storage address{};
                size = sizeof address;
                call(socket.get(), reinterpret_cast<::sockaddr*>(&address), &size);
                return peer_of(address);
            };
            all.push_back({end(::getsockname).value_or(Peer()).port, end(::getpeername)});
            // Only the tables show where a socket is still connecting.
            if (!all.back().peer && info.tcpi_state != TCP_LISTEN) return {};
        }
    return all;
}

std::vector<TcpEnds> read_tcp_tables(const std::string& network,
                                     const std::set<std::string>& sockets) {
    std::vector<TcpEnds> all;
    for (const char* const table : {"/tcp", "/tcp6"})
        for (const auto& cells : rows_of(network + table, 9, &sockets)) {
            all.push_back({peer_in_table(cells[1]).port});
            if (cells[3] != listening) all.back().peer = peer_in_table(cells[2]);
        }
    return all;
}

}  // namespace

std::optional<Peer> peer_of(const ::sockaddr_storage& address) {
    const auto as = [&]<class Address>(Address typed) {
        std::memcpy(&typed, &address, sizeof typed);
        return typed;
    };
    if (address.ss_family == AF_INET) {
        const auto typed = as(::sockaddr_in{});
        return internet_peer(&typed.sin_addr, false, ntohs(typed.sin_port));
    }
    if (address.ss_family == AF_INET6) {
        const auto typed = as(::sockaddr_in6{});
        return internet_peer(&typed.sin6_addr, true, ntohs(typed.sin6_port));
    }
    const auto typed = as(::sockaddr_un{});
    if (address.ss_family != AF_UNIX || typed.sun_path[0] == '\0') return {};
    return Peer{std::string(typed.sun_path, ::strnlen(typed.sun_path, sizeof typed.sun_path))};
}

std::set<std::string> sockets_of(const std::vector<pid_t>& processes) {
    constexpr std::string_view prefix = "socket:[";
    std::set<std::string> inodes;
    for (const pid_t process : processes)
        for (const auto& [number, target] : open_files_of(process))
            if (target.starts_with(prefix))
                inodes.insert(target.substr(prefix.size(), target.size() - prefix.size() - 1));
    return inodes;
}

bool is_port_in_use(pid_t process, std::uint16_t port) {
    for (const char* const table : {"/net/tcp", "/net/tcp6"})
        for (const auto& cells : rows_of("/proc/" + std::to_string(process) + table, 9))
            if (cells[3] == listening && peer_in_table(cells[1]).port == port) return true;
    return false;
}

std::set<std::string> bound_socket_paths() {
    std::set<std::string> paths;
    for (const auto& cells : rows_of("/proc/thread-self/net/unix", 6))
        if (constexpr std::string_view connected = "03";
            cells[5] != connected && cells.back().starts_with('/'))
            paths.insert(cells.back());
    return paths;
}

SocketUse socket_use_of(const std::vector<pid_t>& processes) {
    const std::set<std::string> sockets = sockets_of(processes);
    const std::string network = network_of(processes);
    SocketUse use;
    auto all = ask_tcp_sockets(processes);
    if (!all) all = read_tcp_tables(network, sockets);
    for (const auto& [own_port, peer] : *all)
        if (!peer) use.listening_ports.insert(own_port);
    // The others are connections that the processes have accepted.
    for (const auto& [own_port, peer] : *all)
        if (peer && !use.listening_ports.contains(own_port)) use.connected.insert(*peer);
    for (const auto& cells : rows_of(network + "/unix", 6, &sockets))
        use.listening_paths.insert(cells.back());
    return use;
}

bool owns_connection(pid_t process, std::uint16_t client_port, std::uint16_t server_port) {
    const auto all = ask_tcp_sockets({process});
    if (!all) return has_connection({process}, client_port, server_port) == true;
    return std::ranges::any_of(*all, [&](const TcpEnds& ends) {
        return ends.own_port == client_port && ends.peer && ends.peer->port == server_port;
    });
}

}  // namespace redeliver::tester
