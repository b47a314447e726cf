#pragma once

#include <map>
#include <optional>
#include <vector>

#include "scenarios/pipeline/design.h"
#include "sim/world.h"

namespace redeliver::pipeline {

std::vector<scenarios::HandlerStep> steps_to_pin(const Design& design);

/// Fires the faults that a plan pins before or after the steps of handlers.
class PinnedSteps {
public:
    /// Gives each such step an operation in the world. Call it after all servers have theirs.
    void find(const Design& design, const sim::FaultPlan& faults, sim::World& world);

    /// Both are for the process that runs the step. Nothing if no fault is pinned to it.
    std::optional<sim::Address> before(const Step& step, MessageId message) const;
    static void after(const sim::Address& address);

private:
    struct Pinned {
        sim::OperationKind operation = 0;
        /// What the step sends, which a fault can drop.
        std::optional<sim::OperationKind> request = {};
    };
    std::map<const Step*, Pinned> steps_;
};

}  // namespace redeliver::pipeline
