#pragma once

#include <cstdint>
#include <exception>
#include <utility>

#include "sim/event_loop.h"
#include "sim/process.h"

namespace redeliver::sim {

/// Lets a process handle the events that it is waiting for, on its own stack.
///
/// When a worker sends XACK, the next two events are usually the request's arrival at Redis and the
/// reply's arrival at the worker. To switch to the event loop and back would cost more than both.
/// So the worker advances the clock and calls Redis itself, as long as no other event is due first.
/// The trial has the same steps and the same number of events either way.
class FastPath {
public:
    explicit FastPath(EventLoop& loop) : loop_(loop) {}

    /// Calls `handle_events`, during which `Process::current()` is null, as it is in the loop.
    /// Returns the result of `handle_events`: true if the process's wait is over. Otherwise the
    /// process must switch to the loop, which also rethrows an exception of `handle_events`.
    template <class HandleEvents>
    bool run(Process& self, HandleEvents handle_events);

    /// Ends the current event, and begins one at `instant`. The caller must know that no other
    /// event is due first. Returns false, and does not move the clock, if the loop has to take
    /// over.
    bool advance_to(Instant instant) {
        if (loop_.events() >= last_event_ || needs_loop_) return false;
        if (loop_.is_over()) [[unlikely]] {
            needs_loop_ = true;
            return false;
        }
        loop_.begin_event(instant);
        return true;
    }

    /// Ends the sleep that the process has just begun, if its wake-up is the next event.
    bool finish_sleep(Process& self);

    /// Processes may handle events until the trial has had this many.
    void allow_until(std::uint64_t last_event) { last_event_ = last_event; }

    /// Turns the fast path off for this object's lifetime. Some events, such as the end of a pause,
    /// run a process and then do more. That process must not move the clock.
    class Disabled {
    public:
        explicit Disabled(FastPath& path)
            : path_(path), last_event_(std::exchange(path.last_event_, 0)) {}
        Disabled(const Disabled&) = delete;
        Disabled& operator=(const Disabled&) = delete;
        ~Disabled() { path_.last_event_ = last_event_; }

    private:
        FastPath& path_;
        std::uint64_t last_event_;
    };

    /// Whether a fault is pending, the trial is over, or an exception waits for the loop. One flag
    /// stands for all three, because it is tested after every event.
    bool needs_loop() const { return needs_loop_; }
    void set_needs_loop(bool is_needed) { needs_loop_ = is_needed; }
    /// Throws what `run` has caught, if it has caught anything.
    void rethrow_failure() {
        if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
    }

private:
    EventLoop& loop_;
    std::uint64_t last_event_ = 0;
    bool needs_loop_ = false;
    std::exception_ptr failure_;
};

template <class HandleEvents>
bool FastPath::run(Process& self, HandleEvents handle_events) {
    self.begin_waiting();
    self.is_on_fast_path_ = true;
    bool is_over = false;
    try {
        is_over = handle_events();
    } catch (...) {
        // A server's exception must not unwind the client's code, whose stack it only borrows.
        failure_ = std::current_exception();
        needs_loop_ = true;
    }
    self.is_on_fast_path_ = false;
    if (is_over) self.end_waiting();
    return is_over;
}

}  // namespace redeliver::sim
