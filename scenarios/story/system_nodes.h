#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "model/actor_steps.h"
#include "model/part.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/node_names.h"
#include "scenarios/story/scenario.h"
#include "sim/happenings.h"

namespace redeliver::scenarios {

using model::Thresholds;

/// A node of a system.
struct Member {
    std::string name;
    Role role = Role::nobody;
    const model::PartInfo* part = nullptr;
    const model::OrderInfo* orders = nullptr;  ///< Its admin commands. Null if it accepts none.
};

/// What a system consists of, and where faults can be injected into it.
class SystemNodes {
public:
    virtual ~SystemNodes() = default;

    /// The kinds of broker and database that the system uses.
    virtual std::span<const model::PartInfo* const> parts() const = 0;
    /// The kinds of step of the system and of its brokers and databases.
    virtual const model::StepTable& steps() const = 0;
    /// The kinds of step that count as activity. Unless the workload has `arrivals`, the time of a
    /// random fault is chosen up to the last such step of the baseline trial.
    virtual sim::KindMask activity() const { return sim::kinds_of<sim::Sent, model::WorkStarted>; }
    /// The system's own faults, beyond those of the engine and of its brokers and databases.
    virtual std::span<const FaultInfo> faults() const { return {}; }
    /// The stream, group and table that admin commands act on. A search injects admin commands by
    /// default only into a system that names them.
    virtual std::optional<model::AdminTargets> admin_targets() const { return {}; }

    /// The system's nodes, in the order of their ids.
    virtual std::vector<Member> members(const Scenario& scenario) const = 0;
    /// The selectors of the system's brokers and databases. A selector, such as `leader`, is a
    /// fault target that is resolved to a node when the fault fires.
    virtual std::vector<std::string> selectors(const Scenario&) const { return {}; }
    /// The names of the operations that actors can perform, indexed by operation number.
    virtual std::vector<std::string> operations(const Scenario& scenario) const = 0;
    virtual Thresholds thresholds(const Scenario& scenario) const = 0;
};

}  // namespace redeliver::scenarios
