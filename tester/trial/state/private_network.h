#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bridge/cryptography.h"
#include "tester/trial/state/gate.h"
#include "tester/trial/state/server_set.h"
#include "tester/world/process/child.h"
#include "tester/world/process/outside_network.h"
#include "tester/world/process/private_folder.h"
#include "tester/world/sandbox/sandbox.h"
#include "tester/world/stores/trust_files.h"

namespace redeliver::tester {

/// What programs find in their network besides the ports that variables name: the hosts of the
/// topology, the ports of other services, and a CA. Every member may throw NotTestable.
class PrivateNetwork {
public:
    /// A port of a service.
    struct Route {
        std::string service;
        std::uint16_t port = 0;
        friend auto operator<=>(const Route&, const Route&) = default;
    };

    /// The sandbox is null with --no-isolation.
    PrivateNetwork(Gate& gate, const Topology& topology, const ServerSet& servers,
                   const Setup& setup, const Sandbox* sandbox);

    /// Call it when the client has its ports at the gate, and before the command starts. Commands
    /// that are not a service have no `service`, and refusals call them by their `name`.
    void admit(ClientId client, Child::Command& command, std::optional<std::string> service = {});

    /// A network for one program, from which only these ports of the machine are reachable.
    /// Null without a sandbox.
    std::unique_ptr<NetworkFence> make_fence(const std::vector<std::uint16_t>& allowed_ports) const;

    const Sandbox* sandbox() const { return sandbox_; }
    /// Whether only a service or a private server can answer at this path.
    bool is_private_socket(const std::string& path) const;

    /// A process listens on these ports. From now on, the other programs reach its service there.
    void add_ports(ClientId client, const std::set<std::uint16_t>& ports);
    /// For a service that has found its port taken: from now on, its processes get the ports of
    /// other services only once they listen. False if that was so already.
    bool let_bind_first(const std::string& service) { return bind_first_.insert(service).second; }
    /// Where the relay between the services must lead a connection that it knows by this number.
    std::optional<Route> route_of(std::uint16_t number) const;
    std::uint16_t number_of(const Route& route);
    const std::set<Route>& ports() const { return ports_; }

    /// `api.payments.test:443`: what the programs have tried to reach, and nothing serves.
    std::set<std::string> unserved() const;
    static std::string refusal_of(const std::string& host) {
        return "a connection to " + host + " was refused: serve it with --host " + host;
    }
    /// Those since the last call, without the names of services, which may listen later.
    std::set<std::string> take_unserved() { return std::exchange(new_attempts_, {}); }
    /// Names of which the programs have asked for SRV records, which nothing serves.
    const std::set<std::string>& service_lookups() const { return service_lookups_; }

private:
    /// It lives as long as its client at the gate.
    struct Member {
        ClientId client{};
        const NetworkFence* fence = nullptr;
        std::optional<std::string> service = {};
        bool is_listening = false;
        Descriptor dns = Descriptor();
        /// Made when the program first looks up a name.
        std::unique_ptr<OutsideNetwork> outside = {};
        /// Each name and port at which it has a listener.
        std::set<std::pair<std::string, std::uint16_t>> served = {};
        /// Its ends of the Unix sockets of databases.
        std::unique_ptr<PrivateFolder> sockets = {};
    };

    void open_sockets(Member& member, Child::Command& command);
    void note_attempts(const Member& member);
    void hide_machine();
    /// Those of the topology, and each known port under its service's name and under `localhost`.
    std::vector<Host> hosts_for(const Member& member) const;
    void open_listeners(Member& member);
    void answer_queries(Member& member);
    std::optional<std::uint32_t> number_of(const std::string& name);

    Gate& gate_;
    const Topology& topology_;
    const ServerSet& servers_;
    const Sandbox* sandbox_;
    PrivateFolder folder_;
    std::optional<TrustFiles> trust_;
    std::vector<Mount> mounts_;
    std::vector<std::weak_ptr<Member>> members_;
    std::set<Route> ports_;
    std::set<std::string> bind_first_;
    /// Both by their number. A route without a service leads to the first that has its port.
    std::vector<Host> routes_;
    std::vector<std::string> names_;
    std::set<std::pair<std::string, std::uint16_t>> attempts_;
    std::set<std::string> new_attempts_;
    std::set<std::string> service_lookups_;
};

}  // namespace redeliver::tester
