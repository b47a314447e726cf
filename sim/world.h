#pragma once

#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/agenda.h"
#include "sim/choices.h"
#include "sim/ensure.h"
#include "sim/fault_table.h"
#include "sim/fiber.h"
#include "sim/names.h"
#include "sim/network.h"
#include "sim/node.h"
#include "sim/process.h"
#include "sim/recorder.h"
#include "sim/scheduler.h"
#include "sim/subject_table.h"

namespace redeliver::sim {

/// Says when a trial is over; asked after every event.
class Supervisor {
public:
    virtual ~Supervisor() = default;
    virtual std::optional<Ending> ending(Instant now) const = 0;

    /// It has no ending before this instant while that count is above zero, and is not asked then.
    struct Unfinished {
        Instant until = Instant::min();
        const std::uint64_t* count = nullptr;
    };
    virtual Unfinished unfinished() const { return {}; }
};

/// Everything in one trial: a clock that jumps from event to event, nodes and their processes, the
/// network, the faults of the plan, and the record of what happened.
///
/// Single-threaded. A trial is a pure function of the configuration, what is added to the world
/// before it runs, and the plan; worlds share nothing but the stacks they borrow.
class World {
public:
    /// Beyond these a trial ends inconclusively.
    struct Budget {
        std::uint64_t events = 50'000'000;
        Duration time = std::chrono::hours{24 * 365};
    };
    struct Configuration {
        std::uint64_t seed = 1;
        /// The kinds of operation, in the order of their numbers; at most 256.
        std::vector<std::string> operations;
        /// One of them may be written by text.
        std::vector<Series> series;
        Network::Configuration network;
        Budget budget;
        /// Nodes that there are not, and that faults may name all the same: these are inert.
        std::vector<std::string> absent = {};
    };

    World(Configuration configuration, StackPool& stacks);
    World(const World&) = delete;
    World& operator=(const World&) = delete;
    ~World() { stop(); }

    /// Kills whatever still runs, the newest first, without recording it: call it before anything
    /// goes away that processes use.
    void stop();

    /// Adds a node and boots it once the world runs. Names must differ.
    NodeId add_node(NodeSpec spec);
    std::optional<NodeId> find_node(std::string_view name) const;
    std::size_t node_count() const { return nodes_.size(); }
    std::size_t paused_nodes() const { return paused_nodes_; }
    const Node& node(NodeId id) const { return *nodes_[static_cast<std::size_t>(id)]; }

    /// Lets faults name a target that is chosen when they fire, such as `leader`. If `select` gives
    /// no node, the fault is inert. Call before `arm`.
    void add_selector(std::string name, std::function<NodeId()> select);
    /// Adds subjects that are written as this prefix and a number, and returns their series.
    std::uint32_t add_series(std::string prefix);

    /// The operation of this name, a new one if there is none. Call before `run`.
    OperationKind operation(std::string_view name);
    /// What is written like this, in a world with a series that is written by text. Faults may have
    /// named it before.
    Subject subject(std::string_view text);

    /// Once nodes and operations are complete, for a world whose bytes are put back for many
    /// trials: makes now what each of them would make at first use.
    void make_room();

    /// With `after_last_fault`, a fault that outlasts `faults_until` postpones that time.
    enum class Repair : std::uint8_t { on_time, after_last_fault };
    /// Arms the plan. What has not fired by `faults_until` lapses, and what is broken is repaired
    /// then. Throws PlanError for a fault that names an unknown operation, subject or node.
    void arm(const FaultPlan& plan, Instant faults_until, Repair repair = Repair::on_time);
    /// When everything is repaired, unless a further fault postpones it.
    const Instant& repair_time() const { return repair_time_; }
    /// How many faults the repair has ended early.
    std::uint32_t faults_cut_short() const { return now_ < repair_time_ ? 0 : overlong_faults_; }
    /// Moves the drops that wait for `from` to the next such request about the same subject.
    void redirect_drops(const Address& from, OperationKind request) {
        faults_.redirect_drops(from, {request, from.subject, performed(from.subject, request) + 1});
    }

    /// Whether the last fault of the plan waits for an operation that has not begun. As long as it
    /// does, all is as it would be with any other such fault in its place.
    bool is_before_last_fault();
    /// Throws PlanError as `arm` does.
    void replace_last_fault(const Fault& fault);

    /// From now on everything is drawn from this seed.
    void reseed(std::uint64_t seed);

    /// Exchanges what comes first as the schedule says. Call before `run`; without it, or with a
    /// schedule without slack, everything comes in the order of the agenda.
    void follow(const Schedule& schedule);
    /// Null in the order of the agenda.
    Scheduler* scheduler() { return scheduler_ ? &*scheduler_ : nullptr; }

    /// Runs until the supervisor, the budget or the end of all events stops it. Call once.
    Ending run(const Supervisor& supervisor);
    /// The same for so many events at most; nothing when it is not over then, and can go on.
    std::optional<Ending> run_for(std::uint64_t events, const Supervisor& supervisor);
    /// Between two events: what its processes have on their stacks.
    std::vector<std::span<std::byte>> stacks_in_use() const;

    /// Leaves what has happened and takes another future: what has not fired of the plan lapses,
    /// and everything is drawn from this seed from now on. What is broken is repaired when it is
    /// due.
    void branch(std::uint64_t seed);

    Instant now() const { return now_; }
    std::uint64_t events() const { return events_; }
    WallTime wall_now(NodeId id) const {
        const NodeSpec& spec = node(id).spec;
        const WallTime exact = wall_start + spec.clock_offset + now_.time_since_epoch();
        return spec.clock_drift_ppm == 0 ? exact : exact + drifted(spec);
    }
    /// The first instant at which the node's wall clock shows at least `wall`, if it is not
    /// stepped.
    Instant instant_of(NodeId id, WallTime wall) const {
        const NodeSpec& spec = node(id).spec;
        const Duration shown = wall - wall_start - spec.clock_offset;
        return spec.clock_drift_ppm == 0 ? Instant{shown} : instant_with_drift(spec, shown);
    }

    /// Whether everybody lives and goes on, nothing is on its way about anything but polls, and
    /// nobody sleeps, works or waits for an alarm beyond this instant.
    bool is_at_rest(Instant until) const;

    /// A digest of all that is under way, whenever it is due: messages on the wire, what is
    /// scheduled, which faults have struck, and the condition that nodes and connections are in.
    /// Equal for worlds that number connections and processes in another order. What processes
    /// remember and services hold is not in it.
    std::uint64_t outline() const;

    Names& names() { return names_; }
    const Names& names() const { return names_; }
    const Choices& choices() const { return choices_; }
    Recorder& recorder() { return recorder_; }
    const Recorder& recorder() const { return recorder_; }
    Network& network() { return network_; }
    const FaultTable& faults() const { return faults_; }
    void note_effect(std::uint32_t fault) { faults_.note_effect(fault); }
    SubjectKey key_of(Subject subject) const {
        const std::uint32_t series = series_of(subject);
        if (series == node_series) return nodes_[number_of(subject)]->key;
        return series == texts_ ? key_of_text(subject)
                                : SubjectKey{static_cast<std::uint64_t>(subject)};
    }
    /// A subject or a node as text.
    std::string text(Subject subject) const;
    const std::vector<Series>& series() const { return configuration_.series; }
    const std::vector<std::string>& operations() const { return configuration_.operations; }

    /// Interns a text; a new one becomes part of the fingerprint.
    Name intern(std::string_view text);

    /// Records a step of the current context, caused by the last one in it.
    template <Payload P>
    [[gnu::always_inline]] StepNumber record(Actor actor, Subject subject, const P& what) {
        return cause_ = record_because(cause_, actor, subject, what);
    }
    template <Payload P>
    StepNumber record(NodeId actor, Subject subject, const P& what) {
        return record(actor_of(actor), subject, what);
    }
    /// Records a step with a cause of its own and leaves the context as it was.
    template <Payload P>
    [[gnu::always_inline]] StepNumber record_because(StepNumber cause, Actor actor, Subject subject,
                                                     const P& what) {
        return recorder_.record<P>(now_, cause, subject, actor, what);
    }
    template <Payload P>
    StepNumber record_because(StepNumber cause, NodeId actor, Subject subject, const P& what) {
        return record_because(cause, actor_of(actor), subject, what);
    }
    StepNumber cause() const { return cause_; }
    void set_cause(StepNumber cause) { cause_ = cause; }

    // For services.

    /// (Re)arms the one timer of a node; none cancels it.
    void set_timer(NodeId id, std::optional<Instant> instant) {
        const Instant wanted = std::max(instant.value_or(Instant::max()), now_);
        if (wanted != node(id).timer_at) move_timer(id, wanted);
    }

    // For processes and the network.

    Process& spawn(NodeId node, Body body);
    /// Lets a waiting process go on after whatever runs now.
    void signal(Process& process);
    /// The same at once, for the network.
    void resume_signalled(Process& process);
    std::uint32_t count(Subject subject, OperationKind operation) {
        return subjects_.count(subject, operation);
    }

    std::uint32_t performed(Subject subject, OperationKind operation) {
        return subjects_.performed(subject, operation);
    }

    /// What the faults at a point do to the operation itself.
    struct Struck {
        std::uint32_t dropped_by = no_fault;
        bool drops_message() const { return dropped_by != no_fault; }
        bool breaks_server = false;
        StepNumber because = no_step;  // The fault that fired last.
        std::uint32_t failed_by = no_fault;
    };
    /// Within a process: faults strike before this returns, or throw Killed.
    [[gnu::noinline]] Struck strike_within(Process& self, const Address& address, Point point);
    /// Outside processes. `server` is who serves the operation.
    enum class Timing : std::uint8_t { at_once, after_this_event };
    Struck strike_outside(const Address& address, NodeId performer, NodeId server, Point point,
                          Timing timing);

    /// True at least while something has fired, or was asked for, and is yet to be carried out.
    bool owes_strikes() const { return needs_loop_; }

    /// As a strike, but for a reason that is no fault of the plan.
    void crash_soon(NodeId node, const Crash& how) {
        pending_crashes_.push_back({node, how});
        needs_loop_ = true;
    }

    void schedule_wake(Process& process, Instant instant);
    /// Begins a wait that a deadline may end.
    Agenda::Ticket begin_wait(Process& process);
    /// Of that wait. Unlike a wake, a schedule delays it not.
    Agenda::Handle schedule_deadline(Process& process, Instant instant, Agenda::Ticket ticket);
    /// Makes the loop stop to look before Network::first_deadline passes.
    [[gnu::noinline]] void note_first_deadline();
    Agenda::Ticket take_ticket() { return agenda_.take_ticket(); }
    /// The process that runs is about to wait.
    void note_waiting(Process& self);
    void schedule_arrival(Instant instant, ExchangeId exchange, Agenda::Ticket ticket);
    void schedule_reply_arrival(Instant instant, ExchangeId exchange);
    /// One that was due to be scheduled when the ticket was taken.
    [[gnu::noinline]] void schedule_reply_arrival(Instant instant, ExchangeId exchange,
                                                  Agenda::Ticket ticket);
    /// A request that met its server paused arrives when that goes on.
    bool postpone_if_paused(ExchangeId exchange, NodeId server);
    void schedule_disconnect(Instant instant, std::uint32_t connection, SessionNumber session);
    void schedule_server_gone(Instant instant, std::uint32_t connection, SessionNumber session);
    void cancel(Agenda::Handle handle) { agenda_.cancel(handle); }
    void stall(Process& process, StepNumber because);
    /// How long this work takes on the node now.
    Duration slowed(NodeId node, Duration work);

    // Mostly the next events are those that the running process is about to wait for. It then sees
    // to them itself, as the loop would, and spares two switches of stacks.

    /// Calls `see_to_events` as if outside all processes. That says whether the wait is over; if
    /// not, the process has to give way. What it throws is thrown by the loop.
    template <class SeeToEvents>
    bool lead(Process& self, SeeToEvents see_to_events);
    bool is_clear_through(Instant instant) const { return agenda_.is_clear_through(instant); }
    /// Ends the event under way, and begins one that comes next though it is not on the agenda.
    /// False where only the loop can go on.
    bool go_on_to(Instant instant);
    /// Leads to the end of its sleep.
    bool lead_to_wake(Process& self);

private:
    enum class EventKind : std::uint32_t {
        wake,
        deadline,
        signal,
        arrival,
        reply_arrival,
        disconnect,
        server_gone,
        timer,
        boot,
        restart,
        resume_node,
        end_slow,
        heal_partition,
        timed_fault,
        heal,
        end_delay,
        end_drift,
        order,
        end_order
    };
    struct Strike {
        std::uint32_t fault;
        NodeId target;
        StepNumber fired;
    };

    Agenda::Handle schedule(Instant instant, EventKind kind, std::uint32_t index,
                            std::uint32_t extra = 0);
    [[gnu::noinline]] SubjectKey key_of_text(Subject subject) const;
    Duration drifted(const NodeSpec& spec) const;
    static Instant instant_with_drift(const NodeSpec& spec, Duration shown);
    void move_timer(NodeId id, Instant wanted);
    NodeId owner_of(const Agenda::Event& event) const;
    Turn turn_of(const Agenda::Event& event) const;
    std::uint64_t outline_of(const Agenda::Event& event) const;
    std::uint64_t outline_of(NodeId id) const;
    Turn turn_of_process(const Agenda::Event& event) const;
    [[gnu::noinline]] const Agenda::Event* take_at_horizon();
    /// Asks the supervisor if need be, and keeps its answer in `ending_`.
    bool is_over() {
        if (now_<unfinished_.until&& * unfinished_.count> 0) return false;
        ending_ = supervisor_->ending(now_);
        return ending_.has_value();
    }
    void ring(NodeId id, std::uint32_t generation);
    void dispatch(const Agenda::Event& event);
    [[gnu::noinline]] bool defers(const Agenda::Event& event);
    [[gnu::noinline]] void handle(const Agenda::Event& event);
    void post(Instant instant, EventKind kind, std::uint32_t index, std::uint32_t extra);
    void handle_wake(const Agenda::Event& event, Process::Wake how);
    void boot(NodeId id);
    [[gnu::noinline]] void add_process();
    void resume(Process& process, Process::Wake how);
    void close_idle_processes(Node& node);
    void end_all_processes(Node& node);
    [[gnu::noinline]] void follow_up(Process& process);
    void retire(Process& process);
    std::exception_ptr kill(Process& process);
    Actor actor_of(NodeId id) const { return id == NodeId::none ? Actor{} : Actor(node(id)); }
    Node& at(NodeId id) { return *nodes_[static_cast<std::size_t>(id)]; }

    FaultTable::Armed resolve(const Fault& fault, std::uint32_t number) const;
    void resolve_step(const AtStep& step, FaultTable::Armed& armed) const;
    NodeId resolve_node(const std::string& name, std::uint32_t number) const;
    /// Nothing if its selector finds no node that the fault applies to.
    std::optional<Strike> fire(FaultTable::Armed& fault, NodeId performer, Subject subject);
    bool applies_to(const What& what, NodeId target) const;
    void strike(const Strike& strike);
    void strike_timed(std::uint32_t index);
    void owe(const Strike& strike);
    [[gnu::noinline]] void carry_out_strikes();
    // True when the state is otherwise because of it already.
    bool crash(NodeId id, const Crash& crash);
    void restart(NodeId id);
    void set_paused(Node& node, bool is_paused);
    void pause(NodeId id, Duration lasts, std::uint32_t fault);
    void resume_node(NodeId id);
    void stall_all(const Node& node);
    void slow(NodeId id, const Slow& slow, std::uint32_t fault);
    void end_slow(NodeId id);
    bool partition(NodeId from, NodeId to, const Partition& how, std::uint32_t fault);
    bool build_wall(NodeId from, NodeId to, Duration lasts, std::uint32_t fault);
    void heal_partition(NodeId from, NodeId to, Instant by);
    void delay(NodeId id, const Latency& how, std::uint32_t fault);
    void end_delay(NodeId id, Instant by);
    bool step_clock(NodeId id, Duration by);
    bool drift(NodeId id, const ClockDrift& how);
    void end_drift(NodeId id);
    void let_clock_run(NodeId id, std::int32_t drift_ppm);
    bool fail_over(NodeId id, Duration lag);
    bool order(std::uint32_t fault, NodeId id);
    void end_order(std::uint32_t fault);
    void heal();
    [[gnu::noinline]] Ending conclude(Ending ending);

    Configuration configuration_;
    StackPool& stacks_;
    Choices choices_;
    Names names_;
    std::uint32_t texts_ = 0;  // The series that is written by text; 0 if none is.
    std::map<std::string, Subject, std::less<>> by_text_;
    SubjectTable subjects_;
    Recorder recorder_;
    Network network_;
    FaultTable faults_;
    Instant repair_time_{};
    Repair repair_ = Repair::on_time;
    std::uint32_t overlong_faults_ = 0;
    Agenda agenda_;
    std::optional<Scheduler> scheduler_;
    std::vector<std::unique_ptr<Node>> nodes_;
    std::vector<std::pair<std::string, std::function<NodeId()>>> selectors_;
    std::size_t paused_nodes_ = 0;
    std::vector<std::unique_ptr<Process>> processes_;
    std::vector<Process*> free_processes_;
    std::vector<Strike> pending_strikes_;
    std::vector<std::pair<NodeId, Crash>> pending_crashes_;
    std::vector<std::uint32_t> lasting_orders_;  // Numbers of faults.
    Instant now_{};
    std::uint64_t events_ = 0;
    StepNumber cause_ = no_step;
    bool is_silent_ = false;

    // While it runs.
    const Supervisor* supervisor_ = nullptr;
    Supervisor::Unfinished unfinished_;
    Agenda::Event taken_;
    /// Up to which event a process may lead; 0 within an event that goes on after the process.
    std::uint64_t leads_until_ = 0;
    /// There are strikes to carry out, or one of the next two.
    bool needs_loop_ = false;
    std::optional<Ending> ending_;  // What the supervisor has said,
    std::exception_ptr failure_;    // and what a leading process has caught.
};

template <class SeeToEvents>
bool World::lead(Process& self, SeeToEvents see_to_events) {
    note_waiting(self);
    self.leads_ = true;
    bool is_over = false;
    try {
        is_over = see_to_events();
    } catch (...) {
        failure_ = std::current_exception();
        needs_loop_ = true;
    }
    self.leads_ = false;
    if (is_over) {
        ++self.wait_generation_;
        cause_ = self.last_step_;
    }
    return is_over;
}

template <Payload P>
[[gnu::always_inline]] inline StepNumber Process::record(Subject subject, const P& what) {
    return dying_ ? no_step : world_.record(*actor_, subject, what);
}

}  // namespace redeliver::sim
