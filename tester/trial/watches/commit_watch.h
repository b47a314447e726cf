#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "tester/trial/state/ledger.h"

namespace redeliver::tester {

/// Follows the steps of members of consumer groups: which commits they have tried, how long after
/// the work those come, and how long messages wait in retry topics.
class CommitWatch {
public:
    CommitWatch(TrialState& trial, const Ledger& ledger) : trial_(trial), ledger_(ledger) {}

    void note_step(const Messages& messages, const model::Request& request);
    /// An effect has shown, which is work too.
    void note_work() { last_work_ = trial_.time(); }

    /// Records whose commit a worker has sent since it last fetched them.
    const std::set<std::string>& offered() const { return offered_; }
    bool measures_retry_delay() const;

private:
    /// A message that a worker has produced to another topic.
    struct Forwarding {
        std::string topic;
        std::chrono::microseconds at{0};
        bool is_fetched = false;
    };

    void follow_forwarded(std::uint32_t message, const model::Request& request);

    TrialState& trial_;
    const Ledger& ledger_;
    std::set<std::string> offered_;
    std::map<std::uint32_t, Forwarding> forwarded_;
    std::chrono::microseconds last_work_{0};
};

}  // namespace redeliver::tester
