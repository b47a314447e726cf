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

/// Starts, wakes and kills the processes of a world. The object of a finished process is reused.
///
/// A wait can have several events that would end it, such as a reply and a deadline. Each carries
/// the number of the wait, which the process increments when it wakes, so later ones do nothing.
class ProcessPool {
public:
    ProcessPool(World& world, StackPool& stacks);

    /// Creates so many processes in advance.
    void reserve(std::size_t count);
    /// The process first runs as an event of the current instant.
    Process& spawn(Node& node, Body body);

    /// Begins a sleep that ends at `instant`.
    void schedule_wake(Process& process, Instant instant);
    /// Begins a wait, and reserves a place in the order of events for its deadline.
    Agenda::Ticket begin_wait(Process& process);
    /// Ends that wait at `instant`. A schedule can delay a wake-up, but never a deadline.
    Agenda::Handle schedule_deadline(Process& process, Instant instant, Agenda::Ticket ticket);
    /// Ends the process's wait after the current event.
    void signal(Process& process);
    /// Ends the process's wait within the current event.
    void signal_now(Process& process) { resume(process, Process::Wake::signal); }
    /// Handles a `wake`, `deadline` or `signal` event.
    void wake(const Agenda::Event& event);

    /// Lets those processes of the node return that have asked to be told when the trial ends.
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
    /// Whether the event ends a sleep or an alarm that a trial has to wait for.
    bool ends_foreground_sleep(const Agenda::Event& event) const;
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
