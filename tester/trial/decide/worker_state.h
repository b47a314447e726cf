#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/server.h"
#include "tester/durations.h"
#include "tester/trial/decide/calibration.h"

/// What a trial knows about a worker, as a value, and the rules that need nothing else.
namespace redeliver::tester {

using model::ConnectionId;

/// One process, from its start to its end. A restarted worker is a new client.
enum class ClientId : std::uint32_t {};

/// It starts empty with each process.
struct ProcessState {
    /// A message that the process has had and has not settled, as far as redeliver can tell.
    struct Hold {
        Moment since = {};
        /// The worker's `waited` at that moment.
        Elapsed waited{};
        bool was_fetched = false;
        /// Time was skipped past its idle threshold.
        bool is_old = false;
        /// It is old, and another thread of the worker may still have been processing it.
        bool is_outdated = false;
    };

    ClientId client{};
    Moment started = {};
    /// When it first connected to its broker.
    std::optional<Moment> connected = {};
    /// It has finished its start-up.
    bool is_ready = false;

    /// When it last got the reply to anything but a repeated poll.
    Moment heard = {};
    /// The number of its last step among all turns of the trial.
    std::uint64_t last_turn = 0;
    /// How long redeliver has held its steps, in total.
    Elapsed waited{};
    std::map<std::uint32_t, Hold> in_hand = {};
    /// The messages of this trial for which it has had a step.
    std::set<std::uint32_t> touched = {};

    /// Its blocking reads that have nothing to return, and when it last had one.
    std::vector<ConnectionId> waiting = {};
    std::optional<Moment> last_waiting = {};
    /// How often it has sent its most frequent request since its last step or the last jump.
    std::uint32_t repeats = 0;
    /// It has asked for messages at some time.
    bool has_read = false;
    /// Whether one of its `waiting` reads is for the trial's messages.
    bool waits_for_messages = false;
    /// How often it has asked for them since its last step, error or long jump.
    std::uint32_t reads = 0;
    /// It has seen an error in this trial.
    bool is_disturbed = false;
    /// Something in this trial may have stopped it from reading, so the trial must check.
    bool must_read_again = false;
    /// It has taken a message that was published to see whether it still does.
    bool has_taken_probe = false;
    /// The jump after its last read, if that passed one of its timeouts. Otherwise 0.
    Milliseconds overshoot{0};
    bool has_read_since_jump = false;
    /// In real time, its blocking read has been ended since a step last changed anything.
    bool was_woken = false;
    /// It never sleeps, so the clock does not wait for that.
    bool is_spinning = false;
    /// It repeats a request about a message without getting anywhere.
    bool is_retrying = false;
};

/// A slot in which one process after the other runs the command of a service.
struct WorkerState : ProcessState {
    enum class State : std::uint8_t {
        starting,  ///< Its requests wait until the other workers are quiet.
        working,
        leaving,  ///< It has had SIGTERM.
        paused,
        ended
    };

    std::string name = {};
    std::string service = {};
    /// Its position among all workers.
    std::size_t index = 0;
    /// The position of its service's broker among the servers, and how it gets messages there.
    std::size_t broker = 0;
    model::DeliveryStyle style = {};
    State state = State::ended;
    /// It runs the --request command, which gets no faults.
    bool is_request = false;

    bool is_served() const { return state == State::working || state == State::leaving; }
    bool is_listening() const;
    bool is_idle(Moment now) const;
    /// Whether it is about to show its next request. Turns are given once every worker has, so that
    /// their order does not depend on which process was quicker.
    bool owes_request(Moment now, bool has_turn) const;
};

/// What shows that a process has finished its start-up.
enum class Start : std::uint8_t { not_yet, unless_it_runs, done };
Start start_of_consumer(const WorkerState& worker, Moment now);
Start start_of_service(const WorkerState& worker, Moment now, bool listens);
Start start_of_producer(const WorkerState& worker, Moment now, bool has_connected);

/// A worker that has not gone to sleep since the last jump or step, which was `waited` ago.
struct Wakefulness {
    Elapsed waited{};
    /// It has sent many requests since.
    bool is_polling = false;
    bool is_outage = false;
};
/// Whether the clock may jump anyway. It may mark the worker as spinning.
bool may_jump_past(WorkerState& worker, const Wakefulness& awake, const Calibration& calibration);

/// A long jump can fire a timeout that would never fire in real time. If the worker has
/// stopped reading right after one, this lowers the limit, and the trial must be repeated.
bool blames_jump(const WorkerState& worker, Shortcuts& shortcuts);

}  // namespace redeliver::tester
