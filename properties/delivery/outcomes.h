#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/time.h"

namespace redeliver::properties {

/// A histogram of waiting times, such as how long messages waited for their answers. Times are
/// rounded up to two significant digits. This keeps the histogram small, and merging gives the same
/// result in any order.
class Waits {
public:
    struct Answered {
        sim::Duration waited;
        std::uint64_t messages;
    };

    void add(sim::Duration waited);
    void add_unanswered(std::uint64_t messages = 1) { unanswered_ += messages; }
    void count(sim::Duration rounded, std::uint64_t messages);
    void add(const Waits& others);
    /// The number of messages, including unanswered ones.
    std::uint64_t messages() const;
    std::uint64_t unanswered() const { return unanswered_; }
    const std::vector<Answered>& answered() const { return answered_; }

    /// Returns a percentile of the waiting times. Returns nothing if it falls on a message that was
    /// never answered, or if there are no messages.
    std::optional<sim::Duration> percentile(std::uint32_t percent) const;

private:
    std::vector<Answered> answered_;  // The shortest wait first.
    std::uint64_t unanswered_ = 0;
};

/// Counts of message outcomes, for one trial or summed over many. A message counts once, even if
/// retries gave it several run ids.
struct Outcomes {
    std::uint64_t messages = 0;
    std::uint64_t lost = 0;  ///< Messages that should have been processed, and were not.
    std::uint64_t answered_twice = 0;
    std::uint64_t worked_twice = 0;  ///< Started again though the work had not failed.
    std::uint64_t redelivered = 0;
    std::uint64_t unawaited = 0;  ///< Messages for which no promise demands any result.
    Waits waits;                  ///< How long the messages waited for their answers.
    /// The most executions of any one poison message. Only the chat back end counts them.
    std::uint64_t poison_executions = 0;

    void add(const Outcomes& others);
};

}  // namespace redeliver::properties
