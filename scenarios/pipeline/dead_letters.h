#pragma once

#include <set>
#include <string>
#include <utility>

#include "scenarios/pipeline/design.h"
#include "sim/world.h"

namespace redeliver::pipeline {

/// Each message with the consumer groups that have given up on it.
using DeadLetterOwners = std::set<std::pair<MessageId, std::string>>;

/// Decides which effects a dead letter stands in for: only those that its own group leads to.
class DeadLetters final : private sim::StepSink {
public:
    /// Adds the dead letters of the broker to `owners`, before any promise sees them.
    DeadLetters(const Design& design, DeadLetterOwners& owners, sim::World& world);

    /// `effect` is a table or a service.
    bool excuse(MessageId message, const std::string& effect) const;

private:
    void observe(const sim::Step& step) override;

    const Design& design_;
    DeadLetterOwners& owners_;
    const sim::World& world_;
};

}  // namespace redeliver::pipeline
