#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/protocol.h"
#include "model/table.h"
#include "tester/evidence/ending.h"
#include "tester/evidence/plan.h"
#include "tester/evidence/worker_log.h"

namespace redeliver::tester {

/// How often each message took effect, by its number from 1.
using Effects = std::map<std::uint32_t, std::uint32_t>;

/// Messages in the order in which they took effect, once for each time.
using EffectOrder = std::vector<std::uint32_t>;

/// One line of a trial's timeline.
struct Event {
    enum class Kind : std::uint8_t {
        published,
        delivered,
        claimed,
        acknowledged,
        asked,  ///< any other step
        took_effect,
        crashed,  ///< killed by a fault
        paused,
        resumed,
        cut,  ///< a fault broke a connection
        ended,
        started,
        time_passed,
        other_fault,
        server_back,  ///< an outage is over
        stopped,      ///< by redeliver, and not as a fault
        deaf,
        compared  ///< a table differs from the baseline
    };
    Kind kind = Kind::asked;
    /// Since the start of the trial, including the time that was skipped.
    std::chrono::microseconds at{0};
    std::string who = {};       ///< `worker-1`, `producer`, or empty.
    std::uint32_t message = 0;  ///< 0 for none.
    std::string what = {};      ///< The name of the step, or what happened.
    /// For a delivery: the broker's delivery count, if it has one, and the previous owner.
    std::uint32_t deliveries = 0;
    std::string from = {};
    /// The service of that worker.
    std::string service = {};

    // The rest is only for the page of the trial.
    std::optional<Fault> fault = {};
    /// From the row of that fault.
    std::string_view sentence = {};
    /// The server that got the request, or that an outage is about: `Redis`.
    std::string server = {};
    /// The request with its arguments, and the server's reply.
    std::string request = {};
    std::string reply = {};
    /// The server has answered, and its data is as before.
    bool changed_nothing = false;
    /// The headers of an HTTP call. They are only searched for secrets, and never shown.
    Row headers = {};
    /// The broker's data after the event. Null if it has not changed, or was not recorded.
    std::shared_ptr<const std::vector<model::Table>> tables = {};
    /// How far the broker's clock has gone since the start of the trial.
    std::chrono::microseconds broker_time{0};
    /// The connection of its request, or 0.
    std::uint64_t connection = 0;
};

inline constexpr std::string_view left_silence_event = "closes a silent connection";

/// A line that a worker printed during a trial.
struct OutputLine {
    /// When redeliver read it, on the same scale as `Event::at`.
    std::chrono::microseconds at{0};
    std::string who = {};
    std::string text = {};
};

/// A worker that exited although no fault told it to.
struct EndedWorker {
    std::string name;
    std::string how;  ///< `exit code 1`
    std::shared_ptr<const WorkerLog> log = {};
    /// A service is started again, so that its data can be judged too.
    bool is_restarted = false;
    std::string service = {};
};

/// A worker that is alive and takes no messages.
struct DeafWorker {
    std::string name;
    std::shared_ptr<const WorkerLog> log = {};
    std::string service = {};
    /// In an application: what the last of the later requests lacked, and whether this service
    /// still took steps for it.
    std::string lacked = {};
    bool takes_work = false;
    /// How long it was deaf, if the end of a silent connection has brought it back. Otherwise 0.
    std::chrono::milliseconds lasted{0};
};

/// A message that was claimed from a worker that was still processing it.
struct TakenMessage {
    std::uint32_t message = 0;
    std::string from;
    std::string by;
};

/// What a trial showed about one of its steps. It decides which faults can be injected there.
struct StepTraits {
    /// Only its result showed that it is a step.
    bool is_late = false;
    /// It is late, and its service has sent that poll every few seconds before it found work.
    bool is_quick_poll = false;
    /// The broker can take it back, so a fault can be injected before it even if it is late.
    bool can_undo = false;
    /// It gave the message to the worker.
    bool is_fetch = false;
    bool is_for_broker = true;
    bool changes_broker = false;
    /// A timer or a race between workers caused it, so another trial may not have it.
    bool is_incidental = false;
    /// It is incidental, because a schedule only repeats its earlier rounds. See `RoutineRounds`.
    bool is_routine = false;
    /// The faults that it can have from the tables of its server and of its worker's broker.
    std::vector<const WorkerFault*> server_faults = {};
    std::string server = {};  ///< `Redis`
    std::vector<std::string> batch_names = {};
    /// Something is left of it even if its worker is killed right afterwards.
    bool leaves_trace = false;
    /// Within a trial, two kills at the same number leave the same behind. 0 is like no other.
    std::uint32_t state_before = 0;
    std::uint32_t state_after = 0;
    /// A --request command was running.
    bool is_during_request = false;
    /// It is no part of a service's reply to that command.
    bool is_job = true;
    /// It belongs to the work itself, and not to the queue's bookkeeping.
    bool is_work = false;
    bool settles = false;
    /// Its process was started by another one of the worker that is no shell. Only trials without
    /// faults find that out.
    bool is_from_child = false;
    /// See `model::Request`.
    bool is_unconfirmed = false;
    bool is_from_temporary_queue = false;
    model::Access access = model::Access::unknown;
    bool locks_rows = false;
    /// See `model::Response::is_default`.
    bool has_default_reply = false;
    /// Whether the server is the private copy of a database, and whether that logs its writes.
    enum class Store : std::uint8_t { none, with_log, without_log };
    Store store = Store::none;

    bool is_for_store() const { return store != Store::none; }
    /// Whether it is a statement that writes, or may.
    bool may_write_rows() const {
        return is_for_store() &&
               (access == model::Access::writes || access == model::Access::unknown);
    }

    /// What a fault does at this step. Null if it does not fit.
    const WorkerFault* row_of(Fault fault) const;
};

/// How a program has behaved while a fault waited for it to react.
struct LastingFault {
    enum class End : std::uint8_t {
        horizon,
        /// Time could not be skipped any further.
        no_pause,
        lock,
        /// The process with the fault has exited.
        exit,
        // Only for a slow reply.
        call_given_up,
        call_repeated
    };

    /// Counted from the start of the fault. Jumps that pass a timer make each attempt late, and
    /// `at_least` is the time without those delays.
    struct Time {
        std::chrono::milliseconds measured{0};
        std::chrono::milliseconds at_least{0};
    };

    /// The server of an outage, or the call whose reply was held.
    std::string server = {};
    std::string call = {};
    /// Whether every violation counts: the user has asked for `slow`, and the call was repeated, or
    /// given up early.
    bool is_strict = false;
    End end = End::horizon;
    Time length = {};
    /// The process with the fault, and the one that has repeated the call.
    std::string worker = {};
    std::string service = {};
    std::string repeated_by = {};
    /// The last step or attempt to connect, if the program has not tried again after the outage.
    std::optional<Time> last_attempt = {};
    // An application's assessment fills in these two.
    /// `outbox.status stays 'failed'`. Empty if the work was done.
    std::string damage = {};
    /// Accepted work is missing, and nothing records that.
    bool is_work_gone = false;
};

/// A place in which a worker has left less or more than without faults.
struct WrongWrite {
    std::string place;
    /// `Redis balance changes by 1998 instead of 2997`
    std::string seen;
};

struct Record;
/// Whether a request has failed, and was then sent again.
bool has_retry(const Record& record);

/// The result of one trial.
struct Record {
    enum class Ending : std::uint8_t {
        settled,     ///< the broker holds no unfinished message
        unfinished,  ///< it holds some, and no worker takes them
        undecided    ///< the trial shows nothing: see `why`
    };
    Ending ending = Ending::settled;
    std::string why = {};
    /// Whether every planned fault fired.
    bool was_struck = false;
    /// What a fault was meant to test, if it has fired and has not brought that about.
    std::string missed_purpose = {};
    std::vector<Step> steps = {};
    /// For each time that a fault fired at a step: how many steps had begun.
    std::vector<std::size_t> fault_positions = {};
    std::map<Step, StepTraits> traits = {};
    /// Only if the plan `logs_stacks`: those that may have sent each step, and those of blocking
    /// reads.
    std::map<Step, std::vector<std::string>> stacks = {};
    std::set<std::string> poll_stacks = {};
    /// In a watch of the schedule: when each shape of request came, with each `kind_of_reply`.
    std::map<std::pair<std::string, std::string>, std::vector<std::chrono::milliseconds>>
        request_times = {};
    /// The requests of the workers' start-up, which may have been in an earlier trial.
    std::vector<Step> start = {};
    /// The name of the request that last took each message out of a place in the broker.
    std::map<std::uint32_t, std::string> settled_by = {};

    /// Messages that the broker still holds as unfinished, and where.
    std::vector<std::uint32_t> left = {};
    std::map<std::uint32_t, std::string> last_seen_in = {};
    /// The service that reads from there.
    std::map<std::uint32_t, std::string> owed_to = {};
    /// A job that has failed again and again, and that nothing waits for, needs no effect. This has
    /// the place where it rests, which is empty if it has left no record.
    std::map<std::uint32_t, std::string> given_up = {};
    /// That job has come back from its place before, so it only waits for its next attempt.
    bool is_still_retried = false;
    /// How long nothing had happened when redeliver stopped waiting, on the workers' clock and on
    /// the broker's. The first is the machine's time unless `has_worker_clock`.
    std::chrono::milliseconds waited{0};
    std::chrono::milliseconds waited_on_broker{0};
    bool has_worker_clock = false;
    /// How much time was skipped in the whole trial.
    std::chrono::milliseconds skipped{0};
    /// The same for the last pause of a worker.
    std::chrono::milliseconds paused_for{0};
    /// For each service of an application that sleeps on a long timer for which the trial has not
    /// waited: the time until the last such timer fires.
    std::map<std::string, std::chrono::milliseconds> later_timers = {};
    /// The last request at which `break during recovery` broke a connection, for each worker.
    std::map<std::string, std::string> last_breaks = {};
    /// At least this long passed from the publishing of each message to its first effect. Empty in
    /// real time, where the broker's jumps say nothing about that.
    std::map<std::uint32_t, std::chrono::milliseconds> delays = {};
    /// The longest delay that the user allows.
    std::optional<std::chrono::seconds> within = {};
    /// The faults of the broker and the general ones that have a `WorkerFault::when_idle`.
    std::vector<const WorkerFault*> idle_faults = {};
    /// The servers whose idle connections can go silent, apart from the workers' broker at `idle`.
    std::set<std::string> silenced_servers = {};
    /// The services with several replicas.
    std::set<std::string> with_replicas = {};
    std::optional<LastingFault> lasting = {};
    /// The workers with a child process that has exited in this trial, and was not replaced.
    std::vector<DeafWorker> lack_child = {};

    std::vector<EndedWorker> ended = {};
    std::vector<DeafWorker> deaf = {};
    /// Whether another worker still took messages, so that nobody would have noticed.
    bool is_deafness_hidden = false;
    std::vector<TakenMessage> taken = {};
    /// The messages that a live worker has held until the broker took them back, and for how long.
    std::map<std::uint32_t, std::chrono::milliseconds> held_for = {};

    /// The highest count of any place that is checked.
    Effects effects = {};
    /// The counts of each place by its name, if several are checked.
    std::map<std::string, Effects> effects_by_place = {};
    /// Empty if the order does not matter.
    EffectOrder order = {};
    /// The order of their first effects, if nobody requires one. It is empty if no place shows it.
    EffectOrder shown_order = {};
    /// The messages are in one group of a FIFO queue, although --message puts them into none.
    bool has_one_group = false;
    /// What the user must confirm for the calls, their order and a worker's writes to be right.
    std::set<Assumption> assumptions = {};
    /// Only for workers: every committed change, call and outgoing message, in order.
    std::shared_ptr<const TrialWrites> writes = {};
    /// By message: what the verdict has found in those writes, besides the count of its effects.
    std::map<std::uint32_t, WrongWrite> lost_writes = {};
    std::map<std::uint32_t, WrongWrite> repeated_writes = {};
    /// The trial's number in the evidence, once it has a verdict.
    std::size_t trial = 0;

    /// Only in the test of an application, whose one request is message 1.
    std::optional<ApplicationResult> application = {};

    std::vector<Event> events = {};
    std::vector<OutputLine> output = {};
    /// The name of the broker's node: `Redis`.
    std::string broker = {};
    /// An application may have none.
    bool uses_broker = true;
    /// If the broker's data became too large to record, how many items it held.
    std::size_t items_left_out = 0;
    std::vector<std::string> keys = {};
    /// The number of the poison message, or 0.
    std::uint32_t poison = 0;
    /// It was committed, and is in no dead-letter topic.
    bool is_poison_dropped = false;
    /// The number of a later message that was committed without its work, or 0.
    std::uint32_t skipped_probe = 0;
    /// How long it has held up the messages behind it, if that was too long.
    std::chrono::milliseconds held_up{0};
    /// The trial ended early, because one message came again and again.
    bool is_cut_short = false;
    /// That was because its worker missed its heartbeats at every attempt.
    bool outlasts_heartbeats = false;
    /// A worker has started in a consumer group that did not exist before.
    bool has_new_group = false;
    /// Messages without an effect that were forwarded to a topic that no worker reads.
    std::set<std::uint32_t> in_unread_topic = {};
    /// Whether the broker itself redelivers what is not acknowledged.
    bool broker_redelivers = false;
    /// Whether the workers only produce.
    bool is_of_producer = false;
    /// The servers that the workers have used, and whose answers they cache.
    std::set<std::string> cached_servers = {};
    /// Messages that this trial left out. No effect is expected of them.
    std::set<std::uint32_t> unpublished = {};
    /// One for each process that took part.
    std::vector<std::shared_ptr<const WorkerLog>> logs = {};
    /// Whether time passed at once when the workers last slept.
    bool has_free_sleep = false;
    /// On the workers' clock without its jumps, and on the machine's.
    std::chrono::microseconds lasted{0};
    std::chrono::microseconds took{0};

    /// See `measures_limit`.
    bool only_measures() const { return lasting && !lasting->is_strict; }
};

/// The server that gets this step, or whose idle connections a fault there is about.
std::string server_of(const Step& step, const Record& record);

/// Whether a schedule repeats this step without end. Its first round counts too.
bool is_of_schedule(const Step& step, const Record& record);

/// All that its verdict takes for true.
const std::set<Assumption>& assumptions_in(const Record& record);

/// A rounded time for people: `0.3 s`, `45 s`, `12 minutes`, `2 hours`.
std::string time_text(std::chrono::milliseconds time);

}  // namespace redeliver::tester
