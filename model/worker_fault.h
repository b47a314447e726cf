#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

/// The faults of `redeliver test`. Each fault is a `WorkerFault` in a table. The tester has a table
/// of the faults that work with any server, and each server may add a table of its own.
namespace redeliver::model {

class Server;

/// The actions that a fault can take on the worker and the request at which it fires. A fault that
/// fires while the workers are idle has no worker and no request, so it may call only the functions
/// that need neither.
class FaultControls {
public:
    virtual ~FaultControls() = default;

    /// The server that got the request. For `Site::consumer_step` and `Site::consumer_work`, it is
    /// the worker's broker. While the workers are idle, it is the server to which redeliver
    /// publishes.
    virtual Server& server() = 0;
    /// The port by which `server()` identifies the worker.
    virtual std::uint16_t port() const = 0;

    /// Executes the request, unless that has been done.
    virtual void execute() = 0;
    /// Calls `Server::inject` with the name of the fault.
    virtual void inject() = 0;
    /// Like `inject`, and calls `Server::heal` after `time` (real time) or `steps` further steps.
    virtual void inject_for(std::chrono::milliseconds time, std::size_t steps) = 0;
    /// Declares that the worker will see an error. The worker may back off, so the trial checks
    /// that it reads messages again.
    virtual void disturb() = 0;
    virtual void disturb_all() = 0;
    /// Allows workers to exit and rely on their supervisor for a restart, as they may in an outage.
    virtual void allow_exits() = 0;

    /// Kills the worker with SIGKILL, and starts another process in its place.
    virtual void kill() = 0;
    virtual void kill_and_rename() = 0;
    /// Sends SIGTERM to the worker, and starts another process when the worker has exited.
    virtual void terminate() = 0;
    /// Stops the worker with SIGSTOP until the other workers have had the chance to take over.
    virtual void pause() = 0;
    /// Like `pause`, but only until another worker has done the job or has skipped it.
    virtual void pause_briefly() = 0;
    /// Starts one more process of the worker's service. It does nothing unless the service uses
    /// consumer groups or belongs to an application.
    virtual void add_replica() = 0;

    /// Resets the connection.
    virtual void cut() = 0;
    /// Closes all connections to the server, and refuses new ones for this long.
    virtual void take_down(std::chrono::milliseconds time) = 0;
    /// Like `take_down`, until the program stops retrying or `TimeLimits::horizon` has passed.
    virtual void take_down_for_long() = 0;
    /// Sends the reply, closes all connections to the server, and rolls the request back. This
    /// simulates a failover to a replica that never got the write.
    virtual void fail_over() = 0;
    /// Delays the request by this long. Idle time is skipped during the delay.
    virtual void hold_request(std::chrono::milliseconds time) = 0;
    /// Delays the request until a timer, such as auto-commit, has had the chance to commit the
    /// request's message. Then kills the worker.
    virtual void hold_request_and_kill() = 0;
    /// Withholds the reply until the program gives up on the request or retries it, or until a time
    /// limit ends. The limit is `TimeLimits::horizon`, or a shorter one if the workers run in real
    /// time, for example.
    virtual void hold_reply() = 0;
    /// Drops all traffic on the worker's connections to the server, without closing them. If the
    /// fault fires while the workers are idle, it affects all workers.
    virtual void silence() = 0;
    /// Ignores the request: it is never executed or answered, and its connection stays open.
    virtual void ignore() = 0;
    /// Gives the next trial new worker processes, because the current ones may notice the fault
    /// late.
    virtual void replace_workers_afterwards() = 0;
    /// Delays the request while a second copy of the user's `--request` command runs concurrently.
    virtual void overlap() = 0;
    /// Kills the worker, and also the next worker that reaches the same step.
    virtual void kill_twice() = 0;
    /// Kills only the process that sent the request, which may be a child of the worker (SIGKILL).
    virtual void kill_sender() = 0;
    /// Delays the request until shortly after the same step is attempted again, or for about half
    /// of `TimeLimits::horizon`. The worker's other threads, such as its heartbeat, keep running.
    virtual void slow_down() = 0;
    /// Makes this request fail now and at each retry, up to 100 times.
    virtual void fail_always() = 0;
    /// Simulates a deployment: starts a new replica while the request is delayed. The old worker
    /// then gets SIGTERM and is not restarted.
    virtual void deploy() = 0;

    // These two are for faults that fire while the workers are idle.

    /// Resets the workers' connections to the server. As they recover, resets them again at each
    /// kind of request that they send.
    virtual void break_recovery() = 0;
    /// Replaces one worker after the other, and publishes some messages after each SIGTERM.
    virtual void roll_out() = 0;
};

struct WorkerFault {
    /// The injection points of a fault: the steps (requests of a worker) at which it can be
    /// injected.
    enum class Site : std::uint8_t {
        any_step,
        /// Requests that list this fault in `Request::faults`.
        own_request,
        /// Any step of a worker that consumes from the server, whichever server gets the request.
        consumer_step,
        /// Like `consumer_step`, but without fetches and commits.
        consumer_work,
        /// A request to a server that carries no messages, such as a service or a database.
        call,
        /// The tester chooses the steps by their role in a user's request or in a background job
        /// (see tester/plan/plans.h).
        by_role,
        /// No step. The fault is planned only for moments without a request, such as idle time.
        none
    };
    /// For some requests, only the reply shows that they concern a message. The server has then
    /// executed the request before a fault can be injected. This says whether the fault can still
    /// fire: always, only if the server can undo the request, or never.
    enum class IfExecuted : std::uint8_t { fires, needs_undo, too_late };
    /// What the fault requires of the server: nothing, that it is a broker (`messages`), or that it
    /// is a broker from which the workers consume (`consumers`).
    enum class Needs : std::uint8_t { nothing, messages, consumers };

    /// The fault's name in tables, options and case files. Several servers may use the same name.
    std::string_view name;
    /// Describes the fault. `{}` stands for the step: `its worker is killed before {}`.
    std::string_view sentence;
    /// Runs instead of executing the request. If null, the request is executed normally.
    void (*before)(FaultControls&) = nullptr;
    /// Runs instead of sending the reply. If null, the reply is sent normally.
    void (*after)(FaultControls&) = nullptr;
    /// If set, the fault is also tried while the workers are idle, before the first message is
    /// published. This function then injects it.
    void (*when_idle)(FaultControls&) = nullptr;
    Site site = Site::own_request;
    IfExecuted if_executed = IfExecuted::too_late;
    Needs needs = Needs::nothing;
    /// The fault affects the whole server, so a case file may place it at any request to that
    /// server.
    bool fires_anywhere = false;
    /// The fault involves long waits, so it is tried only if redeliver can move the workers' clock
    /// ahead.
    bool needs_clock = false;
    /// Whether the fault is tried without `--with`. Set it if a correct worker with an ordinary
    /// configuration survives the fault.
    bool is_default = true;
};

/// A fault for any broker: its connections drop all traffic but stay open. It is always tried while
/// the workers are idle. Pass true for `is_default` to try it at every step too.
constexpr WorkerFault silent_connection(bool is_default) {
    return {.name = "silent connection",
            .sentence = "the connections to the broker go silent {}",
            .before = [](FaultControls& controls) { controls.silence(); },
            .when_idle = [](FaultControls& controls) { controls.silence(); },
            .site = WorkerFault::Site::any_step,
            .if_executed = WorkerFault::IfExecuted::fires,
            .needs = WorkerFault::Needs::messages,
            .needs_clock = true,
            .is_default = is_default};
}

/// A fault that breaks the connections, and breaks them again while the client recovers. Use it for
/// a broker whose clients need several requests before they get messages.
inline constexpr WorkerFault break_during_recovery = {
    .name = "break during recovery",
    .sentence = "the connections to the broker break {}, and again at each request of the recovery",
    .when_idle =
        [](FaultControls& controls) {
            controls.allow_exits();
            controls.break_recovery();
        },
    .site = WorkerFault::Site::none,
    .needs = WorkerFault::Needs::consumers,
    .needs_clock = true};

/// A `WorkerFault::before` that injects the server's fault and then executes the request. The
/// worker may see an error.
inline void inject_and_disturb(FaultControls& controls) {
    controls.inject();
    controls.disturb();
    controls.execute();
}

}  // namespace redeliver::model
