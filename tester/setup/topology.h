#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "model/server.h"
#include "tester/evidence/fault.h"
#include "tester/setup/env_file.h"
#include "tester/setup/setup.h"

namespace redeliver::tester {

/// A program, of which several processes run side by side.
struct Service {
    /// Its workers are called `NAME-1`, `NAME-2` and so on. The only service needs no name.
    std::string name = {};
    /// `{name}` and the placeholders of the servers are replaced in every word.
    std::vector<std::string> command = {};
    std::uint32_t replicas = 1;
    /// The server where it waits for messages, or for a producer, where it sends them.
    /// An application's services show theirs.
    std::string broker = {};
    std::map<std::string, std::string> environment = {};
    /// It runs the --request commands, in place of publishing a message.
    bool is_request = false;
};

class Sandbox;
class Store;

struct ServerSpec {
    /// As `Server::name` gives it.
    std::string name = {};
    /// Each job starts its own. `attend` is called while a real server starts or answers.
    std::function<std::unique_ptr<model::Server>(const std::function<void()>& attend)> start = {};
    std::span<const WorkerFault> faults = {};
    /// In place of `start`: makes an empty private store, which may have a server.
    std::function<std::unique_ptr<Store>(const std::function<void()>& attend, Sandbox* sandbox)>
        copy = {};
    /// In place of `start`, if there is a sandbox: for a server that is a process of its own.
    std::function<std::unique_ptr<model::Server>(const std::function<void()>& attend,
                                                 Sandbox* sandbox)>
        start_inside = {};
    /// It carries messages even if no service names it.
    bool is_broker = false;
};

/// A name and port in the services' network, and the server or else the service that answers there.
struct Host {
    std::string name = {};
    std::uint16_t port = 0;
    std::string server = {};
    std::string service = {};
    friend bool operator==(const Host&, const Host&) = default;
};

/// What is tested. Every worker can reach every server.
struct Topology {
    std::vector<Service> services = {};
    std::vector<ServerSpec> servers = {};
    /// The server into which messages are published.
    std::string entry = {};
    /// The user has not named it, so a worker that waits on another server may correct it.
    bool is_entry_guessed = false;
    /// Workers inherit no variable whose name starts with this, unless it is empty.
    std::string hidden_variables = {};
    std::vector<Host> hosts = {};
    /// From --env-file.
    std::vector<EnvVariable> variables = {};
    /// Without the sandbox: the values that replace the user's own addresses of brokers.
    std::map<std::string, std::string> closed_addresses = {};

    /// A reply is held until the worker gives up. A case says whether its trial was of this kind.
    bool has_open_ends = true;
    /// The user has named `silent connection`. Otherwise most servers get it only while idle.
    bool silences_all_steps = false;
    /// On a FIFO queue, a trial with a fault at its first message puts all messages into one group.
    bool may_share_group = true;

    /// Call it when the environment of a command has the addresses of the servers that it may use.
    void add_variables(std::map<std::string, std::string>& environment) const;
    std::uint32_t replicas_of(const std::string& service) const;
    /// Whether it carries messages to a service.
    bool is_broker(const ServerSpec& server) const;
    /// The rows of its table that its place here allows.
    std::vector<const WorkerFault*> faults_of(const ServerSpec& server, const Setup& setup) const;
};

/// False for the kinds of fault that need several messages.
bool fits_application(Fault fault, const Setup& setup);
/// What this kind of fault needs and the setup lacks, such as `--request`. Otherwise empty.
std::string_view option_needed_by(Fault fault, const Setup& setup);

}  // namespace redeliver::tester
