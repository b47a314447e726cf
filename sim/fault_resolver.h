#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/fault.h"
#include "sim/fault_table.h"

namespace redeliver::sim {

class World;

/// Checks the faults of a plan, and turns the names in them (of nodes, operations and messages)
/// into the ids of one world.
class FaultResolver {
public:
    /// `absent` lists nodes that this system lacks. A fault may name one, and then never fires.
    FaultResolver(const World& world, std::vector<std::string> absent)
        : world_(world), absent_(std::move(absent)) {}

    void add_selector(std::string name, std::function<NodeId()> select);

    /// `number` is the fault's position in the plan. Throws PlanError if the fault names an unknown
    /// operation, subject or node, or is impossible, such as a message that is dropped at an
    /// instant and not at a step.
    FaultTable::Armed resolve(const Fault& fault, std::uint32_t number) const;

    /// Resolves a target such as `leader` to the node that it means now. Returns nothing if it
    /// finds no node that the fault applies to.
    std::optional<NodeId> select_target(const FaultTable::Armed& fault) const;

private:
    struct Selector {
        std::string name;
        std::function<NodeId()> select;
    };

    void resolve_time(const Fault& fault, FaultTable::Armed& armed) const;
    void resolve_step(const AtStep& step, FaultTable::Armed& armed) const;
    void resolve_targets(const Fault& fault, FaultTable::Armed& armed) const;
    NodeId resolve_node(const std::string& name, std::uint32_t number) const;
    bool applies_to(const What& what, NodeId target) const;

    const World& world_;
    std::vector<std::string> absent_;
    std::vector<Selector> selectors_;
};

}  // namespace redeliver::sim
