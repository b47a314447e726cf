#pragma once

#include <array>
#include <chrono>

namespace redeliver::tester {

using Moment = std::chrono::steady_clock::time_point;
using Elapsed = Moment::duration;
using Milliseconds = std::chrono::milliseconds;

/// The machine's clock. Trials measure their waits by the workers' time instead.
inline Moment real_now() { return std::chrono::steady_clock::now(); }

/// Every duration that a trial waits for or skips, with its reason. A server's own limits and the
/// lengths of its faults are with that server.
namespace timing {

using namespace std::chrono_literals;

// The loop.

/// How long a poll waits while workers are at work, and when they have been quiet for `lull`.
inline constexpr Milliseconds busy_poll = 2ms;
inline constexpr Milliseconds quiet_poll = 5ms;
inline constexpr Milliseconds lull = 100ms;
/// Between jumps. On a busy machine, looking at workers more often takes the processor from them.
inline constexpr std::chrono::microseconds shortest_poll = 300us;
/// While another trial waits thoroughly for all, because that one needs the processor.
inline constexpr Milliseconds yielding_poll = 50ms;
/// How often a thread that waits for other jobs shows progress and looks for an interruption.
inline constexpr Milliseconds job_poll = 20ms;
/// A trial that is running when --seconds have passed gets this long to end by itself.
inline constexpr Milliseconds deadline_grace = 2s;
/// The same for a trial that confirms a finding of an application, or finds source lines.
inline constexpr Milliseconds long_grace = 15s;
/// Requests of one process that belong together arrive within this time.
inline constexpr Milliseconds together = 2ms;
/// A worker that has shown no request for this long no longer holds up the turns of others.
inline constexpr Milliseconds longest_turn_wait = 300ms;
/// A worker that never blocks, holds nothing and is silent for this long sleeps between polls.
inline constexpr Milliseconds poll_sleep = 10ms;
/// While redeliver itself does not run, it may be what keeps a worker silent. So one round of the
/// loop counts for at most this much against heartbeats.
inline constexpr Milliseconds longest_tick = 100ms;

// Time that stands still.

/// CPU time up to this much takes no time, because it differs from run to run. More counts in full.
inline constexpr Milliseconds free_cpu_time = 100ms;
/// The same for a process that is starting, unless --start-timeout is shorter.
inline constexpr Milliseconds free_start_time = 10s;
/// What each poll takes of a worker that polls without a pause.
inline constexpr std::chrono::microseconds poll_cost = 200us;
/// Time stands still for this long while a real server works, or the --effects command. Then it
/// keeps pace with the machine's, because either may wait for a lock of a sleeping worker.
inline constexpr Milliseconds server_standstill = 100ms;
/// A jump waits for at most this long for the polls that the last one has made due. The shorter
/// limit is for requests that may be waiting in their server.
inline constexpr Milliseconds longest_round_of_polls = 2s;
inline constexpr Milliseconds round_of_polls = 250ms;
inline constexpr Milliseconds count_standstill = 1s;
/// Outside jumps, time moves by at most this much, so that a broker's heartbeats are in time.
inline constexpr Milliseconds longest_step = 250ms;
/// Replicas start this far apart. Otherwise their timers would race, and they would take the same
/// names and random seeds from the clock.
inline constexpr Milliseconds start_interval = 7ms;
/// The first wait for a thread that runs. Later ones double while nothing arrives.
inline constexpr std::chrono::microseconds first_look = 300us;
inline constexpr Milliseconds latest_look = 20ms;
/// Workers that keep getting replies count as busy for this long without a look at their threads.
inline constexpr Milliseconds longest_guess = 5ms;

// Processes.

/// The default of --start-timeout. A JVM needs much of it on a busy machine.
inline constexpr std::chrono::seconds start_timeout = 60s;
/// A worker that has repeated a request for this long since it connected is polling.
inline constexpr Milliseconds start_polling = 300ms;
/// A library that only subscribes has started when it has been connected and silent for this long.
inline constexpr Milliseconds start_connected = 2s;
inline constexpr Milliseconds start_silence = 1s;
/// How often the ports of a service are read while it is busy with its start.
inline constexpr Milliseconds port_check = 20ms;
/// A producer has started after this silence. It may connect only when it has something to send.
inline constexpr Milliseconds producer_silence = 100ms;
inline constexpr Milliseconds unconnected_producer_silence = 1s;
/// Workers that all block and have shown no place for messages will not show one later.
inline constexpr Milliseconds start_blocked = 2s;
/// From SIGTERM to SIGKILL, as with `docker stop`.
inline constexpr Milliseconds termination_grace = 10s;
/// The same beyond the work, for workers that have ignored SIGTERM before.
inline constexpr Milliseconds short_termination_grace = 1s;
/// A worker in a blocking read notices SIGTERM when the read ends, so reads are ended this often.
inline constexpr Milliseconds termination_wake = 20ms;
/// A connection that stays open for this long after SIGKILL belongs to a process beyond reach.
inline constexpr Milliseconds disconnect = 2s;
/// For a launcher to pass SIGTERM on to such a process.
inline constexpr Milliseconds signal_relay = 500ms;
/// A --publish command may wait for results, and workers' own timeouts run while they are held.
inline constexpr Milliseconds publisher_hold = 1500ms;

// Work that no request shows.

/// The least time that work gets, however quick it was in the baseline.
inline constexpr Milliseconds least_work = 250ms;
/// The least time for work that comes just after its acknowledgement.
inline constexpr Milliseconds late_work = 10ms;
/// A worker that has blocked within this time is only between two reads.
inline constexpr Milliseconds between_reads = 1s;
/// The wait for a missing effect in the first trial, when nothing is known about the work. A
/// library that has not read the message yet may poll slowly.
inline constexpr Milliseconds first_effect = 10s;
inline constexpr Milliseconds first_effect_if_unread = 30s;
/// The least wait for a missing effect in a trial that confirms a finding.
inline constexpr Milliseconds confirming_effect = 1s;
/// In the first trial, a library gets this long to remove a finished message: if no trace of it is
/// left, if it is still in a queue, and otherwise.
inline constexpr Milliseconds clean_up_of_nothing = 250ms;
inline constexpr Milliseconds clean_up_of_queue = 10s;
inline constexpr Milliseconds clean_up_of_records = 1500ms;
/// In real time, a worker that has seen an error gets this long to retry in memory.
inline constexpr Milliseconds retry_in_memory = 10s;
/// Effects are counted again after a quarter of the quiet time, within these bounds.
inline constexpr Milliseconds least_recount = 20ms;
inline constexpr Milliseconds most_recount = 500ms;
/// With consumer groups, an --effects command runs this often while nothing happens.
inline constexpr Milliseconds group_recount = 50ms;
/// An --effects command that takes longer would disturb a trial if it ran after every step.
inline constexpr Milliseconds slow_count = 200ms;
/// The least time that such a command gets.
inline constexpr std::chrono::seconds count_timeout = 30s;
/// The idle stretch that shows which requests come from timers: its margin, and its limit.
inline constexpr Milliseconds idle_watch_margin = 300ms;
inline constexpr Milliseconds longest_idle_watch = 10s;
/// Where sleeping costs no real time, it outlasts the usual heartbeats.
inline constexpr Milliseconds skipped_idle_watch = 35s;
/// A trial that leaves a message behind is slow, so a finding's repeats end early after this long.
inline constexpr Milliseconds long_confirmation = 10s;
/// The same for an application whose repeats have all shown the finding, with their starts.
inline constexpr Milliseconds cheap_confirmation = 1s;
/// A confirmation that takes longer waits until the likeliest faults of all operations are tried.
inline constexpr Milliseconds postponed_confirmation = 3s;

// Faults.

/// A restart of a server, and an outage that outlasts the retries of most clients.
inline constexpr std::chrono::seconds short_outage = 3s;
inline constexpr std::chrono::seconds long_outage = 60s;
/// Jumps in an outage are short, because many clients give up after a number of attempts.
inline constexpr Milliseconds least_outage_jump = 50ms;
/// While a reply is held, no jump passes a timer by more, so that leases are renewed in time.
inline constexpr Milliseconds longest_renewal_delay = 3s;
/// An idle connection breaks at its next request, if that comes within this time.
inline constexpr Milliseconds idle_poll = 65s;
/// A request that runs for this long while a worker is held may wait for that worker's lock. Asking
/// the server is slow, so it is asked only every `lock_check`.
inline constexpr Milliseconds lock_suspicion = 50ms;
inline constexpr Milliseconds lock_check = 250ms;
/// A worker gets SIGCONT when the reply to its request is there, or after this long.
inline constexpr Milliseconds resume_reply = 200ms;
/// A process that holds work or takes none for longer has stalled, unless its own timer ends that.
inline constexpr Milliseconds longest_stall = 15min;
/// Linux's keepalive begins after this long. A shorter time is the program's own timer.
inline constexpr Milliseconds system_keepalive = 2h;
/// RabbitMQ then takes back a message that its consumer has not settled.
inline constexpr Milliseconds consumer_timeout = 30min;
/// A worker gets this long to recover once TCP has given up its silent connection.
inline constexpr Milliseconds after_tcp_timeout = 1min;
/// Outlasts the 5 s after which Kafka's clients commit by default.
inline constexpr Milliseconds auto_commit = 7s;
/// While a request is held, the others get this long in real time before the first jump.
inline constexpr Milliseconds hold_reaction = 20ms;
/// Kills that are further apart never count as the same, because a timer may lie between them.
inline constexpr Milliseconds same_moment = 20ms;

// Skipping time.

/// Added to a threshold, an expiry or a measured time, to be safely past it.
inline constexpr Milliseconds margin = 1s;
/// The idle threshold that is assumed where no claim has shown one.
inline constexpr Milliseconds assumed_threshold = 60s;
/// A hold counts as past its threshold after this much more, because Redis rounds idle times.
inline constexpr Milliseconds threshold_rounding = 2ms;
/// Shorter jumps towards the horizon would make hours take minutes.
inline constexpr Milliseconds least_jump = 250ms;
/// A jump to a timer that is due already still moves the clock.
inline constexpr Milliseconds least_timer = 1ms;
/// A jump that passes a timer by more than this may fire a timeout that real time would not.
inline constexpr Milliseconds overshoot = 500ms;
/// A jump stops this far before a scheduled timer, and the next one this far behind it. Schedulers
/// wake a little early and then spin. The number is odd, so that their next timeout is not round.
inline constexpr Milliseconds near_timer = 23ms;
/// When a finding is confirmed, time moves timer by timer until the workers have done nothing new
/// for this long, or for `Progress::enough_timers`.
inline constexpr Milliseconds repeating = 2min;
/// Stands for "no timer", and bounds thresholds so that multiples of them do not overflow.
inline constexpr Milliseconds far_future = 365 * 24h;
/// Data that expires sooner is being renewed, and data that stays longer is meant to stay.
inline constexpr Milliseconds renewed_expiry = 10min;
inline constexpr Milliseconds lasting_expiry = 31 * 24h;
/// No slice of a wait in the preloaded clock is this long, so its thread has stopped waiting.
inline constexpr Milliseconds overdue_wait = 60ms;
/// A worker that has not slept for this long is taken to spin: if it polls, and during an outage.
inline constexpr Milliseconds polling_spin = 20ms;
inline constexpr Milliseconds outage_spin = 250ms;
/// A worker that spins without polling runs for this long between two jumps.
inline constexpr Milliseconds spin_slice = 2ms;
/// What each round of a `RequeueLoop` takes.
inline constexpr Milliseconds requeue_delay = 250ms;
/// A member that only lacks the processor would miss its heartbeats, so it gets longer to sleep.
inline constexpr Milliseconds member_sleep = 3s;
inline constexpr Milliseconds spinning_member_sleep = 100ms;
/// For one thread to hand a reply to another before timeouts fire, and how often that is checked.
inline constexpr Milliseconds hand_over = 1s;
inline constexpr std::chrono::microseconds hand_over_poll = 50us;

// Workers in real time.

/// The default of --patience with --publish. With default settings, a library's own timer takes a
/// minute to notice a dead worker.
inline constexpr std::chrono::seconds library_patience = 90s;
/// A wait that has come to nothing before still covers a timer that fires every second.
inline constexpr Milliseconds shortened_wait = 1s;
/// The least interval that is assumed for a library's polls.
inline constexpr Milliseconds library_poll = 1s;
/// A probe must outlast a long back-off.
inline constexpr Milliseconds probe = 60s;

// Consumer groups.

/// Jumps are as long as a usual heartbeat at first, when most retries come, and then longer.
inline constexpr Milliseconds early_group_jump = 3s;
inline constexpr Milliseconds late_group_jump = 10s;
inline constexpr Milliseconds early_group_time = 30s;
/// Two request timeouts of a Kafka client, and time to reconnect.
inline constexpr Milliseconds silent_reconnect = 70s;
/// Near the end of a hold, so that a commit by timer shows soon after it is due.
inline constexpr Milliseconds hold_jump = 2s;
/// While a retry's delay is measured, so that 30 s do not show as 40 s, and for at most how long.
inline constexpr Milliseconds measuring_jump = 1s;
inline constexpr Milliseconds longest_measured_retry = 2min;
/// Long enough for a commit by timer, and for a worker that has lost its partition to notice.
inline constexpr Milliseconds commit = 15s;
/// A commit that comes this long after the work is sent by a timer.
inline constexpr Milliseconds commit_by_timer = 700ms;
/// For a rebalance, after the session of a member that has gone unnoticed has ended.
inline constexpr Milliseconds rebalance = 20s;
/// A poison message may keep the messages behind it waiting for this long.
inline constexpr Milliseconds longest_hold_up = 1min;
/// Between two events that happen while the clock stands still.
inline constexpr std::chrono::microseconds event_gap = 1us;

// Real databases. These are on the machine's clock.

/// Time stands still for this long while a server owes a client a word outside any request.
inline constexpr Milliseconds owed_reply = 2s;
/// For the query that asks whether a statement waits for a lock.
inline constexpr std::chrono::seconds lock_query = 10s;
/// A private server gets this long to start or to answer, even on a busy machine.
inline constexpr std::chrono::seconds store_timeout = 120s;
/// For a dump of the largest database that redeliver copies, and for loading it.
inline constexpr std::chrono::seconds store_dump_timeout = 1h;
/// How often a wait for an answer shows progress, and how often a start or a stop is checked.
inline constexpr Milliseconds store_progress = 100ms;
inline constexpr Milliseconds store_poll = 5ms;
/// A private PostgreSQL gets this long to remove its shared memory.
inline constexpr Milliseconds store_shutdown = 2s;
/// The undo waits this long for the locks of a client that has just gone.
inline constexpr Milliseconds undo_lock = 200ms;

// Applications.

/// Skipped after the start. Consumer groups rebalance, and services that wait for others retry.
inline constexpr Milliseconds application_start = 30s;
/// A lease is as round a number as the horizon, and its job is taken over only at the next poll. So
/// the last wait of a trial is longer than the horizon: by five minutes for two hours.
constexpr Milliseconds with_margin(Milliseconds horizon) { return horizon + horizon / 24; }
/// Skipped before the baselines, to see what timers do. It covers jobs that run every hour.
inline constexpr Milliseconds application_idle_watch = 2h + 1min + 1s;
/// With --horizon, the watch lasts for at most two horizons and this much more.
inline constexpr Milliseconds least_idle_watch = 1min + 1s;
/// If the watch takes more real time than this and three starts, the request is tried before it.
inline constexpr Milliseconds slow_idle_watch = 15s;
/// What a step takes more in the slow baseline. It stays below any usual timeout.
inline constexpr Milliseconds slow_step = 11ms;
/// A write within this time after a step probably follows from it.
inline constexpr Milliseconds right_after = 1s;
/// After so much quiet time, a trial that has reached the baseline's state may take long jumps.
/// Most clients have reconnected by then.
inline constexpr Milliseconds before_long_jumps = 2s;
/// A service that has seen an error may retry after so many rounds of its loop.
inline constexpr int rounds_before_retry = 100;
/// A thread that sleeps for longer than this, and does not in the baseline, may wait to retry.
inline constexpr Milliseconds retry_timer = 20s;
/// Real time for the controls that tell a random value from a race.
inline constexpr Milliseconds longest_controls = 3min;
/// Skipped between a break of the connections and the request.
inline constexpr Milliseconds application_recovery = 5min;
/// Programs expect to be this late on a busy machine. APScheduler drops a job that is later.
inline constexpr Milliseconds harmless_jump = 1s;
/// Tried where unlimited jumps disturb an application. Most watchdogs allow 30 s or more.
inline constexpr Milliseconds moderate_jump = 10s;
/// After a long jump, child processes get this much time, in such jumps, before their parent looks
/// at them. An event loop may send its heartbeat only at every tenth tick.
inline constexpr Milliseconds catch_up = 1s;
inline constexpr Milliseconds catch_up_jump = 100ms;
/// The times of day for which jobs are scheduled are multiples of these.
inline constexpr std::array<Milliseconds, 3> round_times = {1h, 5min, 1min};
/// A timer that is set for longer than this starts a scheduled job, and is no poll or heartbeat.
inline constexpr Milliseconds long_timer = 5min;
/// Covers monthly jobs. A timer that is due even later stands for "never".
inline constexpr Milliseconds latest_timer = 35 * 24h;
/// The quiet time before the next request, so that most work of the last one is done. After a
/// fault it is short, so that the next request can overtake work that waits for a retry.
inline constexpr Milliseconds between_requests = 30s;
inline constexpr Milliseconds between_requests_after_fault = 2s;
/// The quiet time before each retry of a request. The last one is the horizon.
inline constexpr std::array<Milliseconds, 4> retry_delays = {1s, 10s, 2min, far_future};
/// A caller that retries waits this long for a reply.
inline constexpr Milliseconds request_timeout = 2min;
/// In an overlap, the other request gets this much more time than the held one took to its step. A
/// job may have to wait for the next poll. The limit stays below the usual leases and timeouts.
inline constexpr Milliseconds overlap_in_request = 2s;
inline constexpr Milliseconds overlap_in_job = 12s;
inline constexpr Milliseconds longest_overlap = 20s;
/// When another worker has come to a step that is held, it gets this long to finish.
inline constexpr Milliseconds after_catching_up = 1500ms;
/// `slow work` lasts for half the horizon and this much more, which outlasts a lease of one hour.
inline constexpr Milliseconds slow_work_margin = 5min;
/// A service that reacts later than this runs on a schedule, and may be meant to run only once.
inline constexpr Milliseconds prompt_reaction = 10s;
/// Stacks are logged until so much time has been skipped. Hours of polls would make that slow.
inline constexpr Milliseconds logged_time = 5min;
/// In a `deployment`, both replicas run for this long before the old one gets SIGTERM.
inline constexpr Milliseconds both_replicas = 1s;
/// Work is delayed if it comes after such a silence. A poll must come later, because any job waits
/// for one.
inline constexpr Milliseconds least_delay = 2s;
inline constexpr Milliseconds least_polled_delay = 90s;
/// Work that waits for this long gets an `idle break` in the middle of its wait.
inline constexpr Milliseconds long_wait = 20s;
/// The fetch of a `backlog` is held until the other services have been quiet for a moment. The
/// limit stays below the usual socket timeouts.
inline constexpr Milliseconds backlog_quiet = 100ms;
inline constexpr Milliseconds longest_backlog = 3s;
/// The longest run of a flow or a --prepare command, on the services' clock.
inline constexpr std::chrono::minutes script_timeout = 5min;
/// Migrations can take minutes.
inline constexpr std::chrono::seconds set_up_timeout = 15min;

// Recurring work.

/// Each is long enough for two runs: of a job that runs every minute, hour, day and month.
inline constexpr std::array<Milliseconds, 4> schedule_watches = {4min, application_idle_watch, 49h,
                                                                 63 * 24h};
/// A scheduler that polls the clock is late by up to one jump. So jumps stay well below the periods
/// that are measured at each time.
constexpr Milliseconds watch_jump(Milliseconds elapsed) {
    if (elapsed < schedule_watches[0]) return 5s;
    if (elapsed < 2 * schedule_watches[1]) return 1min;
    return elapsed < 2 * schedule_watches[2] ? 30min : 12h;
}
/// Work that recurs more often is usually a heartbeat. It is a little less than a minute, because
/// periods are measured.
inline constexpr Milliseconds shortest_schedule = 55s;
/// A run's requests come at most this long before its first effect, as when its job waits for a
/// poll.
inline constexpr Milliseconds around_run = 12s;
/// A scheduled run gets at least this long to recover, which outlasts a long outage.
inline constexpr Milliseconds least_recovery = 5min;

}  // namespace timing
}  // namespace redeliver::tester
