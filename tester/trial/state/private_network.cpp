#include "tester/trial/state/private_network.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "sim/ascii.h"
#include "tester/world/servers/dns.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view local_host = "localhost";

}  // namespace

PrivateNetwork::PrivateNetwork(Gate& gate, const Topology& topology, const ServerSet& servers,
                               const Setup& setup, const Sandbox* sandbox)
    : gate_(gate),
      topology_(topology),
      servers_(servers),
      sandbox_(sandbox),
      folder_(folder_in(sandbox, "network")) {
    if (sandbox) hide_machine();
    if (bridge::cryptography == nullptr || !setup.offers_tls()) return;
    std::vector<std::string> names;
    std::vector<std::string> words = {setup.set_up.value_or(""), setup.publish.value_or("")};
    names.reserve(topology.hosts.size());
    for (const Host& host : topology.hosts) names.push_back(host.name);
    for (const Service& service : topology.services)
        words.insert(words.end(), service.command.begin(), service.command.end());
    // A worker file has the PATH of a command in its env file.
    for (const EnvVariable& variable : topology.variables) words.push_back(variable.value);
    auto authority = bridge::cryptography->make_authority(names);
    trust_.emplace(*authority, folder_, words, setup.ca_files);
    gate.accept_tls(std::move(authority));
}

void PrivateNetwork::hide_machine() {
    std::array<char, 256> own_name{};
    ::gethostname(own_name.data(), own_name.size() - 1);
    const std::string hosts =
        fmt::format("127.0.0.1 localhost\n::1 localhost\n127.0.0.1 {}\n", own_name.data());
    mounts_.push_back({folder_.write("hosts", hosts), "/etc/hosts"});
    // Without a search list of its own, the resolver would take the machine's domain.
    mounts_.push_back(
        {folder_.write("resolv.conf", "nameserver 127.0.0.1\nsearch .\n"), "/etc/resolv.conf"});
}

void PrivateNetwork::admit(ClientId client, Child::Command& command,
                           std::optional<std::string> service) {
    if (trust_) trust_->apply_to(command);
    if (!sandbox_) return;
    command.mounts.insert(command.mounts.end(), mounts_.begin(), mounts_.end());
    constexpr std::uint16_t dns_port = 53;
    const auto member =
        std::make_shared<Member>(Member{.client = client,
                                        .fence = command.fence,
                                        .service = std::move(service),
                                        .dns = command.fence->listen_for_datagrams(dns_port)});
    gate_.watch(client, member->dns.get(), [this, member] { answer_queries(*member); });
    std::erase_if(members_, [](const auto& each) { return each.expired(); });
    members_.push_back(member);
    open_listeners(*member);
    const std::string name = member->service.value_or(command.name);
    sandbox_->admit(command, name.empty()           ? "the worker"
                             : name == request_name ? "the --request command"
                                                    : name);
    open_sockets(*member, command);
}

/// Each program finds a socket of its own at the same path, so the gate knows whose steps it gets.
/// A program that the gate does not serve there finds the server's own socket.
void PrivateNetwork::open_sockets(Member& member, Child::Command& command) {
    for (const Sandbox::ServerAddress& server : sandbox_->servers()) {
        if (server.usual_sockets.empty()) continue;
        const std::size_t index = servers_.index_of(server.name);
        if (!gate_.serves(member.client, servers_.at(index))) {
            for (const std::string& path : server.usual_sockets)
                command.mounts.push_back(
                    {.source = server.socket, .target = path, .is_socket = true});
            continue;
        }
        if (!member.sockets)
            member.sockets = std::make_unique<PrivateFolder>(
                folder_, std::to_string(static_cast<std::uint32_t>(member.client)), std::nullopt);
        const std::string own = *member.sockets / std::to_string(index);
        gate_.add_listener(member.client, servers_.at(index), listen_on_path(own), 0);
        // PostgreSQL's clients put the port in the name, and may take it from our variables.
        const std::string usual = fmt::format(".{}", server.port);
        const std::string ours =
            fmt::format(".{}", gate_.port_of(member.client, servers_.at(index)));
        for (const std::string& path : server.usual_sockets) {
            command.mounts.push_back({.source = own, .target = path, .is_socket = true});
            if (path.ends_with(usual) && ours != usual)
                command.mounts.push_back(
                    {.source = own,
                     .target = path.substr(0, path.size() - usual.size()) + ours,
                     .is_socket = true});
        }
    }
}

std::unique_ptr<NetworkFence> PrivateNetwork::make_fence(
    const std::vector<std::uint16_t>& allowed_ports) const {
    if (!sandbox_) return {};
    return std::make_unique<NetworkFence>(allowed_ports, sandbox_->user_namespace());
}

bool PrivateNetwork::is_private_socket(const std::string& path) const {
    return sandbox_ && sandbox_->files().kind_of(canonical_path(path)) == Region::Kind::overlay;
}

void PrivateNetwork::add_ports(ClientId client, const std::set<std::uint16_t>& ports) {
    if (ports.empty()) return;
    for (const auto& each : members_)
        if (const auto member = each.lock(); member && member->client == client) {
            member->is_listening = true;
            for (const std::uint16_t port : ports) ports_.insert({member->service.value(), port});
        }
    for (const auto& each : members_)
        if (const auto member = each.lock()) open_listeners(*member);
}

std::vector<Host> PrivateNetwork::hosts_for(const Member& member) const {
    std::vector<Host> hosts = topology_.hosts;
    if (!servers_.all().back()->leads_to_service()) return hosts;
    const bool must_bind_first =
        member.service && !member.is_listening && bind_first_.contains(*member.service);
    for (const auto& [service, port] : ports_) {
        if (!service.empty())
            hosts.push_back({.name = sim::lower_case(service), .port = port, .service = service});
        if (!must_bind_first && !(member.service && ports_.contains({*member.service, port})))
            hosts.push_back({.name = std::string(local_host), .port = port});
    }
    return hosts;
}

void PrivateNetwork::open_listeners(Member& member) {
    std::vector<Host> hosts = hosts_for(member);
    // A client may take the host from its settings, and the port from a variable such as PGPORT.
    for (Host host : topology_.hosts) {
        if (host.server.empty() || host.name == local_host) continue;
        const model::Server& server = servers_.at(servers_.index_of(host.server));
        if (!gate_.serves(member.client, server)) continue;
        host.port = gate_.port_of(member.client, server);
        hosts.push_back(host);
    }
    for (const Host& host : hosts) {
        const bool is_local = host.name == local_host;
        // The service may have yet to bind that port itself.
        if (is_local && !host.service.empty() && host.service == member.service) continue;
        if ((!is_local && !member.outside) || !member.served.emplace(host.name, host.port).second)
            continue;
        Descriptor socket = is_local
                                ? member.fence->listen_at(host.port)
                                : member.outside->listen(number_of(host.name).value(), host.port);
        if (!host.server.empty()) {
            gate_.add_listener(member.client, servers_.at(servers_.index_of(host.server)),
                               std::move(socket), host.port);
            continue;
        }
        auto route = std::ranges::find(routes_, host);
        if (route == routes_.end()) route = routes_.insert(route, host);
        gate_.add_listener(member.client, *servers_.all().back(), std::move(socket), host.port,
                           static_cast<std::uint16_t>(route - routes_.begin()));
    }
}

std::optional<PrivateNetwork::Route> PrivateNetwork::route_of(std::uint16_t number) const {
    const Host& host = routes_.at(number);
    for (const Service& service : topology_.services)
        if ((host.service.empty() || host.service == service.name) &&
            ports_.contains({service.name, host.port}))
            return Route{service.name, host.port};
    // The service may listen at another port than in production, such as that in PORT.
    const auto first = std::ranges::find(ports_, host.service, &Route::service);
    return first == ports_.end() ? std::nullopt : std::optional(*first);
}

std::uint16_t PrivateNetwork::number_of(const Route& route) {
    const Host host = {
        .name = sim::lower_case(route.service), .port = route.port, .service = route.service};
    auto found = std::ranges::find(routes_, host);
    if (found == routes_.end()) found = routes_.insert(found, host);
    return static_cast<std::uint16_t>(found - routes_.begin());
}

std::optional<std::uint32_t> PrivateNetwork::number_of(const std::string& name) {
    auto found = std::ranges::find(names_, name);
    if (found == names_.end() && names_.size() == OutsideNetwork::most_hosts) return {};
    if (found == names_.end()) found = names_.insert(found, name);
    return static_cast<std::uint32_t>(found - names_.begin());
}

void PrivateNetwork::note_attempts(const Member& member) {
    for (const auto& [host, port] : member.outside->take_attempts()) {
        if (host >= names_.size() || member.served.contains({names_[host], port})) continue;
        const std::string& name = names_[host];
        const auto is_its_name = [&](const Service& each) {
            return sim::lower_case(each.name) == name;
        };
        attempts_.emplace(name, port);
        if (std::ranges::none_of(topology_.services, is_its_name))
            new_attempts_.insert(fmt::format("{}:{}", scenarios::printable(name), port));
    }
}

/// Every name has an address, because only the connection shows the port.
void PrivateNetwork::answer_queries(Member& member) {
    const auto find = [&](const std::string& name) -> std::optional<std::uint32_t> {
        if (name == local_host) return INADDR_LOOPBACK;
        if (!member.outside) {
            member.outside = std::make_unique<OutsideNetwork>(*member.fence);
            gate_.watch(member.client, member.outside->descriptor(),
                        [this, &member] { note_attempts(member); });
            open_listeners(member);
        }
        const auto number = number_of(name);
        return number ? std::optional(OutsideNetwork::address_of(*number)) : std::nullopt;
    };
    while (true) {
        std::array<char, 512> query;
        ::sockaddr_in from{};
        ::socklen_t from_size = sizeof from;
        auto* const sender = reinterpret_cast<::sockaddr*>(&from);
        const ::ssize_t size =
            ::recvfrom(member.dns.get(), query.data(), query.size(), 0, sender, &from_size);
        if (size < 0) return;
        const auto [answer, service] =
            answer_dns_query({query.data(), static_cast<std::size_t>(size)}, find);
        if (!service.empty()) service_lookups_.insert(scenarios::printable(service));
        ::sendto(member.dns.get(), answer.data(), answer.size(), 0, sender, from_size);
    }
}

std::set<std::string> PrivateNetwork::unserved() const {
    auto attempts = attempts_;
    for (const Host& host : hosts_for({})) attempts.erase({host.name, host.port});
    std::set<std::string> texts;
    for (const auto& [name, port] : attempts)
        texts.insert(fmt::format("{}:{}", scenarios::printable(name), port));
    return texts;
}

}  // namespace redeliver::tester
