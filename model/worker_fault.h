#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

/// The faults of `redeliver test`. Each is a row in a table. The tester has the table of those that
/// fit any server, and each server may have one of its own.
namespace redeliver::model {

class Server;

/// What a fault can do to the worker and the request at which it fires. One that fires while the
/// workers are idle has neither, and may use only the members that need neither.
class FaultControls {
public:
    virtual ~FaultControls() = default;

    /// The server whose table has the fault, or else the one that got the request.
    virtual Server& server() = 0;
    /// The port by which that server knows the worker.
    virtual std::uint16_t port() const = 0;

    /// Executes the request, unless that has been done.
    virtual void execute() = 0;
    /// Calls `Server::inject` with the name of the fault.
    virtual void inject() = 0;
    /// The same, and calls `Server::heal` after this real time, or after so many further steps.
    virtual void inject_for(std::chrono::milliseconds time, std::size_t steps) = 0;
    /// The worker will see an error. It may back off, so the trial checks that it reads again.
    virtual void disturb() = 0;
    virtual void disturb_all() = 0;
    /// As in an outage, workers may exit and leave the rest to their supervisor.
    virtual void allow_exits() = 0;

    /// SIGKILL. Another process takes the worker's place.
    virtual void kill() = 0;
    virtual void kill_and_rename() = 0;
    /// SIGTERM. Another process takes the worker's place when it has exited.
    virtual void terminate() = 0;
    /// SIGSTOP, until the other workers have had the chance to take over.
    virtual void pause() = 0;
    /// The same, but only until another worker has done the job or has passed it by.
    virtual void pause_briefly() = 0;
    /// Starts one more process of the worker's service. It does nothing unless the service uses
    /// consumer groups or belongs to an application.
    virtual void add_replica() = 0;

    /// Resets the connection.
    virtual void cut() = 0;
    /// Closes all connections to the server, and refuses new ones for this long.
    virtual void take_down(std::chrono::milliseconds time) = 0;
    /// The same until the program stops trying, or until the horizon.
    virtual void take_down_for_long() = 0;
    /// Sends the reply, closes all connections to the server, and takes the request back.
    virtual void fail_over() = 0;
    /// Executes the request only after this long. Time is skipped meanwhile.
    virtual void hold_request(std::chrono::milliseconds time) = 0;
    /// Holds the request until a timer has had the chance to commit its message, and then kills.
    virtual void hold_request_and_kill() = 0;
    /// Sends the reply only when the program gives the request up or repeats it, or at the horizon.
    /// Then it heals the server.
    virtual void hold_reply() = 0;
    /// Drops all bytes of the worker's connections to the server, and closes none. While the
    /// workers are idle, it does that to all of them.
    virtual void silence() = 0;
    /// The request is never executed or answered, and its connection stays open.
    virtual void ignore() = 0;
    /// The next trial gets new processes, because these may notice the fault only later.
    virtual void replace_workers_afterwards() = 0;
    /// Holds the request while a second --request runs.
    virtual void overlap() = 0;
    /// Kills the worker, and whichever worker sends the same step next.
    virtual void kill_twice() = 0;
    /// SIGKILL for the one process that has sent the request.
    virtual void kill_sender() = 0;
    /// Holds the request until a lease would have run out. The worker's other threads go on.
    virtual void slow_down() = 0;
    /// Fails this step each time that it comes.
    virtual void fail_always() = 0;
    /// Starts a new replica while the request is held. The worker then gets SIGTERM, and stays
    /// away.
    virtual void deploy() = 0;

    // While the workers are idle.

    /// Resets their connections to the server, and again at each kind of request that follows.
    virtual void break_recovery() = 0;
    /// Replaces one worker after the other, and publishes some messages after each SIGTERM.
    virtual void roll_out() = 0;
};

struct WorkerFault {
    /// The steps at which it can be injected.
    enum class Site : std::uint8_t {
        any_step,
        /// Those whose `Request::faults` name it.
        own_request,
        /// Any step of a worker that consumes from the server, whichever server gets the request.
        consumer_step,
        /// The same, except for fetches and commits.
        consumer_work,
        /// A request to a server that carries no messages, such as a service or a database.
        call,
        /// `campaign/job_plans.h` chooses the steps, by their part in a request or a job.
        by_role,
        /// It is planned only for moments that are no request.
        none
    };
    /// Some requests are known to be steps only by their result, when they have been executed.
    enum class IfExecuted : std::uint8_t { fires, needs_undo, too_late };
    /// What the server must be to the workers.
    enum class Needs : std::uint8_t { nothing, messages, consumers };

    /// As tables, options and cases have it. Several servers may have a fault of the same name.
    std::string_view name;
    /// What happens, where `{}` is the step: `its worker is killed before {}`.
    std::string_view sentence;
    /// What it does in place of executing the request. Null just executes it.
    void (*before)(FaultControls&) = nullptr;
    /// What it does in place of sending the reply. Null just sends it.
    void (*after)(FaultControls&) = nullptr;
    /// If set, it is also tried before the first message is published.
    void (*when_idle)(FaultControls&) = nullptr;
    Site site = Site::own_request;
    IfExecuted if_executed = IfExecuted::too_late;
    Needs needs = Needs::nothing;
    /// It changes the whole server, so a case may name it at any request of that server.
    bool fires_anywhere = false;
    /// It lasts for minutes, which is too long for workers that run in real time.
    bool needs_clock = false;
    /// A correct, ordinarily configured worker survives it, so it needs no --with.
    bool is_default = true;
    /// Files keep the kinds that there were when they were written. Commit 41af4f6 had generation
    /// 1, afdbe1a 2, 6a69ffc9 3, and 4b986740 4. No older file could name the broker of a
    /// fault of Kafka, RabbitMQ or SQS, so those of afdbe1a count as 1.
    int generation = 1;
};

inline constexpr int newest_fault_generation = 6;

/// For any broker. Its clients survive that only if they have heartbeats or timeouts by default.
constexpr WorkerFault silent_connection(bool is_default) {
    return {.name = "silent connection",
            .sentence = "the connections to the broker go silent {}",
            .before = [](FaultControls& controls) { controls.silence(); },
            .when_idle = [](FaultControls& controls) { controls.silence(); },
            .site = WorkerFault::Site::any_step,
            .if_executed = WorkerFault::IfExecuted::fires,
            .needs = WorkerFault::Needs::messages,
            .needs_clock = true,
            .is_default = is_default,
            .generation = 3};
}

/// For a broker whose clients need several requests before they get messages.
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
    .needs_clock = true,
    .generation = 3};

/// For `WorkerFault::before`: the server gets the request wrong, and its worker may notice.
inline void inject_and_disturb(FaultControls& controls) {
    controls.inject();
    controls.disturb();
    controls.execute();
}

}  // namespace redeliver::model
