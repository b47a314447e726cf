#include "sim/fault_injector.h"

#include "sim/world.h"

namespace redeliver::sim {

void FaultInjector::arm(const FaultPlan& plan, Instant faults_until, Repair repair) {
    repair_ = repair;
    repair_time_ = faults_until;
    table_.reserve(plan.size());
    for (std::uint32_t number = 0; number < plan.size(); ++number) {
        table_.add(resolver_.resolve(plan[number], number));
        if (const auto due = table_[number].at)
            world_.loop().schedule(make_event(*due, EventKind::timed_fault, number));
    }
    world_.loop().schedule(make_event(faults_until, EventKind::heal, 0));
}

std::uint32_t FaultInjector::faults_cut_short() const {
    return world_.now() < repair_time_ ? 0 : overlong_faults_;
}

bool FaultInjector::is_before_last_fault() {
    const FaultTable::Armed& last = table_[table_.size() - 1];
    return !last.is_spent &&
           world_.performed(last.address.subject, last.address.operation) < last.address.occurrence;
}

void FaultInjector::replace_last_fault(const Fault& fault) {
    table_.replace_last(resolver_.resolve(fault, static_cast<std::uint32_t>(table_.size() - 1)));
}

void FaultInjector::redirect_drops(const Address& from, OperationKind request) {
    table_.redirect_drops(from,
                          {request, from.subject, world_.performed(from.subject, request) + 1});
}

std::optional<FaultInjector::Fired> FaultInjector::fire(FaultTable::Armed& fault, NodeId performer,
                                                        Subject subject) {
    if (fault.selector != 0) {
        const std::optional<NodeId> selected = resolver_.select_target(fault);
        fault.target = selected.value_or(NodeId::none);
        fault.has_fired = selected.has_value();
        if (!selected) return {};
    }
    last_fault_end_ = std::max(last_fault_end_, world_.now() + length_of(fault.what));
    const NodeId target = fault.target == NodeId::none ? performer : fault.target;
    return Fired{fault.number, target,
                 world_.record(target, subject, FaultFired{.fault = fault.number})};
}

FaultInjector::Injection FaultInjector::inject_in_process(Process& self, const Address& address,
                                                          Point point) {
    Injection injection;
    while (auto* const fault = table_.match(address, self.node(), point)) {
        const auto fired = fire(*fault, self.node(), address.subject);
        if (!fired) continue;
        injection.because = fired->step;
        if (std::holds_alternative<Drop>(fault->what)) {
            injection.dropped_by = fired->fault;
        } else if (std::holds_alternative<Fail>(fault->what)) {
            injection.failed_by = fired->fault;
            table_.note_effect(fired->fault);
            self.last_step_ = fired->step;
        } else {
            add_pending(*fired);
        }
    }
    if (!pending_.empty()) {
        self.must_continue_ = true;
        self.park();
    }
    return injection;
}

FaultInjector::Injection FaultInjector::inject_at_server(const Address& address, NodeId client,
                                                         NodeId server, Point point) {
    Injection injection;
    while (auto* const fault = table_.match(address, client, point)) {
        const auto fired = fire(*fault, client, address.subject);
        if (!fired) continue;
        injection.because = fired->step;
        if (std::holds_alternative<Drop>(fault->what)) {
            injection.dropped_by = fired->fault;
            continue;
        }
        const bool breaks_target = std::holds_alternative<Crash>(fault->what) ||
                                   std::holds_alternative<Failover>(fault->what);
        injection.breaks_server |= breaks_target && fired->target == server;
        add_pending(*fired);
    }
    return injection;
}

void FaultInjector::fire_timed(std::uint32_t number) {
    if (!table_.fire(number)) return;
    if (const auto fired = fire(table_[number], NodeId::none, Subject::none)) apply(*fired);
}

void FaultInjector::add_pending(const Fired& fired) {
    pending_.push_back(fired);
    world_.fast_path().set_needs_loop(true);
}

void FaultInjector::crash_soon(NodeId node, const Crash& how) {
    pending_crashes_.emplace_back(node, how);
    world_.fast_path().set_needs_loop(true);
}

void FaultInjector::apply_pending() {
    FastPath& fast_path = world_.fast_path();
    if (!fast_path.needs_loop()) return;
    const FastPath::Disabled disabled(fast_path);
    for (const Fired& each : std::exchange(pending_, {})) apply(each);
    for (const auto& [node, how] : std::exchange(pending_crashes_, {})) effects_.crash(node, how);
    fast_path.set_needs_loop(!pending_.empty() || !pending_crashes_.empty());
}

void FaultInjector::apply(const Fired& fired) {
    world_.set_cause(fired.step);
    if (const Instant end = world_.now() + length_of(table_[fired.fault].what);
        end > repair_time_) {
        if (repair_ == Repair::after_last_fault)
            repair_time_ = end;
        else
            ++overlong_faults_;
    }
    effects_.begin(fired.fault, fired.target);
}

void FaultInjector::handle(const Agenda::Event& event) {
    switch (kind_of(event)) {
    case EventKind::timed_fault: return fire_timed(event.index);
    case EventKind::heal: return repair();
    default: return effects_.handle(event);
    }
}

void FaultInjector::repair() {
    if (world_.now() < repair_time_) {
        world_.loop().schedule(make_event(repair_time_, EventKind::heal, 0));
        return;
    }
    const std::uint32_t expired = table_.lapse();
    effects_.end_all(world_.record(NodeId::none, Subject::none, Healed{.lapsed = expired}));
}

}  // namespace redeliver::sim
