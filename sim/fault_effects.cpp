#include "sim/fault_effects.h"

#include <algorithm>
#include <cstddef>
#include <exception>
#include <string>
#include <utility>

#include "sim/overloaded.h"
#include "sim/world.h"

namespace redeliver::sim {

template <Payload P>
StepNumber FaultEffects::record(NodeId id, const P& what) {
    return world_.record(id, subject_of(id), what);
}

Agenda::Handle FaultEffects::schedule(Instant instant, EventKind kind, NodeId id) {
    return world_.loop().schedule(make_event(instant, kind, id));
}

void FaultEffects::begin(std::uint32_t number, NodeId target) {
    const FaultTable::Armed& fault = table_[number];
    Network& network = world_.network();
    const auto note = [&](bool has_changed) {
        if (has_changed) table_.note_effect(number);
    };
    std::visit(overloaded{
                   [&](const Crash& how) { note(crash(target, how)); },
                   [&](const Pause& how) { pause(target, how.lasts, number); },
                   [&](const Drop&) { ensure(false, "messages are dropped where they are sent"); },
                   [&](const Fail&) { ensure(false, "a step fails in the process that runs it"); },
                   [&](const Reset&) { note(network.reset_node(target)); },
                   [&](const Slow& how) { slow(target, how, number); },
                   [&](const Partition& how) { note(partition(target, fault.to, how, number)); },
                   [&](const ClockStep& how) { note(step_clock(target, how.by)); },
                   [&](const Failover& how) { note(fail_over(target, how.lag)); },
                   [&](const HalfOpen&) {
                       note(world_.node(target).is_alive && network.half_open(target));
                   },
                   [&](const Latency& how) { delay(target, how, number); },
                   [&](const ClockDrift& how) { note(drift(target, how)); },
                   [&](const Order&) { note(run_admin_command(number, target)); },
               },
               fault.what);
}

void FaultEffects::handle(const Agenda::Event& event) {
    const NodeId id = node_in(event.index);
    switch (kind_of(event)) {
    case EventKind::restart: return restart(id);
    case EventKind::resume_node: return resume(id);
    case EventKind::end_slow: return end_slow(id);
    case EventKind::heal_partition: return heal_partition(id, node_in(event.extra), world_.now());
    case EventKind::end_delay: return end_delay(id, world_.now());
    case EventKind::end_drift: return end_drift(id);
    case EventKind::order:
        if (run_admin_command(event.index, table_[event.index].target))
            table_.note_effect(event.index);
        return;
    case EventKind::end_order: return end_admin_command(event.index);
    default: ensure(false, "the event loop handles all events that are not about faults");
    }
}

void FaultEffects::end_all(StepNumber healed) {
    for (const auto& [from, to] : world_.network().partitions())
        heal_partition(from, to, Instant::max());
    for (const std::uint32_t each : std::vector(lasting_commands_)) {
        world_.set_cause(healed);
        end_admin_command(each);
    }
    for (std::uint32_t index = 0; index < world_.nodes_.size(); ++index) {
        Node& node = world_.at(node_in(index));
        world_.set_cause(healed);
        node.paused_until = node.slow_until = node.drift_until = world_.now();
        resume(node.id);
        end_slow(node.id);
        end_delay(node.id, Instant::max());
        end_drift(node.id);
        restart(node.id);
    }
}

bool FaultEffects::crash(NodeId id, const Crash& how) {
    Node& node = world_.at(id);
    if (!node.is_alive) return false;
    node.is_alive = false;
    node.trouble = record(id, Crashed{.of = how.of});
    node.crashed_of = how.of;
    for (const Process* const process : node.processes) {
        if (!process->is_doing_) continue;
        world_.record_because(node.trouble, id, process->doing_.subject,
                              Cut{.operation = process->doing_.operation,
                                  .phase = process->doing_phase_,
                                  .occurrence = process->doing_.occurrence});
    }
    ++node.incarnation;
    world_.set_timer(id, {});
    world_.network().node_crashed(id, how.of);
    world_.loop().set_paused(node, false);
    // Forget the current pause, so that it cannot lengthen a new pause after the restart.
    node.paused_until = {};
    const std::vector<Agenda::Event> deferred = std::exchange(node.deferred, {});
    if (!deferred.empty()) table_.note_effect(node.paused_by);
    forget_admin_commands(id);
    if (const std::exception_ptr failure = world_.processes().kill_all(node))
        std::rethrow_exception(failure);
    if (node.spec.service != nullptr) node.spec.service->on_crash(how.of);
    // The requests that have waited for a paused node now find it dead.
    for (const Agenda::Event& event : deferred) world_.loop().handle(event);
    world_.set_cause(node.trouble);
    node.restart = schedule(world_.now() + how.restart_after, EventKind::restart, id);
    return true;
}

void FaultEffects::restart(NodeId id) {
    Node& node = world_.at(id);
    if (node.is_alive) return;
    world_.loop().agenda().cancel(node.restart);
    node.is_alive = true;
    node.trouble = world_.record_because(node.trouble, id, subject_of(id), Restarted{});
    world_.set_cause(node.trouble);
    if (node.spec.service != nullptr) node.spec.service->on_restart();
    world_.boot(id);
}

void FaultEffects::pause(NodeId id, Duration lasts, std::uint32_t fault) {
    Node& node = world_.at(id);
    if (!node.is_alive) return;
    if (!node.deferred.empty()) table_.note_effect(node.paused_by);
    const Instant end = world_.now() + lasts;
    if (!node.is_paused || end > node.paused_until) node.paused_by = fault;
    world_.loop().set_paused(node, true);
    node.paused_until = std::max(node.paused_until, end);
    node.trouble = record(id, Paused{.lasts = lasts.count()});
    for (Process* const process : node.processes)
        if (process->is_doing_) stall(*process, node.trouble);
    schedule(node.paused_until, EventKind::resume_node, id);
}

void FaultEffects::stall(Process& process, StepNumber because) {
    // The process's next step gets this one as its cause, so an explanation can say why it is late.
    process.last_step_ = world_.record_because(
        because, process.node_, process.doing_.subject,
        Stalled{.operation = process.doing_.operation, .occurrence = process.doing_.occurrence});
}

void FaultEffects::resume(NodeId id) {
    Node& node = world_.at(id);
    if (!node.is_paused || world_.now() < node.paused_until) return;
    world_.loop().set_paused(node, false);
    world_.record_because(node.trouble, id, subject_of(id), Resumed{});
    const std::vector<Agenda::Event> deferred = std::exchange(node.deferred, {});
    if (!deferred.empty()) table_.note_effect(node.paused_by);
    for (auto next = deferred.begin(); next != deferred.end(); ++next) {
        // One of these events may have fired another pause. The rest then wait for its end.
        if (node.is_paused) {
            node.deferred.insert(node.deferred.end(), next, deferred.end());
            return;
        }
        world_.loop().handle(*next);
        world_.injector().apply_pending();
    }
}

void FaultEffects::slow(NodeId id, const Slow& how, std::uint32_t fault) {
    Node& node = world_.at(id);
    node.slowed_by = fault;
    node.slow_percent = how.percent;
    node.slow_until = world_.now() + how.lasts;
    node.trouble = record(id, Slowed{.percent = how.percent});
    schedule(node.slow_until, EventKind::end_slow, id);
}

Duration FaultEffects::slowed(NodeId id, Duration work) {
    const Node& node = world_.node(id);
    if (node.slow_percent == 100) return work;
    table_.note_effect(node.slowed_by);
    return work * node.slow_percent / 100;
}

void FaultEffects::end_slow(NodeId id) {
    Node& node = world_.at(id);
    if (node.slow_percent == 100 || world_.now() < node.slow_until) return;
    node.slow_percent = 100;
    world_.record_because(node.trouble, id, subject_of(id), Slowed{.percent = 100});
}

bool FaultEffects::partition(NodeId from, NodeId to, const Partition& how, std::uint32_t fault) {
    bool prolongs_another = false;
    for (const auto& other : world_.nodes_) {
        if (other->id == from || (to != NodeId::none && other->id != to)) continue;
        prolongs_another |= partition_one_way(from, other->id, how.lasts, fault);
        if (how.ways == Ways::both)
            prolongs_another |= partition_one_way(other->id, from, how.lasts, fault);
    }
    return prolongs_another;
}

bool FaultEffects::partition_one_way(NodeId from, NodeId to, Duration lasts, std::uint32_t fault) {
    const Instant end = world_.now() + lasts;
    const StepNumber step = record(from, Partitioned{.to = to});
    const bool prolongs_another = world_.network().partition(from, to, end, step, fault);
    world_.loop().schedule(
        make_event(end, EventKind::heal_partition, from, static_cast<std::uint32_t>(to)));
    return prolongs_another;
}

void FaultEffects::heal_partition(NodeId from, NodeId to, Instant by) {
    if (world_.network().heal_partition(from, to, by)) record(from, PartitionHealed{.to = to});
}

void FaultEffects::delay(NodeId id, const Latency& how, std::uint32_t fault) {
    record(id, Disturbed{.what = Disturbed::What::delayed, .amount = how.by.count()});
    world_.network().delay(id, how.by, world_.now() + how.lasts, fault);
    schedule(world_.now() + how.lasts, EventKind::end_delay, id);
}

void FaultEffects::end_delay(NodeId id, Instant by) {
    if (world_.network().end_delay(id, by))
        record(id, Disturbed{.what = Disturbed::What::delay_over});
}

bool FaultEffects::step_clock(NodeId id, Duration by) {
    Node& node = world_.at(id);
    node.spec.clock_offset += by;
    node.trouble = record(id, ClockStepped{.by = by.count()});
    if (node.is_alive && node.spec.service != nullptr) node.spec.service->on_clock_step();
    return by != Duration{};
}

bool FaultEffects::drift(NodeId id, const ClockDrift& how) {
    Node& node = world_.at(id);
    const std::int32_t normal_ppm = node.usual_drift_ppm.value_or(node.spec.clock_drift_ppm);
    node.usual_drift_ppm = normal_ppm;
    node.drift_until = world_.now() + how.lasts;
    node.trouble =
        record(id, Disturbed{.what = Disturbed::What::clock_drift, .amount = how.gains.count()});
    // Microseconds gained in each second are parts per million.
    const auto ppm = static_cast<std::int32_t>(how.gains.count());
    set_drift(node, ppm);
    schedule(node.drift_until, EventKind::end_drift, id);
    return ppm != normal_ppm && how.lasts > Duration{};
}

void FaultEffects::end_drift(NodeId id) {
    Node& node = world_.at(id);
    if (!node.usual_drift_ppm || world_.now() < node.drift_until) return;
    const std::int32_t normal_ppm = *node.usual_drift_ppm;
    node.usual_drift_ppm.reset();
    record(id, Disturbed{.what = Disturbed::What::drift_over});
    set_drift(node, normal_ppm);
}

void FaultEffects::set_drift(Node& node, std::int32_t drift_ppm) {
    const WallTime shown = world_.wall_now(node.id);
    node.spec.clock_drift_ppm = drift_ppm;
    // The clock changes its speed, but must not jump.
    node.spec.clock_offset += shown - world_.wall_now(node.id);
    if (node.is_alive && node.spec.service != nullptr) node.spec.service->on_clock_step();
}

bool FaultEffects::fail_over(NodeId id, Duration lag) {
    Node& node = world_.at(id);
    if (!node.is_alive) return false;
    node.trouble = record(id, FailedOver{.lag = lag.count()});
    ++node.incarnation;
    world_.network().server_lost(id, CrashOf::process);
    world_.set_cause(node.trouble);
    node.spec.service->on_failover(lag);
    forget_admin_commands(id);
    return true;
}

bool FaultEffects::run_admin_command(std::uint32_t fault, NodeId id) {
    const auto& command = std::get<Order>(table_[fault].what);
    Node& node = world_.at(id);
    if (!node.is_alive) return false;
    if (node.is_paused) {
        node.deferred.push_back(make_event(world_.now(), EventKind::order, fault));
        return false;
    }
    node.trouble =
        record(id, Disturbed{.what = Disturbed::What::ordered,
                             .detail = static_cast<std::uint32_t>(world_.intern(command.words)),
                             .amount = command.lasts.count()});
    if (command.lasts > Duration{}) {
        lasting_commands_.push_back(fault);
        world_.loop().schedule(
            make_event(world_.now() + command.lasts, EventKind::end_order, fault));
    }
    return node.spec.obedient->obey(command.words, command.lasts);
}

void FaultEffects::end_admin_command(std::uint32_t fault) {
    if (std::erase(lasting_commands_, fault) == 0) return;
    const FaultTable::Armed& command = table_[fault];
    const std::string& words = std::get<Order>(command.what).words;
    record(command.target, Disturbed{.what = Disturbed::What::order_over,
                                     .detail = static_cast<std::uint32_t>(world_.intern(words))});
    world_.node(command.target).spec.obedient->relent(words);
}

void FaultEffects::forget_admin_commands(NodeId id) {
    std::erase_if(lasting_commands_, [&](std::uint32_t each) { return table_[each].target == id; });
}

}  // namespace redeliver::sim
