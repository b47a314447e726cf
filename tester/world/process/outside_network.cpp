#include "tester/world/process/outside_network.h"

#include <linux/filter.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <net/route.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <string_view>

#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

// RFC 2544 reserves 198.18.0.0/15 for tests.
constexpr std::uint32_t inner_end = 0xC612'0001;
constexpr std::uint32_t outer_end = 0xC612'0002;
// Senders of webhooks refuse reserved addresses, so hosts get public ones. No packet can leave.
constexpr std::uint32_t host_block = 0x0B13'0000;
constexpr std::uint32_t first_host = host_block + 2;
constexpr std::uint32_t block_mask = 0xFFFF'0000;
constexpr std::string_view link_name = "eth0";

void require_for_link(bool has_worked) {
    if (!has_worked)
        throw NotTestable("cannot serve host names, because this system allows no veth link: " +
                          system_error_text() + "; use localhost in their place");
}

template <class Plain>
std::string bytes_of(const Plain& value) {
    return {reinterpret_cast<const char*>(&value), sizeof value};
}

std::string netlink_attribute(unsigned short type, std::string_view content) {
    const auto size = static_cast<unsigned short>(RTA_LENGTH(content.size()));
    std::string attribute = bytes_of(::rtattr{size, type}) + std::string(content);
    attribute.resize(RTA_ALIGN(size));
    return attribute;
}

/// Both ends have the same hardware address, so that they need no ARP.
std::string link_end(int index) {
    constexpr std::array<char, 6> hardware_address = {2, 0, 0, 0, 0, 1};
    ::ifinfomsg head{};
    head.ifi_index = index;
    return bytes_of(head) + netlink_attribute(IFLA_IFNAME, link_name) +
           netlink_attribute(IFLA_ADDRESS, bytes_of(hardware_address));
}

void create_link(const NetworkFence& inside, const NetworkFence& outside) {
    // The kernel takes up to a second to start a link whose ends have the same index.
    constexpr int inner_index = 100;
    constexpr int outer_index = 101;
    const std::string peer = netlink_attribute(
        VETH_INFO_PEER,
        link_end(outer_index) + netlink_attribute(IFLA_NET_NS_FD, bytes_of(outside.descriptor())));
    const std::string body =
        link_end(inner_index) +
        netlink_attribute(IFLA_LINKINFO, netlink_attribute(IFLA_INFO_KIND, "veth") +
                                             netlink_attribute(IFLA_INFO_DATA, peer));
    const std::string request =
        bytes_of(::nlmsghdr{.nlmsg_len = static_cast<std::uint32_t>(NLMSG_LENGTH(body.size())),
                            .nlmsg_type = RTM_NEWLINK,
                            .nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE,
                            .nlmsg_seq = 1,
                            .nlmsg_pid = 0}) +
        body;
    const Descriptor kernel = inside.open_socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
    struct {
        ::nlmsghdr head;
        ::nlmsgerr result;
    } reply{};
    require_for_link(::send(kernel.get(), request.data(), request.size(), 0) > 0 &&
                     ::recv(kernel.get(), &reply, sizeof reply, 0) > 0);
    errno = -reply.result.error;
    require_for_link(reply.result.error == 0);
}

::sockaddr socket_address(std::uint32_t address) {
    ::sockaddr_in typed{};
    typed.sin_family = AF_INET;
    typed.sin_addr.s_addr = htonl(address);
    ::sockaddr general{};
    std::memcpy(&general, &typed, sizeof general);
    return general;
}

::ifreq request_for(std::string_view device) {
    ::ifreq request{};
    device.copy(request.ifr_name, device.size());
    return request;
}

void bring_up(const Descriptor& socket, std::string_view device, std::uint32_t address) {
    ::ifreq request = request_for(device);
    request.ifr_addr = socket_address(address);
    require_for_link(::ioctl(socket.get(), SIOCSIFADDR, &request) == 0);
    request.ifr_addr = socket_address(block_mask);
    require_for_link(::ioctl(socket.get(), SIOCSIFNETMASK, &request) == 0);
    request.ifr_flags = device == link_name ? IFF_UP | IFF_NOARP : IFF_UP;
    require_for_link(::ioctl(socket.get(), SIOCSIFFLAGS, &request) == 0);
}

/// A new link drops packets for a moment, even if its flags say that it runs. TCP would send them
/// again only after a second of real time, which is long after a worker's timeout.
void await_delivery(const Descriptor& from, const Descriptor& to, std::uint32_t address) {
    constexpr int most_tries = 5'000;
    ::sockaddr place = socket_address(address);
    ::socklen_t size = sizeof place;
    require_for_link(::bind(to.get(), &place, size) == 0 &&
                     ::getsockname(to.get(), &place, &size) == 0);
    ::pollfd arrival = {to.get(), POLLIN, 0};
    for (int i = 0; i < most_tries; ++i) {
        ::sendto(from.get(), "", 1, 0, &place, size);
        if (::poll(&arrival, 1, 1) == 1) return;
    }
    errno = ETIMEDOUT;
    require_for_link(false);
}

void accept_only_syn(const Descriptor& socket) {
    constexpr std::uint32_t flags_offset = 13;
    constexpr std::uint32_t longest_heads = 128;
    std::array<::sock_filter, 5> steps = {{{BPF_LDX | BPF_B | BPF_MSH, 0, 0, 0},
                                           {BPF_LD | BPF_B | BPF_IND, 0, 0, flags_offset},
                                           {BPF_JMP | BPF_JSET | BPF_K, 0, 1, TH_SYN},
                                           {BPF_RET | BPF_K, 0, 0, longest_heads},
                                           {BPF_RET | BPF_K, 0, 0, 0}}};
    const ::sock_fprog program = {steps.size(), steps.data()};
    ::setsockopt(socket.get(), SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program);
}

}  // namespace

std::uint32_t OutsideNetwork::address_of(std::uint32_t host) { return first_host + host; }

OutsideNetwork::OutsideNetwork(const NetworkFence& inside)
    : fence_({}, inside.user_namespace().get()),
      attempts_(fence_.open_socket(AF_INET, SOCK_RAW, IPPROTO_TCP)) {
    accept_only_syn(attempts_);
    create_link(inside, fence_);
    const Descriptor inner = inside.open_socket(AF_INET, SOCK_DGRAM);
    const Descriptor outer = fence_.open_socket(AF_INET, SOCK_DGRAM);
    bring_up(inner, link_name, inner_end);
    bring_up(outer, link_name, outer_end);
    // The loopback interface answers for every address of its block.
    bring_up(outer, "lo:hosts", host_block + 1);
    // The end that came up second works at once.
    await_delivery(inner, outer, outer_end);
    ::rtentry route{};
    route.rt_dst = socket_address(host_block);
    route.rt_genmask = socket_address(block_mask);
    route.rt_gateway = socket_address(outer_end);
    route.rt_flags = RTF_UP | RTF_GATEWAY;
    require_for_link(::ioctl(inner.get(), SIOCADDRT, &route) == 0);
}

std::vector<std::pair<std::uint32_t, std::uint16_t>> OutsideNetwork::take_attempts() const {
    std::vector<std::pair<std::uint32_t, std::uint16_t>> attempts;
    std::array<char, 128> packet{};
    while (::recv(attempts_.get(), packet.data(), packet.size(), 0) > 0) {
        ::iphdr ip{};
        ::tcphdr tcp{};
        std::memcpy(&ip, packet.data(), sizeof ip);
        std::memcpy(&tcp, packet.data() + std::size_t{4} * ip.ihl, sizeof tcp);
        attempts.emplace_back(ntohl(ip.daddr) - first_host, ntohs(tcp.th_dport));
    }
    return attempts;
}

}  // namespace redeliver::tester
