#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/event.h"
#include "sim/fault_effects.h"
#include "sim/fault_resolver.h"
#include "sim/fault_table.h"
#include "sim/process.h"

namespace redeliver::sim {

/// Decides when the faults of a plan fire, and when everything is repaired. FaultEffects carries
/// them out.
///
/// A fault such as "crash before XACK" fires on the worker's own stack, but a process cannot kill
/// itself. So the fault is only noted as pending, the process switches to the event loop, and
/// `apply_pending` crashes the node from there.
class FaultInjector {
public:
    /// `absent` lists nodes that this system lacks. A fault may name one, and then never fires.
    FaultInjector(World& world, std::vector<std::string> absent)
        : world_(world), resolver_(world, std::move(absent)), effects_(world, table_) {}

    /// With `after_last_fault`, a fault that outlasts `faults_until` postpones the repair.
    enum class Repair : std::uint8_t { on_time, after_last_fault };
    /// Arms the plan. At `faults_until`, everything is repaired, and the faults that have not fired
    /// expire. Throws PlanError for a fault that names an unknown operation, subject or node.
    void arm(const FaultPlan& plan, Instant faults_until, Repair repair = Repair::on_time);
    /// The time at which all faults end (the repair). A fault that fires later may postpone it: see
    /// Repair.
    const Instant& repair_time() const { return repair_time_; }
    /// When the faults that have fired so far are over. `Instant::min()` if none has fired.
    Instant last_fault_end() const { return std::min(last_fault_end_, repair_time_); }
    /// How many faults the repair has ended early.
    std::uint32_t faults_cut_short() const;

    /// True until the request or work at which the plan's last fault fires has begun. Until then,
    /// the trial has run as it would without that fault, so it can resume from a checkpoint.
    bool is_before_last_fault();
    /// Replaces the plan's last fault, which must not have fired. Throws PlanError as `arm` does.
    void replace_last_fault(const Fault& fault);
    /// `from` is a step of a handler in a `pipeline` story. Moves each Drop fault at that step to
    /// the request that the step sends, which is the next `request` about the same message.
    void redirect_drops(const Address& from, OperationKind request);

    FaultTable& table() { return table_; }
    const FaultTable& table() const { return table_; }
    FaultResolver& resolver() { return resolver_; }
    FaultEffects& effects() { return effects_; }

    /// What the faults at one injection point do to the request or work that is in progress.
    struct Injection {
        /// The fault that drops the request or the reply.
        std::uint32_t dropped_by = no_fault;
        /// The fault that makes a handler's step fail.
        std::uint32_t failed_by = no_fault;
        /// Whether the operation's server crashes or fails over.
        bool breaks_server = false;
        /// The step at which the last of these faults fired.
        StepNumber because = no_step;

        bool drops_message() const { return dropped_by != no_fault; }
    };
    /// Fires and applies the faults at this point of the calling process's operation. Does not
    /// return if one of them crashes the caller.
    [[gnu::noinline]] Injection inject_in_process(Process& self, const Address& address,
                                                  Point point);
    /// Fires the faults at a point on the server's side. The caller carries out a drop. Other
    /// faults stay pending until `apply_pending`.
    Injection inject_at_server(const Address& address, NodeId client, NodeId server, Point point);

    /// Makes a crash pending that is not in the plan, as when a message kills its worker.
    void crash_soon(NodeId node, const Crash& how);
    /// Applies the pending faults and crashes. The event loop does so after each event.
    [[gnu::noinline]] void apply_pending();

    /// Handles an event that starts or ends a fault.
    void handle(const Agenda::Event& event);

private:
    struct Fired {
        std::uint32_t fault;
        NodeId target;
        StepNumber step;
    };

    /// Records that the fault has fired. Returns nothing if its target is a selector, such as
    /// `leader`, that matches no node.
    std::optional<Fired> fire(FaultTable::Armed& fault, NodeId performer, Subject subject);
    void fire_timed(std::uint32_t number);
    void add_pending(const Fired& fired);
    void apply(const Fired& fired);
    void repair();

    World& world_;
    FaultTable table_;
    FaultResolver resolver_;
    FaultEffects effects_;
    std::vector<Fired> pending_;
    std::vector<std::pair<NodeId, Crash>> pending_crashes_;
    Instant repair_time_{};
    Instant last_fault_end_ = Instant::min();
    Repair repair_ = Repair::on_time;
    /// The faults that have fired, and would last beyond the repair.
    std::uint32_t overlong_faults_ = 0;
};

}  // namespace redeliver::sim
