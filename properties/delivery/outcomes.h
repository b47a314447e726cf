#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/time.h"

namespace redeliver::properties {

/// How long messages waited for their answers, to two digits and rounded up, so that as many as
/// there are take little room and sums are the same in any order.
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
    /// Answered or not.
    std::uint64_t messages() const;
    std::uint64_t unanswered() const { return unanswered_; }
    const std::vector<Answered>& answered() const { return answered_; }

    /// What so many percent of the messages waited at most. Nothing when that includes one that was
    /// never answered, or when there were no messages.
    std::optional<sim::Duration> percentile(std::uint32_t percent) const;

private:
    std::vector<Answered> answered_;  // The shortest wait first.
    std::uint64_t unanswered_ = 0;
};

/// What became of the messages of a trial, or of many, under whichever run ids.
struct Outcomes {
    std::uint64_t messages = 0;
    std::uint64_t lost = 0;  ///< Accepted, and neither answered nor failed.
    std::uint64_t answered_twice = 0;
    std::uint64_t worked_twice = 0;  ///< Started again though the work had not failed.
    std::uint64_t redelivered = 0;
    std::uint64_t unawaited = 0;  ///< Nobody has said what must come of them.
    Waits waits;                  ///< Of all that can be answered.
    /// The most executions of any one poison message. Only the chat back end counts them.
    std::uint64_t poison_executions = 0;

    void add(const Outcomes& others);
};

}  // namespace redeliver::properties
