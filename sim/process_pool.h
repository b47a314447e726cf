#pragma once

#include <cstddef>
#include <exception>
#include <memory>
#include <span>
#include <vector>

#include "sim/event.h"
#include "sim/fiber.h"
#include "sim/node.h"
#include "sim/process.h"
#include "sim/scheduler.h"

namespace redeliver::sim {

/// A process that the clock will wake.
struct Sleeper {
    Instant wakes_at;
    /// When the process last sent a request or began to wait for a signal. A process that only
    /// sleeps and works cannot learn of new work, so it is still busy with what it had then.
    Instant polled_at;
    /// When its Process::work began. `Instant::max()` if the process is not working.
    Instant working_since;
};

/// Starts, wakes and kills the processes of a world. The object of a finished process is reused.
///
/// A wait can have several events that would end it, such as a reply and a deadline. Each carries
/// the number of the wait, which the process increments when it wakes, so later ones do nothing.
class ProcessPool {
public:
    ProcessPool(World& world, StackPool& stacks);

    /// Creates Process objects in advance, until the pool has `count`.
    void reserve(std::size_t count);
    /// Starts a process on the node. It first runs in a later event, at the current instant.
    Process& spawn(Node& node, Body body);

    /// Begins a sleep that ends at `instant`.
    void schedule_wake(Process& process, Instant instant);
    /// Begins a wait, and reserves a place in the order of events for its deadline.
    Agenda::Ticket begin_wait(Process& process);
    /// Makes the wait from `begin_wait` time out at `instant`. A sim::Schedule can delay a wake-up,
    /// but never a deadline.
    Agenda::Handle schedule_deadline(Process& process, Instant instant, Agenda::Ticket ticket);
    /// Ends the process's wait after the current event.
    void signal(Process& process);
    /// Ends the process's wait within the current event.
    void signal_now(Process& process) { resume(process, Process::Wake::signal); }
    /// Handles a `wake`, `deadline` or `signal` event.
    void wake(const Agenda::Event& event);

    /// At the end of a trial, wakes the node's processes that can return by themselves: those in
    /// Process::wait_for_signal, and those that have called Process::goes_on.
    void close_idle(Node& node);
    /// Kills all processes of the node. Returns the first exception that one of them has ended
    /// with, or null.
    [[nodiscard]] std::exception_ptr kill_all(Node& node);

    /// The process that a `wake`, `deadline` or `signal` event is for.
    const Process& owner_of(const Agenda::Event& event) const { return *processes_[event.index]; }
    /// Whether the wait that such an event would end is already over.
    bool is_stale(const Agenda::Event& event) const {
        const Process& process = owner_of(event);
        return process.is_over_ || process.wait_generation_ != event.extra;
    }
    /// The processes that sleep, work, or wait for a signal with a deadline. Those in the
    /// background (see Process::set_background) are left out.
    std::vector<Sleeper> sleepers() const;
    Turn turn_of(const Agenda::Event& event) const;

    /// The used part of each stack, for a checkpoint. Call this only between two events.
    std::vector<std::span<std::byte>> stacks_in_use() const;

private:
    [[gnu::noinline]] void add_process();
    void resume(Process& process, Process::Wake how);
    /// Deals with a process that has returned, or has stopped only for a fault to be applied.
    [[gnu::noinline]] void follow_up(Process& process);
    void kill(Process& process);
    /// Makes a finished process reusable, and returns the exception that it has ended with.
    std::exception_ptr release(Process& process);

    World& world_;
    StackPool& stacks_;
    std::vector<std::unique_ptr<Process>> processes_;
    std::vector<Process*> free_;
};

}  // namespace redeliver::sim
