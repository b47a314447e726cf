#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "tester/trial/idle_break.h"
#include "tester/trial/job_backlog.h"
#include "tester/trial/publisher.h"
#include "tester/trial/recovery_breaks.h"
#include "tester/trial/requests.h"
#include "tester/trial/rollout.h"
#include "tester/trial/silent_sockets.h"
#include "tester/trial/supervisor.h"
#include "tester/trial/watches/child_watch.h"
#include "tester/trial/watches/limit_watch.h"

namespace redeliver::tester {

/// Looks at the reply to an executed request, and sends it.
using FinishRequest = std::function<void(ConnectionId id, Worker& worker)>;

/// Carries out the rows of the fault tables, and ends the faults that last.
class Injector {
public:
    Injector(TrialState& trial, Timeline& timeline, Ledger& ledger, Caller& caller,
             Publisher& publisher, Supervisor& supervisor, Requests& requests,
             FinishRequest finish_request);

    /// Injects the faults that come before the first step, and hands the messages to the publisher.
    void begin(Messages messages);
    /// The request of a late step has been executed already. Any other request has not.
    void inject(const WorkerFault& fault, ConnectionId id, Worker& worker);
    /// When the reply to a request with an `Exchange::fault_after` is there.
    void inject_after(ConnectionId id, Worker& worker);
    /// Whether a fault has reset the connection at this request, which has just arrived.
    bool breaks_at(ConnectionId id, Worker& worker, const model::Request& request);
    /// Whether a fault keeps this connection's request or reply back.
    bool holds(ConnectionId id);

    /// Ends the faults that end by the machine's clock. Returns what the trial must wait for, if
    /// one has not.
    std::optional<std::string> attend();
    /// Call it after each poll.
    void after_poll();
    /// Returns false unless a rolling deployment has gone on to its next worker.
    bool continue_rollout() { return rollout_.proceed(); }
    /// The quiet time after which `restart_all` is due. Nothing unless a `deployment` is planned
    /// for delayed work.
    std::optional<Milliseconds> wait_before_restart() const;
    void restart_all(std::string_view moment = idle_step);
    bool has_late_duplicate() const;
    void publish_late_duplicate();
    void resume();
    void release_request();
    void end_outage();
    void continue_idle_break();
    /// Workers that retry at once never let the trial settle, where faults usually end.
    void end_overdue();
    /// Leaves the workers and servers as the next trial needs them.
    void end_all();
    /// The part of that which would outlast the processes.
    void end_server_faults();

private:
    class Controls;
    /// A fault in a server that ends after a time, or after a number of steps.
    struct ServerFault {
        model::Server* server = nullptr;
        std::string_view name;
        Moment until = {};
        std::size_t last_step = 0;
    };
    struct HeldReply {
        model::Server* server = nullptr;
        std::string_view name;
        ConnectionId connection{};
        Moment since = {};
    };

    /// Whether this fault is planned for a moment that is no request. It then counts as fired.
    bool fires_at(Fault fault, std::string_view moment, std::uint32_t message);
    /// Starts the second replica that the plan wants before the request. Returns whether it has.
    bool add_planned_replica();
    void inject_at_schedule();
    void break_idle_connections();
    /// Null unless an `idle break` is still ahead for the middle of a long wait.
    const PlannedFault* break_in_wait() const;
    void await_middle_of_wait();
    void note_missed_purpose();
    /// Sends SIGCONT to a worker that has resumed, once the reply to its held request is there.
    void continue_resumed();
    void log(const WorkerFault& row, ConnectionId id, const Worker& worker);
    enum class Length : std::uint8_t { brief, usual };
    void pause(ConnectionId id, Worker& worker, Length length = Length::usual);
    void begin_outage(model::Server& server, Milliseconds length);
    void release_reply(const ActiveFaults::HeldRequest& held);
    /// Whether a database has yet to answer a step.
    bool has_running_query() const;
    std::size_t connections_to(const Worker& worker, const model::Server& server) const;

    TrialState& trial_;
    Timeline& timeline_;
    Ledger& ledger_;
    Caller& caller_;
    Publisher& publisher_;
    Supervisor& supervisor_;
    Requests& requests_;
    FinishRequest finish_request_;
    std::optional<ServerFault> server_fault_;
    std::optional<HeldReply> held_reply_;
    SilentSockets silent_{trial_, timeline_};
    RecoveryBreaks recovery_breaks_{trial_, timeline_};
    Rollout rollout_{trial_, timeline_, publisher_, supervisor_};
    JobBacklog backlog_{trial_, caller_};
    ChildWatch children_{trial_};
    LimitWatch limits_{trial_};
    IdleBreak idle_break_{trial_, timeline_, supervisor_, silent_, children_};
};

/// The faults of a plan, each as the kind whose row is carried out.
std::vector<PlannedFault> injected_faults(const TrialPlan& plan);

}  // namespace redeliver::tester
