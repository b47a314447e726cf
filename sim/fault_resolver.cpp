#include "sim/fault_resolver.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/same_text.h"
#include "sim/world.h"

namespace redeliver::sim {

void FaultResolver::add_selector(std::string name, std::function<NodeId()> select) {
    selectors_.push_back({std::move(name), std::move(select)});
}

FaultTable::Armed FaultResolver::resolve(const Fault& fault, std::uint32_t number) const {
    for (const std::string& node : absent_)
        if (names_node(fault, node)) return {.number = number};
    FaultTable::Armed armed{.number = number, .what = fault.what};
    resolve_time(fault, armed);
    resolve_targets(fault, armed);
    const auto* const drift = std::get_if<ClockDrift>(&fault.what);
    if (drift != nullptr && (drift->gains > max_drift || drift->gains < -max_drift))
        throw PlanError(number, "a clock gains or loses half a second a second at most");
    if (armed.selector != 0 || applies_to(fault.what, armed.target)) return armed;
    const auto* const order = std::get_if<Order>(&fault.what);
    if (order == nullptr) throw PlanError(number, "a failover names the server that fails over");
    if (armed.target == NodeId::none)
        throw PlanError(number, "an order names the node that is told");
    throw PlanError(number,
                    fmt::format("'{}' does not know the order '{}'", fault.target, order->words));
}

void FaultResolver::resolve_time(const Fault& fault, FaultTable::Armed& armed) const {
    const bool is_drop = std::holds_alternative<Drop>(fault.what);
    if (const auto* const step = std::get_if<AtStep>(&fault.when)) {
        resolve_step(*step, armed);
    } else {
        armed.at = std::max(std::get<AtInstant>(fault.when).at, world_.now());
        if (fault.target.empty())
            throw PlanError(armed.number, "a fault at an instant names its target");
        if (is_drop)
            throw PlanError(armed.number, "a message is dropped at a step, not at an instant");
    }
    const bool is_on_the_wire = armed.point == Point::before_send ||
                                armed.point == Point::before_apply ||
                                armed.point == Point::after_apply;
    if (is_drop && !is_on_the_wire)
        throw PlanError(armed.number,
                        "a message is dropped before_send, before_apply or after_apply only");
}

void FaultResolver::resolve_step(const AtStep& step, FaultTable::Armed& armed) const {
    const auto& operations = world_.operations();
    const auto found = std::ranges::find_if(
        operations, [&](const std::string& each) { return same_text(each, step.operation); });
    if (found == operations.end())
        throw PlanError(armed.number, fmt::format("unknown operation '{}'", step.operation));
    armed.address.operation = static_cast<OperationKind>(found - operations.begin());
    if (const auto subject = parse_subject(world_.series(), step.subject)) {
        armed.address.subject = *subject;
    } else if (world_.text_series_ != 0 && !world_.find_node(step.subject)) {
        // A message name such as `o-1` gets its id only when the trial first uses it.
        armed.awaited = step.subject;
    } else {
        armed.address.subject = subject_of(resolve_node(step.subject, armed.number));
    }
    if (step.occurrence == 0) throw PlanError(armed.number, "occurrences are counted from 1");
    armed.address.occurrence = step.occurrence;
    armed.point = step.point;
    if (!step.node.empty()) armed.performer = resolve_node(step.node, armed.number);
}

void FaultResolver::resolve_targets(const Fault& fault, FaultTable::Armed& armed) const {
    const auto selector = std::ranges::find(selectors_, fault.target, &Selector::name);
    if (selector != selectors_.end())
        armed.selector = static_cast<std::uint32_t>(selector - selectors_.begin()) + 1;
    else if (!fault.target.empty())
        armed.target = resolve_node(fault.target, armed.number);
    const auto* const partition = std::get_if<Partition>(&fault.what);
    if (partition == nullptr || partition->to == all_other_nodes) return;
    armed.to = resolve_node(partition->to, armed.number);
    if (armed.to == armed.target)
        throw PlanError(armed.number, "a partition lies between two different nodes");
}

NodeId FaultResolver::resolve_node(const std::string& name, std::uint32_t number) const {
    if (const auto id = world_.find_node(name)) return *id;
    throw PlanError(number, fmt::format("unknown node or subject '{}'", name));
}

std::optional<NodeId> FaultResolver::select_target(const FaultTable::Armed& fault) const {
    const NodeId target = selectors_[fault.selector - 1].select();
    if (target == NodeId::none || !applies_to(fault.what, target)) return {};
    return target;
}

bool FaultResolver::applies_to(const What& what, NodeId target) const {
    if (std::holds_alternative<Failover>(what))
        return target != NodeId::none && world_.node(target).spec.service != nullptr;
    const auto* const order = std::get_if<Order>(&what);
    if (order == nullptr) return true;
    if (target == NodeId::none) return false;
    const Obedient* const obedient = world_.node(target).spec.obedient;
    return obedient != nullptr && obedient->understands(order->words);
}

}  // namespace redeliver::sim
