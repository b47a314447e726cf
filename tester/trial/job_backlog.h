#pragma once

#include <optional>
#include "tester/trial/caller.h"

namespace redeliver::tester {

/// The fault `backlog`: keeps a service from taking jobs until two requests have queued theirs.
class JobBacklog {
public:
    JobBacklog(TrialState& trial, const Caller& caller) : trial_(trial), caller_(caller) {}

    /// Whether this connection's request would take a job, and must wait.
    bool holds(ConnectionId id);
    /// Whether both requests have ended, and their jobs get a moment to reach the queue.
    bool is_filling() const;

private:
    bool is_fetch(ConnectionId id) const;
    bool is_over() const;

    TrialState& trial_;
    const Caller& caller_;
    std::optional<std::chrono::microseconds> held_since_;
    bool is_released_ = false;
};

}  // namespace redeliver::tester
