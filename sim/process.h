#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "sim/agenda.h"
#include "sim/choices.h"
#include "sim/fault.h"
#include "sim/fiber.h"
#include "sim/happenings.h"
#include "sim/operation.h"
#include "sim/step.h"

namespace redeliver::sim {

class World;
class Process;

/// What a process does: straight-line code that blocks.
using Body = std::function<void(Process&)>;

/// Thrown out of a blocking call when the process is killed. Deliberately no std::exception.
///
/// A `catch (...)` that does not rethrow it ends all the same with it: it throws itself anew where
/// the handler ends, so that code which survives every error of its own dies as `kill -9` would
/// have it, and its author need know nothing of this.
class Killed {
public:
    explicit Killed(Process& who) : who_(&who) {}
    Killed(const Killed&) = delete;
    Killed& operator=(const Killed&) = delete;
    ~Killed() noexcept(false);

private:
    friend class Process;

    mutable Process* who_;  // Null once it has reached the end of the process.
};

/// One thread of straight-line code on a node, on its own stack.
///
/// It runs until it blocks; nothing else runs meanwhile. When its node crashes, the blocking call
/// throws `Killed`; while that unwinds, calls that would block return at once, requests are refused
/// and nothing is recorded.
class Process {
public:
    explicit Process(World& world, std::uint32_t index) : world_(world), index_(index) {}
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;

    /// The one that runs now on this thread; null outside of all.
    static Process* current() {
        return current_ != nullptr && current_->is_on_fast_path_ ? nullptr : current_;
    }
    /// Whose stack this thread is on: servers and supervisors may run on that of one that waits.
    static const Process* on_stack() { return current_; }

    World& world() const { return world_; }
    NodeId node() const { return node_; }
    /// The name of the node.
    std::string_view name() const;
    /// How often the node has crashed so far.
    std::uint32_t incarnation() const { return actor_->incarnation; }

    /// The world's instant: for deadlines and records, not for what production code could read.
    Instant now() const;
    /// What the node's own clock shows.
    WallTime wall_now() const;

    void sleep_for(Duration duration);
    [[gnu::noinline]] void sleep_until(Instant instant);

    /// Works for so long (longer on a slowed node) on something: an operation of its own, with
    /// points `start`, `middle` and `end` at which a fault can strike.
    void work(OperationKind operation, Subject subject, Duration duration);

    /// Blocks until `World::signal` is called for this process; false when the trial is over
    /// instead, and the process should return.
    bool wait_for_signal();
    /// The same with a deadline; false when that came first.
    bool wait_for_signal_until(Instant deadline);
    /// The same, but it is killed when the trial is over.
    void wait_until_signalled();

    /// Reports a step of this node, caused by the last thing that happened to this process.
    template <Payload P>
    StepNumber record(Subject subject, const P& what);

    /// The process crashes its own node: what it does is deadly. Does not return.
    [[noreturn]] void die(const Crash& how);

    /// False when the trial is over. Whoever asks is not interrupted then, which costs as much as a
    /// thousand steps, but returns from what it waits for, and should return itself.
    bool goes_on() {
        heeds_end_ = true;
        return !dying_;
    }

    /// Starts another process on the same node, at once but not before this one blocks.
    void spawn(Body body);

    /// A trial does not wait for the sleeps and deadlines of a process that is in the background,
    /// such as one that sends heartbeats. Returns what was set before.
    bool set_background(bool is_background) { return std::exchange(is_background_, is_background); }

    bool is_dying() const { return dying_; }

    /// Whether this address lies past the end of its stack.
    bool is_past_stack(const void* address) const { return fiber_.is_past_stack(address); }

private:
    friend class FastPath;
    friend class FaultEffects;
    friend class FaultInjector;
    friend class ProcessPool;
    friend class Network;
    friend class Killed;

    enum class Wake : std::uint8_t { timer, signal, closing };

    /// Lets the process run until it blocks or is over.
    void go_on();
    /// Remembers the process's last step, while other code runs.
    void begin_waiting();
    /// Makes that step the cause of the next, and disarms the other events that would end the wait.
    void end_waiting();
    /// Gives control back until something wakes the process. Throws Killed when that is death.
    Wake park();
    /// The same for one that lives, runs, and has noted its last step.
    Wake give_way();
    /// Whether a call has to do nothing, because the process is dying and unwinds. Throws Killed
    /// where something has swallowed its death.
    bool is_refused() { return dying_ && refuse(); }
    [[gnu::noinline]] bool refuse();
    Agenda::Handle deadline_at(Instant instant);
    static void run_body(void* process);

    World& world_;
    std::uint32_t index_;
    NodeId node_ = NodeId::none;
    const Actor* actor_ = nullptr;  // That node, as steps name it.
    Body body_;
    Fiber fiber_;
    Address doing_{};  // The operation it is in, for the record of a crash; kind 0 is none.
    bool is_doing_ = false;
    CutAt doing_phase_ = CutAt::unsent;
    StepNumber last_step_ = no_step;
    Instant polled_at_ = Instant::min();  // See Sleeper.
    Instant work_began_{};
    std::uint32_t wait_generation_ = 0;
    Wake woken_by_ = Wake::timer;
    bool dying_ = false;
    bool is_over_ = true;
    bool may_close_ = false;      // It waits for nothing but a signal: it returns when asked to.
    bool must_continue_ = false;  // A strike is to be carried out; then it goes on.
    bool heeds_end_ = false;      // It asks whether to go on.
    bool is_on_fast_path_ = false;
    bool has_alarm_ = false;  // Its deadline is its own, and no request's.
    bool is_background_ = false;
    bool returns_once_ = false;   // From what it waits for, though it is dying.
    std::uint32_t refusals_ = 0;  // Calls since it was killed.
    std::exception_ptr failure_;

    [[gnu::tls_model("initial-exec")]] static inline thread_local Process* current_ = nullptr;
};

}  // namespace redeliver::sim
