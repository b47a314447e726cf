#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tester/trial/decide/cpu_account.h"
#include "tester/trial/state/gate.h"
#include "tester/trial/state/private_network.h"
#include "tester/trial/state/server_set.h"
#include "tester/trial/state/start_log.h"
#include "tester/world/process/child.h"
#include "tester/world/process/memory_file.h"
#include "tester/world/process/network_fence.h"
#include "tester/world/process/worker_clock.h"
#include "tester/world/sources/stack_log.h"

namespace redeliver::tester {

/// A worker or the --publish command.
struct Program {
    /// Null with --no-isolation.
    std::unique_ptr<NetworkFence> fence = {};
    /// Null if workers keep the machine's clock.
    std::unique_ptr<WorkerClock> clock = {};
    std::unique_ptr<Child> child = {};

    // What `TimeFlow` has seen at its last look, and when.
    CpuAccount account = {};
    Elapsed cpu_time{};
    Moment looked_at = real_now();
    bool is_awake = true;
    /// It has had SIGSTOP, so its timers cannot fire.
    bool is_stopped = false;
    /// Since when it has slept although one of its waits has timed out.
    std::optional<Moment> overdue_since = {};
};

/// What belongs to one worker process besides its `ProcessState`. It starts empty with each one.
struct WorkerProcess : Program {
    std::shared_ptr<WorkerLog> log = {};
    std::string_view start_reason = {};
    /// Null unless it sends the request of a flow.
    std::unique_ptr<MemoryFile> recorded_request = {};
    /// Null unless the pool `logs_stacks`.
    std::unique_ptr<StackLog> stack_log = {};
    /// The end of its output, until the line is complete.
    std::string partial_line = {};
    /// Connections are numbered as they come. Those up to this one have had `add_to_clock`.
    ConnectionId last_connection{};
    /// Those that `find_other_servers` has dealt with.
    std::set<Peer> peers = {};
    std::size_t peer_count = 0;
    std::set<std::string> sockets = {};
    /// The same for `share_ports`, and its CPU time then.
    std::set<std::string> checked_sockets = {};
    std::optional<Elapsed> ports_checked_at = {};
    Moment next_port_check = {};
    /// How often it has sent each shape of request since its last step or the last jump.
    std::map<std::string, std::uint32_t> polls = {};
    /// The process group behind each connection to a broker that pushes.
    std::map<ConnectionId, pid_t> process_groups = {};
    /// The connections on which it has subscribed to something.
    std::set<ConnectionId> subscriptions = {};
    /// Its next write to that broker kills it.
    bool is_armed = false;
    /// Its pause is over, and it has yet to get SIGCONT.
    std::optional<Moment> resumed_at = {};
    /// How many connections it had to each server before that had an outage.
    std::map<std::size_t, std::size_t> cut_off = {};
    /// A fault has closed a connection, which fails only when the worker uses it again.
    bool may_have_stale_connection = false;
    /// See stalls.h. The first is on the scale of `TrialState::time`.
    std::chrono::microseconds last_work{0};
    std::optional<Milliseconds> deaf_for = {};
    /// A fault has killed one of its processes.
    bool has_lost_child = false;
    /// What `sender_of` has found, by the client's port.
    mutable std::map<std::uint16_t, pid_t> senders = {};
};

struct Worker : WorkerState, WorkerProcess {
    /// Its position among the workers of its service.
    std::uint32_t replica = 0;
    /// Only a fault starts it.
    bool is_spare = false;

    /// Whether it runs, and a fault has given it an error.
    bool has_seen_error() const { return child && is_disturbed; }
    std::string service_text() const { return service.empty() ? "the worker" : service; }
    void forget_polls() {
        polls.clear();
        repeats = 0;
    }
    /// Forgets what is only about the last trial.
    void next_trial();
};

/// Starts and kills the workers, and reads their output.
class WorkerPool {
public:
    struct Options {
        /// If set, workers print to a pseudo-terminal, and this gets each line.
        std::function<void(std::string_view line)> on_line = {};
        /// Why workers keep the machine's clock. Empty if they get redeliver's.
        std::string why_real_time = {};
        /// The ports of the machine that can be reached from the sandbox.
        std::vector<std::uint16_t> allowed_ports = {};
        bool is_application = false;
        std::shared_ptr<StartLog> start_log = std::make_shared<StartLog>();
    };

    WorkerPool(SharedTime& time, Gate& gate, const Topology& topology, const ServerSet& servers,
               PrivateNetwork& network, Options options);

    std::vector<Worker>& workers() { return workers_; }
    PrivateNetwork& network() { return network_; }
    const Topology& topology() const { return topology_; }
    std::vector<pid_t> processes() const;
    /// How many workers it has started, without the request commands.
    std::uint64_t starts() const { return starts_; }

    /// `reason` is a `start_reason`.
    void start_service(Worker& worker, std::string_view reason);
    using Texts = std::map<std::string, std::string>;
    /// `script` replaces the shell command of the worker's service. With `call`, the worker only
    /// sends that.
    void start(Worker& worker, Texts placeholders = {},
               const std::optional<std::string>& script = {}, const HttpCall* call = nullptr);
    /// Fills in the service to which a call of this job has gone.
    void resolve(HttpCall& call) const;
    /// Opens the client's ports, and returns a command whose variables and placeholders name them.
    Child::Command command_for(std::vector<std::string> words, ClientId client, NetworkFence* fence,
                               const model::Server& broker, Texts placeholders);
    /// Kills the process and closes its connections. Throws NotTestable if the worker survives.
    void stop(Worker& worker);
    /// Moves the process of a spare worker into this empty slot of its service, so that later
    /// trials keep it. False if none runs.
    bool promote_spare(Worker& slot);
    void rename(Worker& worker);
    void restore_names();
    /// For the workers that start from now on.
    void log_stacks(bool logs) { logs_stacks_ = logs; }
    bool logs_stacks() const { return logs_stacks_; }

    /// Whether the workers' clocks can be set ahead, and if not, why.
    bool has_clock() const { return options_.why_real_time.empty(); }
    const std::string& why_real_time() const { return options_.why_real_time; }
    /// Workers that start from now on keep the machine's clock.
    void use_real_time(std::string why);
    /// Calls `use_real_time` unless every process that talks to a server follows the clock.
    void check_clock();
    /// The same after time was skipped, for waits that have begun since the start.
    void check_waits();
    /// Lets the process behind this connection follow the clock, if it is a Go program.
    void add_to_clock(Worker& worker, const Gate::Connection& connection) const;
    /// The same for all of its processes. A service may sleep before its first request.
    static void add_all_to_clock(Worker& worker);
    /// Null with --no-isolation. Throws NotTestable if the system does not allow that.
    std::unique_ptr<NetworkFence> make_fence() const;
    /// A clock at the workers' time, for another program. Null in real time.
    std::unique_ptr<WorkerClock> make_clock(Elapsed lead = {}) const;

    /// Returns whether the worker has begun to listen on a TCP port. From then on, all other
    /// services reach it at that port.
    bool share_ports(Worker& worker);
    /// Connects to the first replica that accepts.
    std::optional<ServerSocket> connect_to_service(std::uint16_t route);
    /// Makes it begin with the last replica.
    void prefer_last_replica(bool prefers) { prefers_last_replica_ = prefers; }
    /// The process behind a connection, or 0.
    static pid_t sender_of(const Worker& worker, const Gate::Connection& connection);
    /// Whether that is a child of another process of the worker, apart from shells.
    static bool is_sent_by_child(const Worker& worker, const Gate::Connection& connection);
    const std::set<std::string>& called_services() const { return called_services_; }
    /// `; api listens on port 5000`, for the end of an error.
    std::string port_hint() const;
    /// Makes this the broker of all workers of the service.
    void set_broker(const std::string& service, const model::Server& broker);

    /// Looks for servers that the workers use besides redeliver's. Only the preloaded library sees
    /// every connection. Without it, a connection must be open at a call with `looks_at_sockets`.
    void find_other_servers(bool looks_at_sockets);
    /// The same with a look at the sockets, as often as a twentieth of the time allows.
    void watch_sockets();
    /// `127.0.0.1:25`, or the path of a Unix socket.
    const std::set<std::string>& other_servers() const { return other_servers_; }

    /// Reads what the gate's last poll has found on the `descriptors`.
    void read_output();
    using LineWatcher = std::function<void(const Worker& worker, std::string_view line)>;
    void watch_lines(LineWatcher watcher) { line_watcher_ = std::move(watcher); }
    std::vector<int> descriptors() const;

    /// Throws NotTestable if the connection belongs to a process that redeliver has not started.
    void check_reach(Worker& worker, const Gate::Connection& connection);

private:
    void read_output(Worker& worker) const;
    /// Those of its processes that have a connection to redeliver.
    std::vector<pid_t> clients_of(const Worker& worker) const;
    void find_other_servers(Worker& worker, bool looks_at_sockets);

    SharedTime& time_;
    Gate& gate_;
    const Topology& topology_;
    const ServerSet& servers_;
    PrivateNetwork& network_;
    Options options_;
    LineWatcher line_watcher_;
    std::vector<Worker> workers_;
    /// For each service.
    std::map<std::string, std::uint32_t> last_names_;
    std::set<std::string> other_servers_;
    std::set<std::string> called_services_;
    std::uint64_t starts_ = 0;
    bool has_checked_reach_ = false;
    bool prefers_last_replica_ = false;
    bool logs_stacks_ = false;
    Moment next_socket_watch_{};
};

}  // namespace redeliver::tester
