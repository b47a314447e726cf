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

#include "bridge/processes/gate.h"
#include "bridge/system/child.h"
#include "bridge/system/network_fence.h"
#include "bridge/system/worker_clock.h"

namespace redeliver::bridge {

/// What a trial knows about one worker process. It starts empty with each process.
struct WorkerProcess {
    /// A message that the process has had and has not settled, as far as redeliver can tell.
    struct Hold {
        Moment since = {};
        /// The worker's `waited` at that moment.
        Moment::duration waited{};
        bool was_fetched = false;
        /// Time was skipped past its idle threshold.
        bool is_old = false;
        /// It is old, and another thread of the worker may still have been processing it.
        bool is_outdated = false;
    };

    ClientId client{};
    /// Null unless workers are isolated.
    std::unique_ptr<NetworkFence> fence = {};
    /// Null if workers keep the machine's clock.
    std::unique_ptr<WorkerClock> clock = {};
    std::unique_ptr<Child> child = {};
    std::shared_ptr<processes::WorkerLog> log = {};
    /// The end of its output, until the line is complete.
    std::string partial_line = {};
    Moment started = {};
    /// When it first connected to the broker.
    std::optional<Moment> connected = {};
    /// Connections are numbered as they come. Those up to this one have had `add_to_clock`.
    ConnectionId last_connection{};
    /// Those that `find_other_servers` has dealt with.
    std::set<Peer> peers = {};
    std::set<std::string> sockets = {};
    /// It has finished its start-up.
    bool is_ready = false;

    /// When it last got the reply to anything but a repeated poll.
    Moment heard = {};
    /// The number of its last step among all steps of the trial.
    std::uint64_t last_turn = 0;
    /// How long redeliver has held its steps, in total.
    Moment::duration waited{};
    std::map<std::uint32_t, Hold> in_hand = {};

    /// Its blocking reads that have nothing to return, and when it last had one.
    std::vector<ConnectionId> waiting = {};
    std::optional<Moment> last_waiting = {};
    /// How often it has sent each shape of request since its last step or the last skip of time.
    std::map<std::string, std::uint32_t> polls = {};
    /// The highest of these counts.
    std::uint32_t repeats = 0;
    /// It has asked for messages at some time.
    bool has_read = false;
    /// Whether one of its `waiting` reads is for the trial's messages.
    bool waits_for_messages = false;
    /// How often it has asked for them since its last step, error or long step of the clock.
    std::uint32_t reads = 0;
    /// Something in this trial may have stopped it from reading, so the trial must check.
    bool must_read_again = false;
    /// It has taken a message that was published to see whether it still does.
    bool has_taken_probe = false;
    /// The step of the clock after its last read, if that passed one of its timeouts. Otherwise 0.
    std::chrono::milliseconds overshoot{0};
    bool has_read_since_skip = false;
    /// The process group behind each connection to a broker that pushes.
    std::map<ConnectionId, pid_t> groups = {};
    /// Its next write to the broker kills it.
    bool is_armed = false;
    /// It never sleeps, so the clock does not wait for that.
    bool is_spinning = false;
    /// An outage has cut it off from a server.
    bool has_seen_outage = false;
    /// It repeats a request about a message without getting anywhere.
    bool is_retrying = false;
};

/// A slot in which one process after the other runs the worker's command.
struct Worker : WorkerProcess {
    enum class State : std::uint8_t {
        starting,  ///< Its requests wait until the other workers are quiet.
        working,
        leaving,  ///< It has had SIGTERM.
        paused,
        ended
    };

    std::string name = {};
    State state = State::ended;

    bool is_served() const { return state == State::working || state == State::leaving; }
    void forget_polls() {
        polls.clear();
        repeats = 0;
    }
};

/// Starts and kills the workers, and reads their output.
class WorkerPool {
public:
    struct Options {
        std::vector<std::string> command;
        std::uint32_t workers = 1;
        /// Adds a last slot, which only a fault fills.
        bool has_spare = false;
        /// If set, workers print to a pseudo-terminal, and this gets each line.
        std::function<void(std::string_view line)> on_line = {};
        /// Why workers keep the machine's clock. Empty if they get redeliver's.
        std::string why_real_time = {};
        /// If set, each process gets a network of its own, with only these ports of the machine.
        std::optional<std::vector<std::uint16_t>> allowed_ports = {};
        /// The prefix of the variables that it does not inherit.
        std::string hidden_variables = {};
    };

    WorkerPool(Gate& gate, std::vector<model::Protocol*> protocols, Options options);

    std::vector<Worker>& workers() { return workers_; }
    Worker& spare() { return workers_.back(); }

    void start(Worker& worker);
    /// Kills the process and closes its connections. Throws NotTestable if the worker survives.
    void stop(Worker& worker);
    void rename(Worker& worker);
    void restore_names();

    /// Whether the workers' clocks can be set ahead, and if not, why.
    bool has_clock() const { return options_.why_real_time.empty(); }
    const std::string& why_real_time() const { return options_.why_real_time; }
    /// Workers that start from now on keep the machine's clock.
    void use_real_time(std::string why) { options_.why_real_time = std::move(why); }
    /// Calls `use_real_time` unless every process that talks to a server follows the clock.
    void check_clock();
    /// The same after time was skipped, for waits that have begun since the start.
    void check_waits();
    /// Lets the process behind this connection follow the clock, if it is a Go program.
    void add_to_clock(Worker& worker, const Gate::Connection& connection) const;
    /// Null unless workers are isolated. Throws NotTestable if the system does not allow that.
    std::unique_ptr<NetworkFence> make_fence() const;
    const std::string& hidden_variables() const { return options_.hidden_variables; }
    /// A clock at the workers' time, for another program. Null in real time.
    std::unique_ptr<WorkerClock> make_clock() const;
    std::chrono::milliseconds ahead() const { return ahead_; }
    /// It may go back only while no worker is running.
    void set_ahead(std::chrono::milliseconds ahead);

    /// Looks for servers that the workers use besides redeliver's. Only the preloaded library sees
    /// every connection. Without it, a connection must be open at a call with `looks_at_sockets`.
    void find_other_servers(bool looks_at_sockets);
    /// `127.0.0.1:25`, or the path of a Unix socket.
    const std::set<std::string>& other_servers() const { return other_servers_; }

    void read_output();
    std::vector<int> descriptors() const;

    /// Throws NotTestable if the connection belongs to a process that redeliver has not started.
    void check_reach(Worker& worker, const Gate::Connection& connection);

private:
    void read_output(Worker& worker) const;
    /// Those of its processes that have a connection to redeliver.
    std::vector<pid_t> clients_of(const Worker& worker) const;
    void find_other_servers(Worker& worker, bool looks_at_sockets);

    Gate& gate_;
    std::vector<model::Protocol*> protocols_;
    Options options_;
    std::vector<Worker> workers_;
    std::uint32_t last_name_ = 0;
    std::chrono::milliseconds ahead_{0};
    std::set<std::string> other_servers_;
    bool has_checked_reach_ = false;
};

/// The text with the value in place of every placeholder.
std::string replaced(std::string text, std::string_view placeholder, const std::string& value);

}  // namespace redeliver::bridge
