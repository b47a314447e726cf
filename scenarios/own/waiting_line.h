#pragma once

#include <deque>
#include <memory>

#include "sim/process.h"
#include "sim/world.h"

namespace redeliver::own {

/// A FIFO wait queue of simulated processes, like a condition variable. A process that dies is
/// removed from the queue.
class WaitingLine {
public:
    /// Blocks until this process is woken. A killed process that is unwinding returns at once, so a
    /// loop around this call must check `is_dying()`.
    void wait() {
        wait_with([](sim::Process& self) { self.wait_until_signalled(); });
    }
    /// Like `wait`, but returns false if the deadline passes before the process is woken.
    bool wait_until(sim::Instant deadline) {
        return wait_with([&](sim::Process& self) { self.wait_for_signal_until(deadline); });
    }

    void wake_one() {
        if (waiting_.empty()) return;
        const std::shared_ptr<Waiter> first = waiting_.front();
        waiting_.pop_front();
        first->is_woken = true;
        first->who->world().signal(*first->who);
    }
    void wake_all() {
        while (!waiting_.empty()) wake_one();
    }

private:
    struct Waiter {
        sim::Process* who = nullptr;
        bool is_woken = false;
    };

    template <class Block>
    bool wait_with(Block block) {
        sim::Process& self = *sim::Process::current();
        const auto waiter = std::make_shared<Waiter>(Waiter{.who = &self});
        waiting_.push_back(waiter);
        const struct Leaving {
            WaitingLine& line;
            const std::shared_ptr<Waiter>& waiter;
            ~Leaving() { std::erase(line.waiting_, waiter); }
        } leaving{*this, waiter};
        block(self);
        return waiter->is_woken;
    }

    std::deque<std::shared_ptr<Waiter>> waiting_;
};

/// A mutex for simulated processes. It guards what only one can use at a time, such as a
/// connection.
class OneAtATime {
public:
    void enter() {
        while (is_taken_ && !sim::Process::current()->is_dying()) line_.wait();
        is_taken_ = true;
    }
    void leave() {
        is_taken_ = false;
        line_.wake_one();
    }

    /// Holds the mutex for its lifetime, like std::lock_guard.
    class Turn {
    public:
        explicit Turn(OneAtATime& of) : of_(of) { of_.enter(); }
        Turn(const Turn&) = delete;
        Turn& operator=(const Turn&) = delete;
        ~Turn() { of_.leave(); }

    private:
        OneAtATime& of_;
    };

private:
    bool is_taken_ = false;
    WaitingLine line_;
};

}  // namespace redeliver::own
