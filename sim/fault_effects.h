#pragma once

#include <cstdint>
#include <vector>

#include "sim/event.h"
#include "sim/fault_table.h"
#include "sim/node.h"
#include "sim/process.h"

namespace redeliver::sim {

/// Does to the nodes and the network what a fault says, and undoes it when the fault ends.
///
/// A search reports how many faults have changed something, so each effect is noted in the fault
/// table. A crash is noted at once. A partition is noted only when it stops a message.
class FaultEffects {
public:
    FaultEffects(World& world, FaultTable& table) : world_(world), table_(table) {}

    /// Starts the fault with this position in the plan.
    void begin(std::uint32_t number, NodeId target);
    /// Handles an event that ends a fault, or an admin command that a pause has delayed.
    void handle(const Agenda::Event& event);
    /// Ends every fault that is still in force, and restarts dead nodes. `healed` is the step that
    /// causes this.
    void end_all(StepNumber healed);

    /// Crashes the node, and schedules its restart. Returns false if the node is already dead.
    bool crash(NodeId id, const Crash& how);
    /// Records that a pause or a slowdown holds up the process's current operation.
    void stall(Process& process, StepNumber because);
    /// How long this work takes on the node now.
    Duration slowed(NodeId id, Duration work);

private:
    // The functions below that return bool return true if the fault has had an immediate effect.
    void restart(NodeId id);
    void pause(NodeId id, Duration lasts, std::uint32_t fault);
    void resume(NodeId id);
    void slow(NodeId id, const Slow& how, std::uint32_t fault);
    void end_slow(NodeId id);
    /// Cuts `from` off from `to`, or from all other nodes if `to` is NodeId::none.
    bool partition(NodeId from, NodeId to, const Partition& how, std::uint32_t fault);
    bool partition_one_way(NodeId from, NodeId to, Duration lasts, std::uint32_t fault);
    void heal_partition(NodeId from, NodeId to, Instant by);
    void delay(NodeId id, const Latency& how, std::uint32_t fault);
    void end_delay(NodeId id, Instant by);
    bool step_clock(NodeId id, Duration by);
    bool drift(NodeId id, const ClockDrift& how);
    void end_drift(NodeId id);
    void set_drift(Node& node, std::int32_t drift_ppm);
    bool fail_over(NodeId id, Duration lag);
    bool run_admin_command(std::uint32_t fault, NodeId id);
    void end_admin_command(std::uint32_t fault);
    /// Drops the node's lasting admin commands without undoing them. A node that crashes or fails
    /// over has lost them anyway.
    void forget_admin_commands(NodeId id);

    template <Payload P>
    StepNumber record(NodeId id, const P& what);
    Agenda::Handle schedule(Instant instant, EventKind kind, NodeId id);

    World& world_;
    FaultTable& table_;
    /// The admin commands that are still in force, by their positions in the plan.
    std::vector<std::uint32_t> lasting_commands_;
};

}  // namespace redeliver::sim
