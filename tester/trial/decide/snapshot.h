#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/server.h"
#include "tester/evidence/plan.h"
#include "tester/trial/decide/calibration.h"
#include "tester/trial/decide/worker_state.h"
#include "tester/world/process/activity.h"

/// Everything that `decide` looks at, as a value.
namespace redeliver::tester {

/// When things last happened, and how much time has been skipped.
struct Progress {
    /// After so many `rounds`, workers are taken to retry without end.
    static constexpr std::uint32_t max_rounds = 20;
    /// After so many jumps with nothing new, workers are taken to repeat themselves.
    static constexpr std::uint32_t enough_timers = 500;

    Moment began = {};
    /// When a worker last made progress, and when the last step was.
    Moment moved = {};
    Moment last_step = {};
    std::size_t steps = 0;

    Milliseconds skipped{0};
    std::uint32_t jumps = 0;
    /// The value of `steps` at the last jump.
    std::size_t steps_at_jump = 0;
    /// The value of `moved` at the last jump of all clocks, and when that jump was.
    Moment jumped_after = {};
    Moment last_jump = {};
    /// How often jumps have begun again after progress.
    std::uint32_t rounds = 0;
    std::uint32_t jumps_in_pause = 0;
    /// By how much the last jump has passed the first timer on its way.
    Milliseconds last_excess{0};
    /// The value of `skipped` when the last message or request was sent.
    Milliseconds skipped_at_publish{0};
    /// The values of `jumps` and `skipped` when workers last made progress, or sent a kind of
    /// request that was new in this trial.
    std::uint32_t jumps_at_novelty = 0;
    Milliseconds skipped_at_novelty{0};

    // In real time, where only the servers' clocks jump.

    /// Since a step last changed anything.
    std::uint32_t idle_jumps = 0;
    /// A worker has looked for abandoned messages since the last jump.
    bool has_looked = false;
    /// A worker has seen an unfinished message since then, and has left it.
    bool has_onlooker = false;
    /// Workers have sent anything but plain polls since the last progress.
    bool has_background = false;

    /// Whether time has been skipped since the last progress.
    bool is_skipping() const { return jumped_after == moved; }
    void note_novelty();
    bool is_repeating() const;
    /// The time that counts for waits: what was skipped, or in real time all of it.
    Milliseconds clock_time(Moment now, bool has_clock) const;
};

/// A job that `always fails` this often is taken to be retried without end.
inline constexpr std::uint32_t most_failed_attempts = 100;

/// Whether the workers retry through another server without a pause. Time is then never skipped, so
/// a fault that lasts would never end.
bool finds_no_pause(const Progress& progress, std::size_t steps_at_fault);

/// Faults that last until `decide` ends them.
struct ActiveFaults {
    struct Pause {
        std::size_t worker = 0;
        WorkerState::State state_before = WorkerState::State::working;
        /// How much time had been skipped when it began.
        Milliseconds skipped{0};
        bool is_short = false;
        /// The same at the last step of another replica since then.
        std::optional<Milliseconds> overtaken = {};
    };
    struct Outage {
        std::size_t server = 0;
        std::string server_name = {};
        Milliseconds length{0};
        Moment began = {};
        /// The trial's progress at that moment.
        Milliseconds skipped{0};
        std::size_t steps = 0;
        /// Workers that have ended, and start again afterwards.
        std::vector<std::size_t> absent = {};

        Milliseconds left(const Progress& progress, Moment now) const;
    };
    /// A step that is not executed while time passes.
    struct HeldRequest {
        ConnectionId connection{};
        std::size_t worker = 0;
        ClientId client{};
        std::uint32_t message = 0;
        /// On the scale of `Progress::clock_time`.
        Milliseconds since{0};
        /// Without a length, it is held until its message may have been committed.
        std::optional<Milliseconds> length = {};
        /// Set if it is held so that another worker or request can come to the same step.
        std::optional<Step> awaited = {};
        /// Its worker gets SIGTERM when the hold ends, and a new replica takes over.
        bool is_replaced = false;
    };
    /// The outage or the held request has no length, and lasts until the program reacts. The times
    /// are on the scale of `Progress::skipped`.
    struct OpenEnd {
        Milliseconds began{0};
        Milliseconds last_attempt{0};
        /// When it has had `Progress::enough_timers`, so that the jumps must grow.
        std::optional<Milliseconds> coarse_since = {};
        bool has_reacted = false;
    };

    /// A fault at idle connections waits before its next part.
    struct IdleWait {
        /// On the scale of `Progress::skipped`.
        Milliseconds began{0};
        /// Without a length, it lasts until a standby has had the time to take over.
        std::optional<Milliseconds> length = {};
    };

    /// A fault that fires again when its step comes again.
    struct Recurring {
        Step at = {};
        const WorkerFault* row = nullptr;
        /// How often it has fired, and how often it may.
        std::uint32_t times = 1;
        std::uint32_t most = 1;

        bool is_due(const Step& step) const { return times < most && step.repeats(at); }
    };

    std::optional<Recurring> recurring = {};
    std::optional<Pause> pause = {};
    std::optional<Outage> outage = {};
    std::optional<HeldRequest> held = {};
    std::optional<OpenEnd> open_end = {};
    std::optional<IdleWait> idle_wait = {};
    /// The steps that have come during a fault with an open end.
    std::uint32_t steps_in_fault = 0;
    /// A silent connection is noticed this late if it is left to TCP.
    Milliseconds least_horizon{0};
    bool has_had_outage = false;
    bool has_lost_data = false;
};

/// What came of waiting thoroughly for a message to be recovered from a place.
enum class Recovery : std::uint8_t { unknown, pending, futile, fruitful };

/// How the clock jumps over what is left of an application's horizon, from slowest to fastest.
enum class JumpPolicy : std::uint8_t {
    /// Thousands of short jumps, for a job library that recovers jobs only after many polls.
    short_jumps,
    /// A confirmation gets `short_jumps`, and any other trial `normal_jumps`.
    by_plan,
    /// Each jump adds a fifth of the time so far, half of it, or three times as much.
    normal_jumps,
    fewer_jumps,
    long_jumps,
    end_trial
};

/// A timer that a service has set for longer than `timing::long_timer`.
struct LongTimer {
    std::string service = {};
    /// On the scale of `Progress::skipped`.
    Milliseconds due{0};
};

/// What `decide` remembers from one call to the next.
struct Memory {
    enum class Awaited : std::uint8_t { recovery, effect, readers, probe };
    /// A stretch of growing jumps, in which the trial waits for one thing.
    struct Stretch {
        Awaited awaited = Awaited::recovery;
        std::string situation = {};
        /// What other trials know about the situation, once this one has asked.
        std::optional<Recovery> earlier = {};
        /// How much time had been skipped when it began.
        Milliseconds began{0};
        /// How far the servers' clocks have gone beyond the workers', once that has been decided.
        std::optional<Milliseconds> server_lead = {};
        std::uint32_t nudges = 0;
        /// For `Shortcuts::quiet_before_recovery`: how long it had lasted before its last jump.
        /// Nothing once it has lasted for half of the horizon.
        std::optional<Milliseconds> quiet_for = {};
    };
    /// The same with even jumps, for the timers in the members of consumer groups.
    struct GroupWait {
        std::string what = {};
        /// On the scale of `Progress::clock_time`.
        Milliseconds began{0};
    };

    /// The long timers that were pending at the end of an application's horizon.
    struct LaterTimers {
        std::vector<LongTimer> timers = {};
        /// The value of `Progress::jumps` at that moment.
        std::uint32_t jumps = 0;
    };

    std::optional<Stretch> stretch = {};
    std::optional<LaterTimers> later = {};
    std::optional<GroupWait> group_wait = {};
    /// The results of thorough waits, which the loop passes on to other trials.
    std::vector<std::pair<std::string, Recovery>> recoveries = {};
    Shortcuts shortcuts = {};

    /// The value of `Progress::moved` when the messages had been waited for long enough.
    Moment waited_until = {};
    Moment next_lock_check = {};
    /// When no server was last seen to work for a connection that has closed.
    Moment without_orphans = {};
    /// The service that must take the last probe, until it has or has had every chance.
    std::optional<std::string> probed = {};
    bool has_stopped_listeners = false;
    bool has_given_up_on_members = false;
    /// The probe that a group has left alone for a whole horizon, or 0.
    std::uint32_t ignored_probe = 0;
    /// In real time, a message waits for a deadline on the servers' clocks.
    bool needs_running_clock = false;

    // Evidence for the record.
    std::vector<std::size_t> deaf = {};
    std::uint32_t skipped_probe = 0;
    /// The messages that workers were still taking and putting back at the end of the horizon.
    Messages circling = {};
    Milliseconds waited{0};
    Milliseconds waited_on_servers{0};
    std::map<std::uint32_t, std::string> last_seen_in = {};

    /// All waits begin again. `result` counts if this trial was the first to wait thoroughly.
    void restart_waits(Recovery result = Recovery::unknown);
    void end_stretch(Recovery result = Recovery::unknown);
};

struct WorkerView : WorkerState {
    /// The port by which its broker knows it.
    std::uint16_t port = 0;
    /// The first timeout of its `waiting` reads.
    std::optional<Milliseconds> read_timeout = {};
    /// It is a Go program, whose timers cannot be seen.
    bool has_hidden_timers = false;
    /// Only after `Fact::threads`.
    std::optional<Activity> activity = {};

    bool blocks_for_ever() const { return !waiting.empty() && !read_timeout; }
};

struct MessageState {
    enum class Role : std::uint8_t {
        expected,
        poison,
        left_out,
        /// It shows whether a worker that does not ask for messages is deaf.
        probe,
        /// It shows whether a partition is held up after a fault.
        group_probe,
        /// It wakes workers that block for ever.
        nudge
    };

    std::string key = {};
    Role role = Role::expected;
    bool has_effect = false;
    /// It has been published, and a place that is checked lacks its effect.
    bool is_missing = false;
    /// No request has been about it.
    bool is_ignored = false;
    /// The live workers that have had it.
    std::vector<std::size_t> holders = {};
    std::vector<Location> locations = {};
    /// The patterns of the places that it has been in, and has left again.
    std::set<std::string> left_places = {};
};

/// What the servers that carry messages still owe.
struct Backlog {
    /// By their numbers from 1.
    std::map<std::uint32_t, MessageState> messages = {};
    /// By the position of the server.
    std::map<std::size_t, model::ConsumerGroups> groups = {};
    /// The groups that had subscribed when the trial began.
    std::set<std::string> first_groups = {};
    /// Records whose commit a worker has sent since it last fetched them.
    std::set<std::string> offered = {};
    /// The patterns of the places that carry messages to the workers.
    std::set<std::string> queues = {};
    /// The time until the last lock, lease or delay has expired.
    Milliseconds latest_expiry{0};
};

struct Snapshot {
    /// What does not change while the trial runs.
    struct Plan {
        std::chrono::seconds patience{0};
        /// It publishes nothing, and only waits until the workers have started, or for `idle_for`.
        bool is_start_up = false;
        Milliseconds idle_for{0};
        bool has_fault = false;
        bool is_baseline = false;
        bool is_fresh = false;
        /// It must show that a finding is real, so no jump may be its cause.
        bool confirms = false;
        bool is_ordered = false;
        bool has_poison = false;
        /// The style of the server into which messages are published.
        model::DeliveryStyle entry = {};
        /// The longest delay that the user allows.
        std::optional<Milliseconds> within = {};
        bool is_application = false;
        bool awaits_later_timers = false;
        bool only_tries_request = false;
        bool only_waits = false;
        /// Every attempt at the job fails, and it may end without a record of that.
        bool keeps_failing = false;
        bool may_drop_job = false;
        /// See `Record::only_measures`.
        bool only_measures = false;
        /// See `Staging`.
        Milliseconds settles_for{0};
        Milliseconds watch_for{0};
        std::optional<Milliseconds> watch_jump = {};
        /// The fault and its step. Trials with the same one share a check of the member that it
        /// hits, unless this is empty.
        std::string shared_check = {};
        bool has_chosen_real_time = false;
    };
    /// The first request of a worker that a real server has not answered yet.
    struct Running {
        ConnectionId connection{};
        std::string server = {};
        std::string request = {};
        Moment asked_at = {};
        /// Only after `Fact::lock`. The server may not know.
        bool has_checked_lock = false;
        std::optional<bool> waits_for_lock = {};
    };
    struct Sleep {
        /// Every worker has done all that was due, and waits again.
        bool are_all_asleep = false;
        /// The time until the next timer of a worker or a server.
        Milliseconds next_timer{0};
        /// The same for the servers alone.
        std::optional<Milliseconds> next_deadline = {};
        /// The same for the timers that no jump may pass: watchdogs, and an application's jobs.
        std::optional<Milliseconds> next_scheduled = {};

        // Only in an application.

        /// Since the epoch.
        std::optional<Milliseconds> time_of_day = {};
        /// A parent process waits until its children have caught up with a jump.
        bool is_catching_up = false;
        std::vector<LongTimer> long_timers = {};
    };
    struct Count {
        /// When `Fact::effects` began, if it is part of this snapshot.
        std::optional<Moment> at = {};
        Moment next = {};
        /// A command has counted, and nothing has happened since.
        bool is_reusable = false;
        /// When the first message other than the poison took effect, on the scale of `clock_time`.
        std::optional<Milliseconds> first_effect = {};
    };

    Moment now = {};
    Plan plan = {};
    Progress progress = {};
    ActiveFaults faults = {};
    Memory memory = {};
    std::vector<WorkerView> workers = {};
    /// Whether the workers' clocks can jump.
    bool has_clock = true;
    /// The shortest jumps and the longest horizon of all servers, or the user's horizon.
    model::TimeLimits limits = {};
    std::optional<std::chrono::seconds> chosen_horizon = {};

    /// A process is starting, leaving or publishing, or a fault has yet to end by itself.
    std::optional<std::string> busy_with = {};
    std::optional<Running> running = {};
    bool has_orphaned_requests = false;
    bool has_unseen_servers = false;
    bool has_exits = false;
    bool has_fault_fired = false;
    /// At start-up, while the workers have not shown where messages must go.
    std::optional<std::string> why_cannot_publish = {};
    bool measures_retry_delay = false;

    /// Messages that wait for the end of an outage, for the first message to be finished, and for
    /// all work to be done.
    bool has_postponed = false;
    bool has_second_round = false;
    bool has_late_duplicate = false;
    /// The quiet time after which the next --request command is due.
    std::optional<Milliseconds> next_request = {};
    /// The same for the restart of all services.
    std::optional<Milliseconds> next_restart = {};

    // These cost time, so they are filled in only when `decide` asks for them.
    Count count = {};
    std::optional<Backlog> backlog = {};
    std::optional<Sleep> sleep = {};
    bool has_checked_clock = false;
    /// Nothing until `Fact::jump_policy`, if the trial may shorten its horizon.
    std::optional<JumpPolicy> jump_policy = JumpPolicy::by_plan;
};

}  // namespace redeliver::tester
