#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/world/process/access_watch.h"
#include "tester/world/process/child.h"
#include "tester/world/process/network_fence.h"
#include "tester/world/process/peers.h"
#include "tester/world/process/private_folder.h"
#include "tester/world/sandbox/private_files.h"

namespace redeliver::tester {

/// Decides what the processes under test in one job can touch. They share a private view
/// of the machine's files, and reach no real server.
///
/// It stops careless programs, and not hostile ones. Every member may throw NotTestable.
class Sandbox {
public:
    /// `real_ports` are those of the machine that an option names.
    Sandbox(const ViewPlan& plan, const std::vector<std::uint16_t>& real_ports,
            const std::function<void()>& attend);

    /// Makes the command start inside. Without a fence, it shares the private servers' network.
    /// A fence must be in `user_namespace()`. Refusals call the command `name`. Every process of
    /// a program under test must start through this function.
    void admit(Child::Command& command, std::string name) const;
    int user_namespace() const { return namespaces_.user.get(); }

    /// Real inside and outside, for what redeliver shares with the processes.
    const PrivateFolder& folder() const { return folder_; }
    PrivateFiles& files() { return files_; }
    const PrivateFiles& files() const { return files_; }

    /// A private server, and where clients expect it.
    struct ServerAddress {
        /// As `Server::name` gives it.
        std::string name;
        /// Where it listens.
        std::string socket;
        /// 0 if it listens at its port by itself.
        std::uint16_t port = 0;
        std::set<std::string> usual_sockets = {};
    };
    /// Commands without a fence reach the server directly at those places. The others need a
    /// socket of the gate there.
    void add_server(ServerAddress server);
    const std::vector<ServerAddress>& servers() const { return servers_; }

    struct Refusal {
        /// The address or the path, as --ignore names it.
        std::string target;
        /// Empty if the machine would refuse it too.
        std::string text;
        bool is_file = false;
    };
    /// What was refused for the first time since the last call. `is_served` knows the loopback
    /// ports of the test.
    std::vector<Refusal> take_refusals(const std::function<bool(std::uint16_t)>& is_served);
    /// The next attempt at anything counts as the first.
    void forget_refusals() { checked_.clear(); }

    /// The first write to one of the machine's files makes a private copy, and a read-only map that
    /// is older keeps showing the original. Returns a file that was copied since the last call and
    /// has such a map. The copy stays, so new processes map the right file.
    std::optional<std::string> take_stale_map(
        const std::function<std::vector<pid_t>()>& processes) const;

private:
    std::optional<Refusal> check_write(const Access& access, const std::string& path) const;
    std::optional<Refusal> check_socket(const Access& access, const std::string& path) const;
    std::optional<Refusal> check_port(const Access& access, const Peer& peer) const;

    PrivateFolder folder_;
    Namespaces namespaces_;
    PrivateFiles files_{namespaces_};
    NetworkFence network_;
    std::set<std::uint16_t> open_ports_;
    std::vector<ServerAddress> servers_;
    /// How many of them each program has the sockets of. A private server starts before its own.
    mutable std::map<std::string, std::size_t> known_servers_;
    /// The pipe on which keepers report each `Access`.
    Descriptor report_reader_;
    Descriptor report_writer_;
    Confinement confinement_;
    std::set<std::string> checked_;
    mutable std::set<std::string> copied_files_;
};

/// A folder that the programs in the sandbox can use, or a plain one if that is null.
PrivateFolder folder_in(const Sandbox* sandbox, std::string_view name,
                        std::optional<uid_t> owner = {});

}  // namespace redeliver::tester
