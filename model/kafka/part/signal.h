#pragma once

#include <vector>

#include "sim/world.h"

namespace redeliver::model::kafka {

/// A condition variable for the processes of one node. A trial may end while processes wait for it.
class Signal {
public:
    /// Returns at the next `notify`, or at the deadline.
    void wait(sim::Process& self, sim::Instant deadline = sim::Instant::max()) {
        const struct Waiting {
            Signal& signal;
            sim::Process& self;
            bool was_background = self.set_background(true);
            ~Waiting() {
                std::erase(signal.waiting_, &self);
                self.set_background(was_background);
            }
        } waiting{*this, self};
        waiting_.push_back(&self);
        if (deadline == sim::Instant::max())
            self.wait_until_signalled();
        else if (!self.wait_for_signal_until(deadline))
            return;
        self.world().set_cause(cause_);
    }

    void notify() {
        for (sim::Process* const process : waiting_) {
            cause_ = process->world().cause();
            process->world().signal(*process);
        }
        waiting_.clear();
    }

private:
    std::vector<sim::Process*> waiting_;
    sim::StepNumber cause_ = sim::no_step;
};

}  // namespace redeliver::model::kafka
