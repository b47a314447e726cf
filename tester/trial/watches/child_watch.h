#pragma once

#include <cstddef>
#include <map>

#include "tester/trial/state/trial_state.h"

namespace redeliver::tester {

/// Finds workers that go on without one of their child processes, such as a scheduler.
class ChildWatch {
public:
    explicit ChildWatch(TrialState& trial) : trial_(trial) {}

    /// Call it while the workers are idle, before a fault.
    void count();
    /// Call it when the trial is over. It fills in `Record::lack_child`.
    void find_missing();

private:
    TrialState& trial_;
    std::map<ClientId, std::size_t> counts_;
};

}  // namespace redeliver::tester
