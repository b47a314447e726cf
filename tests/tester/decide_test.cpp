// What a trial does next. Each row is worked out from the rule that its name states.

#include "tester/trial/decide/decide.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

#include <fmt/format.h>

#include "tests/tester/snapshots.h"

namespace redeliver::tester {
namespace decide_test {

using namespace std::chrono_literals;
using Awaited = Memory::Awaited;
using Role = MessageState::Role;
using State = model::Item::State;

template <class Enum, std::size_t Size>
std::string word(Enum value, const std::array<const char*, Size>& words) {
    return words.at(static_cast<std::size_t>(value));
}

std::string words_of(Wait /*wait*/) { return "wait"; }
std::string words_of(const Look& look) {
    return "look at " + word(look.fact, std::array{"backlog", "effects", "threads", "sleep", "lock",
                                                   "clock", "jump_policy"});
}
std::string words_of(const Jump& jump) {
    return fmt::format("{} {} ms{}{}",
                       word(jump.kind, std::array{"jump", "expire", "pass threshold", "end read"}),
                       jump.length.count(), jump.overshoots ? ", overshooting" : "",
                       jump.needs_nudge ? ", and nudge" : "");
}
std::string words_of(const Probe& probe) {
    return word(probe.role, std::array{"", "", "", "probe", "group probe", "nudge"}) +
           (probe.stopped.empty() ? "" : fmt::format(", stopping {}", probe.stopped.size()));
}
std::string words_of(Proceed next) {
    return word(next, std::array{"publish postponed", "publish second round", "publish duplicate",
                                 "send request", "restart all", "resume", "release request",
                                 "end outage", "continue idle break", "ask about recovery"});
}
std::string words_of(const End& end) {
    return word(end.kind, std::array{"end", "started", "undecided", "spoilt"}) +
           (end.left.empty() ? "" : fmt::format(", leaving {}", end.left.size()));
}

std::string words_of(const Decision& decision) {
    std::string text = std::visit([](const auto& each) { return words_of(each); }, decision.action);
    if (const std::size_t deaf = decision.memory.deaf.size(); deaf > 0)
        text += fmt::format(", with {} deaf", deaf);
    return decision.reason.empty() ? text : text + ": " + decision.reason;
}

struct Row {
    const char* name;
    void (*change)(Scene& scene);
    const char* decision;
};

/// A fault has hit the first of two members, and the other one has taken the probe.
Scene& with_hidden_member(Scene& scene) {
    scene.add_worker();
    scene.log().worker().is_disturbed = true;
    scene.message(2) = {
        .key = "o-2", .role = Role::group_probe, .has_effect = true, .holders = {1}};
    return scene;
}

const std::vector<Row> rows = {
    // The end, and the facts that it needs.
    {"ends when all is done", [](Scene&) {}, "end"},
    {"waits for a process that starts", [](Scene& s) { s.trial.busy_with = "worker-2 to start"; },
     "wait: worker-2 to start"},
    {"lets requests that belong together arrive", [](Scene& s) { s.quiet(1ms); }, "wait"},
    {"asks for the backlog", [](Scene& s) { s.trial.backlog.reset(); }, "look at backlog"},
    {"counts the effects before it ends", [](Scene& s) { s.trial.count.at.reset(); },
     "look at effects"},
    {"does not count again too soon", [](Scene& s) { s.trial.count = {.next = s.trial.now + 1ms}; },
     "wait"},
    {"asks whether workers sleep before a jump", [](Scene& s) { s.pending().trial.sleep.reset(); },
     "look at sleep"},
    {"asks for the threads of a worker with a message",
     [](Scene& s) { s.pending().in_hand().worker().activity.reset(); }, "look at threads"},
    {"publishes a late duplicate when all is done",
     [](Scene& s) { s.trial.has_late_duplicate = true; }, "publish duplicate"},
    {"publishes the second round after the first",
     [](Scene& s) { s.pushing().trial.has_second_round = true; }, "publish second round"},

    // The start-up.
    {"ends it when all workers block", [](Scene& s) { s.start_up(); }, "started"},
    {"waits for a worker that has just had a reply",
     [](Scene& s) { s.start_up().worker().heard = s.trial.now; }, "wait"},
    {"watches idle workers for as long as planned",
     [](Scene& s) { s.start_up().trial.plan.idle_for = 21s; }, "wait"},
    {"ends it when a worker has exited",
     [](Scene& s) {
         s.start_up().trial.has_exits = true;
         s.trial.why_cannot_publish = "no";
     },
     "started"},
    {"gives up soon on workers that block elsewhere",
     [](Scene& s) { s.start_up().trial.why_cannot_publish = "no stream"; }, "undecided: no stream"},
    {"gives a worker that does not block its patience",
     [](Scene& s) { s.start_up().silent().trial.why_cannot_publish = "no"; },
     "wait: the workers to read messages"},
    {"needs no stream with a library",
     [](Scene& s) { s.library().start_up().trial.why_cannot_publish = "no"; }, "started"},

    // An application that has finished.
    {"asks whether it has", [](Scene& s) { s.resting_application().trial.jump_policy.reset(); },
     "look at jump_policy"},
    {"passes the horizon in long jumps",
     [](Scene& s) { s.resting_application().trial.jump_policy = JumpPolicy::long_jumps; },
     "jump 3000000 ms, overshooting: the services to finish"},
    {"takes fewer jumps in a state that is new",
     [](Scene& s) { s.resting_application().trial.jump_policy = JumpPolicy::fewer_jumps; },
     "jump 500000 ms, overshooting: the services to finish"},
    {"otherwise gives a hundred rounds to a service that has seen an error",
     [](Scene& s) { s.resting_application().worker().is_disturbed = true; },
     "jump 75000 ms, overshooting: the services to finish"},
    {"ends a probe",
     [](Scene& s) { s.resting_application().trial.jump_policy = JumpPolicy::end_trial; }, "end"},
    {"ends the first try of the request with its command",
     [](Scene& s) { s.application().trial.plan.only_tries_request = true; }, "end"},

    // Further requests.
    {"waits before the next request",
     [](Scene& s) { s.resting_application().trial.next_request = 30s; },
     "jump 250 ms: the next request"},
    {"sends the next request, also during a pause",
     [](Scene& s) {
         s.resting_application().trial.next_request = 30s;
         s.trial.memory.stretch->situation = "the next request";
         s.trial.faults.pause = ActiveFaults::Pause{};
     },
     "send request"},
    {"ends slow work after half the horizon and five minutes",
     [](Scene& s) {
         s.application().skipped(65min).trial.faults.held = {.length = timing::far_future,
                                                             .awaited = Step()};
     },
     "release request"},

    // Faults whose end depends on the program.
    {"ends a lasting outage when the program has reacted",
     [](Scene& s) {
         s.application().outage(timing::far_future).trial.faults.open_end = {.has_reacted = true};
     },
     "end outage"},
    {"ends it at the horizon",
     [](Scene& s) {
         s.application().outage(timing::far_future).skipped(2h).trial.faults.open_end =
             ActiveFaults::OpenEnd{};
     },
     "end outage"},
    {"resumes a short pause that nobody has used",
     [](Scene& s) { s.application().skipped(12s).trial.faults.pause = {.is_short = true}; },
     "resume"},
    {"gives a standby a quarter of the horizon to take over",
     [](Scene& s) {
         s.application().skipped(30min).trial.faults.idle_wait = ActiveFaults::IdleWait{};
     },
     "continue idle break"},

    // Jumps that disturb nothing.
    {"passes the polls of an application", [](Scene& s) { s.resting_application(); },
     "jump 200000 ms, overshooting: the services to finish"},
    {"lets the polls go before a scheduled timer",
     [](Scene& s) { s.resting_application().trial.sleep->next_scheduled = 60s; },
     "jump 59977 ms, overshooting: the services to finish"},
    {"then goes just behind that timer",
     [](Scene& s) {
         auto& sleep = *s.resting_application().trial.sleep;
         sleep.next_scheduled = sleep.next_timer = 23ms;
     },
     "jump 46 ms: the services to finish"},
    {"goes there at once if no poll is due earlier",
     [](Scene& s) {
         auto& sleep = *s.resting_application().trial.sleep;
         sleep.next_scheduled = sleep.next_timer = 60s;
     },
     "jump 60023 ms: the services to finish"},
    {"ends a jump at the start of a minute",
     [](Scene& s) { s.resting_application().trial.sleep->time_of_day = 1h + 10s; },
     "jump 170023 ms, overshooting: the services to finish"},
    {"prefers the start of an hour",
     [](Scene& s) { s.resting_application().trial.sleep->time_of_day = 1h - 10s; },
     "jump 10023 ms, overshooting: the services to finish"},
    {"takes short jumps while children catch up",
     [](Scene& s) { s.resting_application().trial.sleep->is_catching_up = true; },
     "jump 100 ms: the services to finish"},
    {"keeps to the limit that the idle watch has set",
     [](Scene& s) {
         s.resting_application().trial.memory.shortcuts.jump_check.needs_new_watch(
             {{"exit", {"", true}}}, true);
     },
     "jump 10000 ms, overshooting: the services to finish"},

    // Real servers.
    {"waits for a reply",
     [](Scene& s) { s.trial.running = {.server = "PostgreSQL", .request = "COMMIT"}; },
     "wait: PostgreSQL to answer COMMIT"},
    {"gives up on a reply after the patience",
     [](Scene& s) {
         s.trial.running = {.server = "PostgreSQL", .request = "COMMIT"};
         s.quiet(11s);
     },
     "undecided: PostgreSQL did not answer COMMIT within 10 s: if it needs longer, raise "
     "--patience"},
    {"waits longer for a server that was slow before",
     [](Scene& s) {
         s.trial.running = {.server = "PostgreSQL", .request = "COMMIT"};
         s.quiet(11s).known.slowest_request = 4s;
     },
     "wait: PostgreSQL to answer COMMIT"},
    {"asks whether a paused worker holds the lock",
     [](Scene& s) {
         s.trial.running = {.server = "PostgreSQL", .request = "COMMIT"};
         s.paused();
     },
     "look at lock"},
    {"resumes the worker that holds the lock",
     [](Scene& s) {
         s.trial.running = {.server = "PostgreSQL", .request = "COMMIT"};
         s.paused().trial.running->has_checked_lock = true;
         s.trial.running->waits_for_lock = true;
     },
     "resume"},
    {"keeps the pause if the query only is slow",
     [](Scene& s) {
         s.trial.running = {.server = "PostgreSQL", .request = "COMMIT"};
         s.paused().trial.running->has_checked_lock = true;
         s.trial.running->waits_for_lock = false;
     },
     "wait"},
    {"waits for a killed worker's query", [](Scene& s) { s.trial.has_orphaned_requests = true; },
     "wait: a query of a killed worker to end"},
    {"gives up on that query", [](Scene& s) { s.quiet(11s).trial.has_orphaned_requests = true; },
     "undecided: a query of a killed worker is still running"},

    // Outages and pauses.
    {"jumps to the next timer in an outage", [](Scene& s) { s.outage(60s); },
     "jump 100 ms: the outage of Redis to end"},
    {"jumps further late in an outage", [](Scene& s) { s.outage(60s).skipped(30s); },
     "jump 1000 ms, overshooting: the outage of Redis to end"},
    {"lets a worker make each of its first attempts through another server",
     [](Scene& s) { s.outage(60s).skipped(30s).trial.progress.steps = 11; },
     "jump 1000 ms, overshooting: the outage of Redis to end"},
    {"hurries after many attempts through another server",
     [](Scene& s) {
         Progress& progress = s.outage(60s).skipped(30s).trial.progress;
         progress.steps = progress.steps_at_jump = 201;
     },
     "jump 15000 ms, overshooting: the outage of Redis to end"},
    {"hurries if a worker reconnects without a pause",
     [](Scene& s) { s.outage(60s).skipped(30s).worker().is_spinning = true; },
     "jump 6000 ms, overshooting: the outage of Redis to end"},
    {"does not jump past the end of an outage", [](Scene& s) { s.outage(3s).skipped(2990ms); },
     "jump 10 ms: the outage of Redis to end"},
    {"waits out an outage in real time", [](Scene& s) { s.outage(3s).real_time(); },
     "wait: the outage of Redis to end"},
    {"ends an outage after its time", [](Scene& s) { s.outage(3s).skipped(3s); }, "end outage"},
    {"ends an outage in which workers never rest",
     [](Scene& s) { s.outage(60s).trial.progress.steps = 41; }, "end outage"},
    {"publishes after an empty restart", [](Scene& s) { s.trial.has_postponed = true; },
     "publish postponed"},
    {"first lets a worker make its group again",
     [](Scene& s) { s.silent().trial.has_postponed = true; },
     "jump 250 ms: worker-1 to ask for messages again"},
    {"lets a lone pause outlast the threshold",
     [](Scene& s) { s.paused().pending().known.longest_threshold = 30s; },
     "jump 31000 ms, overshooting"},
    {"confirms a pause timer by timer",
     [](Scene& s) {
         s.paused().pending().skipped(10s).trial.plan.confirms = true;
         s.trial.progress.jumps_in_pause = 1;
     },
     "jump 100 ms"},
    {"confirms an outage timer by timer",
     [](Scene& s) { s.outage(60s).skipped(30s).trial.plan.confirms = true; },
     "jump 100 ms: the outage of Redis to end"},
    {"confirms with short jumps where timers are hidden",
     [](Scene& s) {
         s.outage(60s).skipped(30s).trial.plan.confirms = true;
         s.worker().has_hidden_timers = true;
     },
     "jump 250 ms: the outage of Redis to end"},
    {"jumps further once the workers repeat themselves",
     [](Scene& s) {
         s.outage(60s).skipped(30s).trial.plan.confirms = true;
         s.trial.progress.jumps = Progress::enough_timers;
     },
     "jump 1000 ms, overshooting: the outage of Redis to end"},
    {"resumes after that", [](Scene& s) { s.paused().pending().trial.progress.jumps_in_pause = 1; },
     "resume"},
    {"lets another worker take over in a pause",
     [](Scene& s) {
         s.add_worker();
         s.paused().pending();
     },
     "jump 250 ms: a worker to recover o-1 from 'orders'"},
    {"resumes a library's worker at once if nothing is left",
     [](Scene& s) { s.library().paused(); }, "resume"},

    // Work that no request shows.
    {"waits for work just after the last step", [](Scene& s) { s.pending().quiet(5ms); },
     "wait: late work"},
    {"gives a worker three times its longest hold",
     [](Scene& s) { s.pending().in_hand().known.hold = 2s; }, "wait: worker-1 to finish its work"},
    {"gives the first work the whole patience",
     [](Scene& s) { s.first_trial().pending().in_hand(); }, "wait: worker-1 to finish its work"},
    {"waits for a worker that uses the processor",
     [](Scene& s) { s.pending().in_hand().worker().activity->runs = true; },
     "wait: worker-1 to finish its work"},
    {"waits for that only once in vain",
     [](Scene& s) {
         s.pending().in_hand().worker().activity->runs = true;
         s.trial.memory.shortcuts.futile_waits = {"busy"};
     },
     "jump 250 ms: a worker to recover o-1 from 'orders'"},
    {"skips the sleep of a single thread",
     [](Scene& s) { s.pending().in_hand().quiet(20ms).worker().activity->sleeps = true; },
     "jump 250 ms: a worker to recover o-1 from 'orders'"},
    {"waits for work after the acknowledgement",
     [](Scene& s) { s.quiet(100ms).worker().activity = {.runs = true, .threads = 2}; },
     "wait: worker-1 to finish its work"},
    {"waits for a missing effect in the first trial", [](Scene& s) { s.first_trial().missing(); },
     "wait: the effect of o-1"},
    {"counts that wait up to the start of a slow count",
     [](Scene& s) { s.first_trial().missing().quiet(11s).trial.count.at = s.trial.now - 2s; },
     "wait: the effect of o-1"},
    {"skips time for an effect that nobody works on", [](Scene& s) { s.missing().quiet(5ms); },
     "jump 250 ms: the effect of o-1"},
    {"gives a live worker a second when it confirms",
     [](Scene& s) {
         s.missing().quiet(900ms).message().holders = {0};
         s.trial.plan.is_fresh = true;
     },
     "wait: the effect of o-1"},
    {"follows a message into a list of retries",
     [](Scene& s) { s.missing().put("retries", State::untracked); },
     "jump 250 ms: a worker to recover o-1 from 'retries'"},
    {"expects no recovery from a dead-letter list",
     [](Scene& s) { s.missing().put("dead", State::untracked); }, "jump 250 ms: the effect of o-1"},
    {"lets a library empty its queue in the first trial",
     [](Scene& s) {
         s.library().first_trial().put("active", State::untracked);
         s.trial.backlog->queues = {"active"};
     },
     "wait: the workers to finish"},
    {"takes a library's message for done where the baseline's rest",
     [](Scene& s) {
         s.library().put("completed", State::untracked);
         s.known.resting = {"completed"};
     },
     "end"},

    // Recovery.
    {"does not jump while a worker is awake",
     [](Scene& s) { s.pending().trial.sleep->are_all_asleep = false; },
     "wait: a worker to recover o-1 from 'orders'"},
    {"takes several jumps to a far timer",
     [](Scene& s) { s.pending().trial.sleep->next_timer = 1h; },
     "jump 1000 ms: a worker to recover o-1 from 'orders'"},
    {"jumps a tenth of the time so far",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 100s); },
     "jump 10000 ms, overshooting: a worker to recover o-1 from 'orders'"},
    {"lets a short timer fire alone after many jumps",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 100s).trial.progress.jumps = 29; },
     "jump 100 ms: a worker to recover o-1 from 'orders'"},
    {"goes on with long jumps after three such timers",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 100s).trial.progress.jumps = 32; },
     "jump 10000 ms, overshooting: a worker to recover o-1 from 'orders'"},
    {"keeps jumps short that a worker did not survive",
     [](Scene& s) {
         s.pending().waited(Awaited::recovery, 100s).trial.memory.shortcuts.longest_jump = 500ms;
     },
     "jump 500 ms: a worker to recover o-1 from 'orders'"},
    {"lets no jump cost a heartbeat",
     [](Scene& s) { s.pushing().pending().waited(Awaited::recovery, 400s); },
     "jump 30000 ms, overshooting: a worker to recover o-1 from 'orders'"},
    {"stops at half the horizon", [](Scene& s) { s.pending().waited(Awaited::recovery, 59min); },
     "jump 60000 ms, overshooting: a worker to recover o-1 from 'orders'"},
    {"asks other trials about workers that poll",
     [](Scene& s) {
         s.pending().waited(Awaited::recovery, 1h).worker().has_read_since_jump = true;
     },
     "ask about recovery: a worker to recover o-1 from 'orders'"},
    {"asks again while another trial finds out",
     [](Scene& s) {
         s.pending().waited(Awaited::recovery, 1h).trial.memory.stretch->earlier =
             Recovery::pending;
     },
     "ask about recovery: a worker to recover o-1 from 'orders'"},
    {"takes thousands of jumps if it is the first",
     [](Scene& s) {
         s.pending().waited(Awaited::recovery, 1h).trial.memory.stretch->earlier =
             Recovery::unknown;
     },
     "jump 1000 ms, overshooting: a worker to recover o-1 from 'orders'"},
    {"takes few if those were in vain",
     [](Scene& s) {
         s.pending().waited(Awaited::recovery, 1h).trial.memory.stretch->earlier = Recovery::futile;
     },
     "jump 360000 ms, overshooting: a worker to recover o-1 from 'orders'"},
    {"hurries if a message fails at every delivery",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 100s).trial.progress.rounds = 21; },
     "jump 20000 ms, overshooting: a worker to recover o-1 from 'orders'"},
    {"lets a lock expire that outlasts the horizon",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 2h).trial.backlog->latest_expiry = 24h; },
     "expire 86400000 ms: a worker to recover o-1 from 'orders'"},
    {"does the same for a long idle threshold",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 2h).known.longest_threshold = 3h; },
     "expire 3601000 ms: a worker to recover o-1 from 'orders'"},
    {"leaves a message after the horizon",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 2h); }, "end, leaving 1"},
    {"takes the horizon from the user",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 1min).trial.chosen_horizon = 1min; },
     "end, leaving 1"},
    {"lets a worker that holds a message reach the broker's consumer timeout",
     [](Scene& s) { s.pushing().pending().in_hand().waited(Awaited::recovery, 15min); },
     "jump 30000 ms, overshooting: a worker to recover o-1 from 'orders'"},
    {"leaves a message that is never acknowledged, also if its read is gone",
     [](Scene& s) {
         s.pushing()
             .pending()
             .in_hand()
             .waited(Awaited::recovery, 30min)
             .worker()
             .read_timeout.reset();
     },
     "end, leaving 1"},
    {"nudges a worker that blocks for ever",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 61s).worker().read_timeout.reset(); },
     "nudge"},
    {"needs no nudge where the broker redelivers",
     [](Scene& s) {
         s.pushing().pending().waited(Awaited::recovery, 61s).worker().read_timeout.reset();
     },
     "jump 6100 ms, overshooting: a worker to recover o-1 from 'orders'"},
    {"waits for nobody if all workers have ended",
     [](Scene& s) { s.pending().worker().state = WorkerState::State::ended; }, "end, leaving 1"},

    // Real time.
    {"passes the threshold on the broker alone",
     [](Scene& s) { s.real_time().pending().known.longest_threshold = 30s; },
     "pass threshold 31000 ms"},
    {"then passes ten times as much",
     [](Scene& s) {
         s.real_time().pending().trial.progress.idle_jumps = 1;
         s.trial.progress.has_looked = true;
     },
     "pass threshold 601000 ms"},
    {"and at last the horizon",
     [](Scene& s) {
         s.real_time().pending().trial.progress.idle_jumps = 2;
         s.trial.progress.has_looked = true;
     },
     "pass threshold 7200000 ms"},
    {"wakes with a message what blocks for ever",
     [](Scene& s) { s.real_time().pending().worker().read_timeout.reset(); },
     "pass threshold 61000 ms, and nudge"},
    {"first ends the read of a worker that batches",
     [](Scene& s) { s.real_time().pending().worker().in_hand[1] = {}; }, "end read 2000 ms"},
    {"waits for a claim by a timer",
     [](Scene& s) {
         s.real_time().pending().trial.progress.idle_jumps = 1;
         s.known.has_claims = true;
     },
     "wait: a worker to claim a pending message"},
    {"waits for a library's own timer",
     [](Scene& s) { s.library().real_time().pending().trial.progress.idle_jumps = 3; },
     "wait: a worker to recover o-1 from 'orders'"},
    {"waits for that only once in vain, too",
     [](Scene& s) {
         s.library().real_time().pending().trial.progress.idle_jumps = 3;
         s.trial.memory.shortcuts.futile_waits = {"recovery orders"};
     },
     "end, leaving 1"},
    {"but in full when it confirms",
     [](Scene& s) {
         s.library().real_time().pending().trial.progress.idle_jumps = 3;
         s.trial.memory.shortcuts.futile_waits = {"recovery orders"};
         s.trial.plan.is_fresh = true;
     },
     "wait: a worker to recover o-1 from 'orders'"},
    {"doubts a retry that is scheduled for later",
     [](Scene& s) {
         s.real_time().missing().quiet(11s).put("later", State::untracked).kind =
             model::Place::Kind::sorted_set;
     },
     "undecided: a message still waited in 'later' after 10 s: if it is retried later, raise "
     "--patience"},

    // Deaf workers.
    {"waits in real time for a reader that is elsewhere",
     [](Scene& s) { s.silent().worker().is_disturbed = false; },
     "wait: worker-1 to ask for messages again"},
    {"skips the back-off after an error", [](Scene& s) { s.silent(); },
     "jump 250 ms: worker-1 to ask for messages again"},
    {"leaves a worker alone that keeps retrying",
     [](Scene& s) { s.silent().worker().is_retrying = true; }, "end"},
    {"probes a silent worker without the others",
     [](Scene& s) {
         s.add_worker();
         s.silent().waited(Awaited::readers, 2h);
     },
     "probe, stopping 1"},
    {"stops no worker of another service",
     [](Scene& s) {
         s.add_worker().service = "mail";
         s.silent().waited(Awaited::readers, 2h);
     },
     "probe"},
    {"probes all if a message is ignored",
     [](Scene& s) { s.pending().waited(Awaited::recovery, 2h).message().is_ignored = true; },
     "probe"},
    {"first blames a long jump",
     [](Scene& s) { s.silent().waited(Awaited::readers, 2h).worker().overshoot = 1min; },
     "spoilt: a step of the clock was too long for worker-1"},
    {"waits for the probe",
     [](Scene& s) {
         s.silent().message(2) = {.key = "o-2", .role = Role::probe};
         s.trial.memory.probed = "";
     },
     "jump 250 ms: a worker to take o-2"},
    {"ends if a standby takes it",
     [](Scene& s) {
         s.silent().message(2) = {.key = "o-2", .role = Role::probe};
         s.trial.memory.probed = "";
         s.message(2).holders = {0};
         s.worker().has_taken_probe = true;
     },
     "end"},
    {"finds a worker deaf that never does",
     [](Scene& s) {
         s.silent().message(2) = {.key = "o-2", .role = Role::probe};
         s.trial.memory.probed = "";
         s.waited(Awaited::probe, 2h);
     },
     "end, with 1 deaf"},
    {"gives a probe a minute in real time",
     [](Scene& s) {
         s.silent().message(2) = {.key = "o-2", .role = Role::probe};
         s.trial.memory.probed = "";
         s.real_time().quiet(59s);
     },
     "wait: a worker to take o-2"},

    // Consumer groups.
    {"checks the clock before the first jump",
     [](Scene& s) { s.log().start_up().trial.has_checked_clock = false; }, "look at clock"},
    {"passes time until a new group is balanced",
     [](Scene& s) { s.log().start_up().groups().is_balanced = false; },
     "jump 3000 ms, overshooting: the consumer group to rebalance"},
    {"names the partition that is never fetched",
     [](Scene& s) {
         s.log()
             .start_up()
             .group_waited("the consumer group to rebalance", 15min)
             .groups()
             .is_balanced = false;
         s.groups().unfetched = {9000, "orders", 2};
     },
     "undecided: the consumer group is stable, but redeliver waited in vain for worker-1, which "
     "owns partition 2 of 'orders' and never fetches it"},
    {"ends a baseline that is committed", [](Scene& s) { s.log().baseline(); }, "end"},
    {"waits for a commit by timer",
     [](Scene& s) { s.log().baseline().put("orders", State::delivered); },
     "jump 3000 ms, overshooting: a commit of o-1"},
    {"jumps further after half a minute",
     [](Scene& s) { s.log().pending().group_waited("a commit of o-1", 30s); },
     "jump 10000 ms, overshooting: a commit of o-1"},
    {"keeps jumps short for Go",
     [](Scene& s) {
         s.log().pending().group_waited("a commit of o-1", 30s).worker().has_hidden_timers = true;
     },
     "jump 5000 ms, overshooting: a commit of o-1"},
    {"measures a retry in short jumps",
     [](Scene& s) { s.log().pending().trial.measures_retry_delay = true; },
     "jump 1000 ms, overshooting: a commit of o-1"},
    {"expects no second try of a failed commit",
     [](Scene& s) {
         s.log().baseline().put("orders", State::delivered);
         s.trial.backlog->offered = {"record-1"};
     },
     "end"},
    {"expects no commit from workers that never send one",
     [](Scene& s) {
         s.log().baseline().put("orders", State::delivered);
         s.trial.memory.shortcuts.futile_waits = {"commit"};
     },
     "end"},
    {"waits for the effect of a committed message",
     [](Scene& s) { s.log().missing().message().holders = {0}; },
     "jump 3000 ms, overshooting: the effect of o-1"},
    {"does not skip while a member may be working",
     [](Scene& s) { s.log().pending().in_hand().quiet(200ms); },
     "wait: a worker to finish its work"},
    {"waits for late duplicates after a fault", [](Scene& s) { s.log(); },
     "jump 3000 ms, overshooting: late work"},
    {"then probes the partition", [](Scene& s) { s.log().group_waited("late work", 15s); },
     "group probe"},
    {"but not with hidden keys",
     [](Scene& s) { s.log().group_waited("late work", 15s).known.needs_single_messages = true; },
     "end"},
    {"waits for that probe",
     [](Scene& s) {
         s.log().message(2) = {.key = "o-2", .role = Role::group_probe};
         s.put("orders", State::unread, 2);
     },
     "jump 3000 ms, overshooting: a worker to take o-2"},
    {"probes the member that a fault has hit without the others",
     [](Scene& s) { with_hidden_member(s); }, "group probe, stopping 1"},
    {"but not if it has taken the first probe",
     [](Scene& s) { with_hidden_member(s).message(2).holders = {0}; }, "end"},
    {"nor if a trial with the same fault has shown that it works",
     [](Scene& s) {
         with_hidden_member(s).trial.plan.shared_check = "expelled at Fetch";
         s.trial.memory.shortcuts.futile_waits = {"the member after expelled at Fetch"};
     },
     "end"},
    {"waits for a worker to join again", [](Scene& s) { s.log().groups().members.clear(); },
     "jump 3000 ms, overshooting: the consumer group to rebalance"},
    {"holds a request for its length",
     [](Scene& s) { s.log().trial.faults.held = {.message = 1, .length = 5min}; },
     "jump 10000 ms, overshooting: the end of a request that is held"},
    {"holds it until an auto-commit is due",
     [](Scene& s) { s.log().pending().trial.faults.held = {.message = 1}; },
     "jump 2000 ms, overshooting: the end of a request that is held"},
    {"releases it once the message is committed",
     [](Scene& s) { s.log().trial.faults.held = {.message = 1}; }, "release request"},
    {"releases it if its process has gone",
     [](Scene& s) { s.log().trial.faults.held = {.client = ClientId{7}, .length = 5min}; },
     "release request"},

    // A service that reads a log, and one behind it that reads a queue.
    {"waits for the second service when the first is done",
     [](Scene& s) {
         s.log().group_waited("late work", 15s).pending().message().locations.front().is_in_log =
             false;
         s.add_worker().style = {.is_tracked = true, .redelivers = true};
         s.worker(1).broker = 1;
     },
     "jump 250 ms: a worker to recover o-1 from 'orders'"},
    {"leaves the message to the second service",
     [](Scene& s) {
         s.log().group_waited("late work", 15s).pending().message().locations.front().is_in_log =
             false;
         s.add_worker().style = {.is_tracked = true, .redelivers = true};
         s.worker(1).broker = 1;
         s.waited(Awaited::recovery, 15min);
     },
     "end, leaving 1"},
};

TEST(Decide, FollowsItsTable) {
    for (const Row& row : rows) {
        Scene scene;
        row.change(scene);
        EXPECT_EQ(words_of(decide(scene.trial, scene.known)), row.decision) << row.name;
    }
}

// The loop gathers facts one by one, so a rule must cope with any of them missing.
TEST(Decide, ComesToTheSameDecisionFactByFact) {
    for (const Row& row : rows) {
        Scene whole;
        row.change(whole);
        if (std::string_view(row.decision).starts_with("look")) continue;
        Snapshot part = whole.trial;
        part.backlog.reset();
        part.sleep.reset();
        for (WorkerView& worker : part.workers) worker.activity.reset();
        Decision decision = decide(part, whole.known);
        for (int i = 0; i < 10 && std::holds_alternative<Look>(decision.action); ++i) {
            const Look look = std::get<Look>(decision.action);
            if (look.fact == Look::Fact::backlog) part.backlog = whole.trial.backlog;
            if (look.fact == Look::Fact::sleep) part.sleep = whole.trial.sleep;
            if (look.fact == Look::Fact::threads)
                part.workers[look.worker].activity = whole.worker(look.worker).activity;
            decision = decide(part, whole.known);
        }
        EXPECT_EQ(words_of(decision), row.decision) << row.name;
    }
}

/// Carries out jumps until the trial ends, and returns how many there were.
int jumps_to_the_end(Scene& scene) {
    for (int jumps = 0; jumps < 10'000;) {
        const Decision decision = decide(scene.trial, scene.known);
        scene.trial.memory = decision.memory;
        if (std::holds_alternative<End>(decision.action)) return jumps;
        if (const Jump* const jump = std::get_if<Jump>(&decision.action)) {
            scene.skipped(scene.trial.progress.skipped + jump->length);
            scene.trial.progress.jumps = static_cast<std::uint32_t>(++jumps);
        } else if (words_of(decision).starts_with("ask about recovery")) {
            scene.trial.memory.stretch->earlier = Recovery::unknown;
        } else {
            ADD_FAILURE() << words_of(decision);
            break;
        }
    }
    return -1;
}

TEST(Decide, SkipsTwoHoursInAboutAHundredJumps) {
    Scene scene;
    EXPECT_THAT(jumps_to_the_end(scene.pending()),
                testing::AllOf(testing::Gt(50), testing::Lt(150)));
    EXPECT_EQ(scene.trial.progress.skipped, 2h);
    EXPECT_EQ(scene.trial.memory.waited, 2h);
}

TEST(Decide, TellsOtherTrialsThatThousandsOfJumpsWereInVain) {
    Scene scene;
    scene.pending().worker().has_read_since_jump = true;
    EXPECT_GT(jumps_to_the_end(scene), 3600);
    EXPECT_THAT(scene.trial.memory.recoveries,
                testing::ElementsAre(testing::Pair("dead orders", Recovery::futile)));
}

TEST(Decide, GoesOnToALaterTimerOnlyIfThePlanSaysSoAndItIsWithinReach) {
    const auto skipped = [](bool awaits, std::optional<Milliseconds> longest_jump) {
        Scene scene;
        scene.application().trial.plan.awaits_later_timers = awaits;
        scene.trial.limits.longest_jump = longest_jump;
        scene.trial.sleep->long_timers = {{"cron", 20h}};
        EXPECT_GT(jumps_to_the_end(scene), 0);
        EXPECT_EQ(scene.trial.memory.later.value().timers.size(), 1U);
        return scene.trial.progress.skipped;
    };
    EXPECT_EQ(skipped(false, {}), 2h + 5min);
    EXPECT_EQ(skipped(true, {}), 22h);
    EXPECT_EQ(skipped(true, 30s), 22h);
    EXPECT_EQ(skipped(true, 10s), 2h + 5min);
}

TEST(Decide, RemembersAWaitThatCameToNothing) {
    Scene scene;
    scene.pending().in_hand().quiet(11s).worker().activity->runs = true;
    EXPECT_THAT(decide(scene.trial, scene.known).memory.shortcuts.futile_waits,
                testing::ElementsAre("busy"));
}

}  // namespace decide_test
}  // namespace redeliver::tester
