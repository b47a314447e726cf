#pragma once

#include <cstddef>
#include <vector>

#include "tester/trial/publisher.h"
#include "tester/trial/state/timeline.h"
#include "tester/trial/state/trial_state.h"
#include "tester/trial/supervisor.h"

namespace redeliver::tester {

/// Restarts one worker after the other, for `rolling deployment` and `deployment`.
class Rollout {
public:
    Rollout(TrialState& trial, Timeline& timeline, Publisher& publisher, Supervisor& supervisor)
        : trial_(trial), timeline_(timeline), publisher_(publisher), supervisor_(supervisor) {}

    /// Takes over the messages that have yet to be published.
    void begin();
    /// Begins without any messages.
    void restart_all();
    /// Sends the next worker SIGTERM, and publishes its share of the messages. Call it while no
    /// worker starts or leaves. Returns false if all have been replaced.
    bool proceed();

private:
    TrialState& trial_;
    Timeline& timeline_;
    Publisher& publisher_;
    Supervisor& supervisor_;
    std::vector<std::size_t> old_workers_;
    Messages messages_;
};

}  // namespace redeliver::tester
