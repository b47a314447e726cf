#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "model/part.h"
#include "sim/world.h"

namespace redeliver::scenarios {

using model::Recording;

/// What the servers hold at one step.
struct StateSnapshot {
    sim::StepNumber after = sim::no_step;  ///< The last step whose effects are included.
    sim::Instant at{};
    std::vector<model::Table> tables = {};
    /// What the clock of each table's node shows, as the time since the trial began.
    std::map<std::string, sim::Duration> clocks = {};
};

/// A hash of a trial's current state. Trials in equal states continue in the same way, and get the
/// same verdicts.
class StateKey : public sim::StepSink {
public:
    virtual ~StateKey() = default;
    virtual std::uint64_t now() = 0;
};

/// The running instance of a system for one trial. Its world has the plan's faults scheduled, and
/// is ready to run.
class Deployment {
public:
    virtual ~Deployment() = default;

    virtual sim::World& world() = 0;
    virtual std::span<const model::Part* const> parts() const = 0;
    /// A counter that changes whenever the tables of a part may have changed.
    virtual std::uint64_t changes() const;
    /// Null if the system cannot tell when two states are the same.
    virtual std::unique_ptr<StateKey> make_state_key() { return nullptr; }
    /// Lets the system add its own notes to the recording. Call it before the trial runs.
    virtual void annotate(Recording& /*recording*/) {}
};

}  // namespace redeliver::scenarios
