#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "sim/agenda.h"
#include "sim/event.h"
#include "sim/happenings.h"
#include "sim/node.h"
#include "sim/scheduler.h"

namespace redeliver::sim {

class World;

/// Decides when a trial is over. The event loop calls `ending` between events.
class Supervisor {
public:
    virtual ~Supervisor() = default;
    virtual std::optional<Ending> ending(Instant now) const = 0;

    /// Lets the loop skip calls of `ending`: the trial cannot end before `until` while `*count` is
    /// above zero. The count is typically that of unfinished messages.
    struct Unfinished {
        Instant until = Instant::min();
        const std::uint64_t* count = nullptr;
    };
    virtual Unfinished unfinished() const { return {}; }
};

/// A trial that exceeds one of these limits is cut off. Violations up to then still count.
struct Budget {
    std::uint64_t events = 50'000'000;
    Duration time = std::chrono::hours{24 * 365};
};

/// Owns the simulated clock and the agenda of future events. It takes the earliest event, moves the
/// clock to it, and hands it to a process, the network, a service or the fault injector. Nothing
/// else runs meanwhile, so a trial needs no locks and has no races of its own.
class EventLoop {
public:
    EventLoop(World& world, const Budget& budget) : world_(world), budget_(budget) {}

    /// Reorders events that are due at almost the same time, as the schedule says. Call this before
    /// `run`. Without a schedule, events run in the order of the agenda.
    void follow(const Schedule& schedule);
    /// Returns null if events run in the order of the agenda.
    Scheduler* scheduler() { return scheduler_ ? &*scheduler_ : nullptr; }

    /// Runs until the supervisor ends the trial, the budget is spent, or no event is left.
    Ending run(const Supervisor& supervisor);
    /// Like `run`, but stops after `events` events, and then returns nothing. A later call
    /// continues the trial.
    std::optional<Ending> run_for(std::uint64_t events, const Supervisor& supervisor);

    Instant now() const { return now_; }
    /// The number of events that have run.
    std::uint64_t events() const { return events_; }
    std::size_t paused_nodes() const { return paused_nodes_; }
    /// Whether all nodes are running, no request about a message is in flight, and no timed fault
    /// is left.
    bool is_calm() const;
    /// The fingerprint that the trial would have if it ended now, in this way.
    std::uint64_t fingerprint_if_ended(Ending ending) const;

    // The functions below are for the other classes of the engine.

    Agenda& agenda() { return agenda_; }
    const Agenda& agenda() const { return agenda_; }
    /// Adds an event that can be cancelled.
    Agenda::Handle schedule(const Agenda::Event& event) { return agenda_.schedule(event); }
    /// Adds an event that is due soon and is never cancelled. That is cheaper than `schedule`.
    void post(const Agenda::Event& event) { agenda_.post(event, agenda_.take_ticket()); }
    /// Replaces the node's one timer. `Instant::max()` cancels it.
    void move_timer(Node& node, Instant wanted);
    /// The network keeps the deadlines of requests off the agenda, because nearly all replies come
    /// in time. It calls this when its first deadline changes, so that the loop stops there.
    [[gnu::noinline]] void update_horizon();

    /// Pauses or unpauses a node. The events of a paused node wait in `Node::deferred`.
    void set_paused(Node& node, bool is_paused);
    /// Runs an event now, without counting it or moving the clock. The caller must have disabled
    /// the fast path.
    [[gnu::noinline]] void handle(const Agenda::Event& event);

    /// Whether the trial is over. Asks the supervisor, unless its `unfinished` rules that out.
    bool is_over() {
        if (now_ < unfinished_.until && *unfinished_.count != 0) return false;
        ending_ = supervisor_->ending(now_);
        return ending_.has_value();
    }
    /// Counts an event that the fast path handles, and moves the clock to it.
    void begin_event(Instant at) {
        ++events_;
        now_ = at;
    }

private:
    /// The slow way to take the next event. It is used if a request's deadline or the end of the
    /// time budget may come first, or if a Scheduler chooses the order. Returns null if no event is
    /// due within that budget.
    [[gnu::noinline]] const Agenda::Event* take_at_horizon();
    void dispatch(const Agenda::Event& event);
    /// Keeps the event for later, and returns true, if its node is paused.
    [[gnu::noinline]] bool defers(const Agenda::Event& event);
    NodeId owner_of(const Agenda::Event& event) const;
    Turn turn_of(const Agenda::Event& event) const;
    void ring_timer(const Agenda::Event& event);
    Concluded last_step(Ending ending) const;
    [[gnu::noinline]] Ending conclude(Ending ending);

    World& world_;
    Budget budget_;
    Agenda agenda_;
    std::optional<Scheduler> scheduler_;
    Instant now_{};
    std::uint64_t events_ = 0;
    std::size_t paused_nodes_ = 0;

    const Supervisor* supervisor_ = nullptr;
    Supervisor::Unfinished unfinished_;
    /// The supervisor's last answer. The fast path can get it before the loop does.
    std::optional<Ending> ending_;
    /// The event that `take_at_horizon` returns.
    Agenda::Event taken_;
};

}  // namespace redeliver::sim
