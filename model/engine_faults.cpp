// The faults that any system can have: crashes, pauses, the network and clocks.

#include <algorithm>
#include <vector>

#include "model/fault_info.h"

namespace redeliver::model {

namespace {

using namespace std::chrono_literals;
using sim::Point;

constexpr std::array<Phase, 7> at_steps = {
    Point::before_send, Point::before_apply, Point::after_apply, Point::after_reply,
    Point::start,       Point::middle,       Point::end};
constexpr std::array<Phase, 4> at_requests = {Point::before_send, Point::before_apply,
                                              Point::after_apply, Point::after_reply};
constexpr std::array<Phase, 2> while_serving = {Point::before_apply, Point::after_apply};
constexpr std::array<Phase, 1> when_sent = {Point::before_send};
constexpr std::array<Phase, 1> when_applied = {Point::after_apply};

sim::What kills_process(const Measures& m, const Others&) {
    return sim::Crash{sim::CrashOf::process, m.lasts};
}
sim::What kills_machine(const Measures& m, const Others&) {
    return sim::Crash{sim::CrashOf::machine, m.lasts};
}
sim::What fails_over(const Measures& m, const Others&) { return sim::Failover{m.lag}; }
sim::What pauses(const Measures& m, const Others&) { return sim::Pause{m.lasts}; }
sim::What drops(const Measures&, const Others&) { return sim::Drop{}; }
sim::What delays(const Measures& m, const Others&) { return sim::Latency{m.by, m.lasts}; }

/// Returns `threshold - by`, but at least half of the threshold.
sim::Duration less_than(sim::Duration threshold, sim::Duration by) {
    return std::max(threshold - by, threshold / 2);
}

void draws_lag(Measures& m, const Draws& draws, const FaultLimits& limits) {
    m.lag = draws.up_to(sim::Label{"lag"}, limits.replica_lag);
}

void draws_latency(Measures& m, const Draws& draws, const FaultLimits& limits) {
    m.by = draws.up_to(sim::Label{"latency"}, limits.longest / 4);
}

void draws_near_a_threshold(Measures& m, const Draws& draws, const FaultLimits& limits) {
    const Thresholds& all = limits.thresholds;
    const std::array choices = {all.worker_request, all.idle, all.lease.value_or(0s)};
    const sim::Duration threshold =
        choices[draws.below(sim::Label{"threshold"}, all.lease ? 3 : 2)];
    m.lasts =
        draws.below(sim::Label{"side"}, 2) == 1 ? threshold + 100ms : less_than(threshold, 100ms);
}

void restarts_soon(Measures& m, const FaultLimits&) { m.lasts = sim::Crash{}.restart_after; }
void outlasts_a_request(Measures& m, const FaultLimits& limits) {
    m.lasts = limits.thresholds.longest_request + 100ms;
}
void times_requests_out(Measures& m, const FaultLimits& limits) {
    m.by = (limits.thresholds.longest_request + 100ms) / 2;
}

bool at_request(const InjectionPoint& at) { return at.what == InjectionPoint::What::request; }

/// Limits a fault to brokers and databases. Only they have disks and replicas, and depend on their
/// clocks.
bool at_broker_or_database(const InjectionPoint& at) {
    return at.is_at_server() && (at.server == Role::broker || at.server == Role::database);
}

constexpr auto crash_worker_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::crash,
     .victim = Victim::performer,
     .name = "crash",
     .heading = "crash",
     .says = "its process dies, and is back after 2 s",
     .measure = restarts_soon},
});

constexpr auto crash_broker_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::crash_server,
     .victim = Victim::server,
     .name = "crash_server",
     .heading = "crash",
     .says = "the process dies, and is back after 2 s",
     .measure = restarts_soon},
});

constexpr auto lose_broker_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::lose_machine,
     .victim = Victim::performer,
     .name = "lose_machine",
     .heading = "machine",
     .says = "the same, and nothing says farewell to its servers",
     .measure = restarts_soon},
    {.variant = FaultVariant::lose_server,
     .victim = Victim::server,
     .name = "lose_server",
     .heading = "machine",
     .says = "the broker's or the database's machine dies: what was not flushed is lost",
     .measure = restarts_soon,
     .applies = at_broker_or_database},
});

constexpr auto fail_over_broker_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::fail_over_server,
     .victim = Victim::server,
     .name = "fail_over_server",
     .heading = "failover",
     .says = "a replica of it that lags behind takes over",
     .measure = [](Measures& m, const FaultLimits& limits) { m.lag = limits.replica_lag; },
     .applies = at_broker_or_database},
});

constexpr auto slow_worker_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::slow,
     .victim = Victim::performer,
     .name = "slow",
     .heading = "slow",
     .says = "its work takes four times as long",
     .measure =
         [](Measures& m, const FaultLimits& limits) {
             m.lasts = limits.thresholds.idle + 1s;
             m.amount = sim::Slow{}.percent;
         },
     .applies = [](const InjectionPoint& at) { return at.what == InjectionPoint::What::work; }},
});

constexpr auto lose_request_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::lose_request,
     .victim = Victim::connections,
     .name = "lose_request",
     .heading = "lost",
     .says = "the request vanishes on the wire",
     .applies =
         [](const InjectionPoint& at) {
             return at_request(at) &&
                    (at.point == Point::before_send || at.point == Point::before_apply);
         }},
});

constexpr auto lose_reply_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::lose_reply,
     .victim = Victim::connections,
     .name = "lose_reply",
     .heading = "lost",
     .says = "the answer vanishes on the wire",
     .applies =
         [](const InjectionPoint& at) { return at_request(at) && at.point == Point::after_apply; }},
});

constexpr auto reset_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::reset,
     .victim = Victim::connections,
     .name = "reset",
     .heading = "reset",
     .says = "those to servers are reset"},
    {.variant = FaultVariant::reset_server,
     .victim = Victim::server,
     .name = "reset_server",
     .heading = "reset",
     .says = "all connections to it are reset"},
});

constexpr auto partition_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::cut_requests,
     .victim = Victim::connections,
     .name = "cut_requests",
     .heading = "cut to",
     .says = "nothing reaches the server for a while",
     .applies = at_request},
    {.variant = FaultVariant::cut_replies,
     .victim = Victim::connections,
     .name = "cut_replies",
     .heading = "cut from",
     .says = "nothing comes from the server for a while",
     .applies = at_request,
     .target = VariantInfo::Target::server},
});

constexpr auto clock_step_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::clock_forward,
     .victim = Victim::server,
     .name = "clock_forward",
     .heading = "clock +",
     .says = "its wall clock jumps ahead by 1 s more than the idle threshold",
     .measure = [](Measures& m, const FaultLimits& limits) { m.by = limits.thresholds.idle + 1s; },
     .applies = at_broker_or_database},
    {.variant = FaultVariant::clock_back,
     .victim = Victim::server,
     .name = "clock_back",
     .heading = "clock -",
     .says = "its wall clock jumps back by as much",
     .measure = [](Measures& m,
                   const FaultLimits& limits) { m.by = -(limits.thresholds.idle + 1s); },
     .applies = at_broker_or_database},
});

constexpr auto pause_server_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::pause_server,
     .victim = Victim::server,
     .name = "pause_server",
     .heading = "pause",
     .says = "it stops for 100 ms longer than a request may take",
     .measure = outlasts_a_request},
});

constexpr auto pause_near_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::under_request,
     .victim = Victim::performer,
     .name = "under_request",
     .heading = "<request",
     .says = "it stops for 100 ms less than a request may take, and does not notice",
     .measure =
         [](Measures& m, const FaultLimits& limits) {
             m.lasts = less_than(limits.thresholds.shortest_request, 100ms);
         }},
    {.variant = FaultVariant::short_pause,
     .victim = Victim::performer,
     .name = "short_pause",
     .heading = ">request",
     .says = "the same, for 100 ms longer than a request may take",
     .measure = outlasts_a_request},
    {.variant = FaultVariant::under_idle,
     .victim = Victim::performer,
     .name = "under_idle",
     .heading = "<idle",
     .says = "the same, for 1 s less than the idle threshold",
     .measure = [](Measures& m,
                   const FaultLimits& limits) { m.lasts = less_than(limits.thresholds.idle, 1s); }},
    {.variant = FaultVariant::long_pause,
     .victim = Victim::performer,
     .name = "long_pause",
     .heading = ">idle",
     .says = "the same, for 1 s longer than the idle threshold",
     .measure = [](Measures& m,
                   const FaultLimits& limits) { m.lasts = limits.thresholds.idle + 1s; }},
    {.variant = FaultVariant::under_lease,
     .victim = Victim::performer,
     .name = "under_lease",
     .heading = "<lease",
     .says = "the same, for 1 s less than a lease lives; of systems with leases",
     .measure =
         [](Measures& m, const FaultLimits& limits) {
             m.lasts = less_than(limits.thresholds.lease.value_or(0s), 1s);
         },
     .needs_lease = true},
    {.variant = FaultVariant::over_lease,
     .victim = Victim::performer,
     .name = "over_lease",
     .heading = ">lease",
     .says = "the same, for 1 s longer than a lease lives; of systems with leases",
     .measure =
         [](Measures& m, const FaultLimits& limits) {
             m.lasts = limits.thresholds.lease.value_or(0s) + 1s;
         },
     .needs_lease = true},
});

constexpr auto half_open_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::half_open,
     .victim = Victim::connections,
     .name = "half_open",
     .heading = "half-open",
     .says = "they are gone, and the servers do not know"},
});

constexpr auto cut_off_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::cut_off,
     .victim = Victim::connections,
     .name = "cut_off",
     .heading = "cut off",
     .says = "neither for a while",
     .applies = at_request},
});

constexpr auto latency_burst_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::latency,
     .victim = Victim::connections,
     .name = "latency",
     .heading = "latency",
     .says = "what it sends and is sent takes so long that requests time out",
     .measure = times_requests_out},
});

constexpr auto clock_drift_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::clock_fast,
     .victim = Victim::server,
     .name = "clock_fast",
     .heading = "fast",
     .says = "its wall clock gains half a second each second for a while",
     .measure = [](Measures& m, const FaultLimits&) { m.by = sim::max_drift; },
     .applies = at_broker_or_database},
    {.variant = FaultVariant::clock_slow,
     .victim = Victim::server,
     .name = "clock_slow",
     .heading = "slow",
     .says = "its wall clock loses as much",
     .measure = [](Measures& m, const FaultLimits&) { m.by = -sim::max_drift; },
     .applies = at_broker_or_database},
});

constexpr auto slow_server_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant::slow_server,
     .victim = Victim::server,
     .name = "slow_server",
     .heading = "late",
     .says = "it answers everybody so late that requests time out, for a while",
     .measure = times_requests_out},
});

constexpr auto faults_of_engine = std::to_array<FaultInfo>({
    {.kind = FaultKind::crash_worker,
     .whom = Whom::worker,
     .name = "crash_worker",
     .sentence = "a worker's process dies at one of its steps, and starts again",
     .parameters = "restart_after: 0 to faults.longest",
     .written_as = "crash",
     .story = "crash-before-xack",
     .phases = at_steps,
     .effect = kills_process,
     .variants = crash_worker_variants,
     .placement = Placement::at_step},
    {.kind = FaultKind::crash_gateway,
     .whom = Whom::gateway,
     .name = "crash_gateway",
     .sentence = "a gateway's process dies at one of its steps, and starts again",
     .parameters = "restart_after: 0 to faults.longest",
     .written_as = "crash",
     .story = "publish-lost",
     .phases = at_requests,
     .effect = kills_process,
     .placement = Placement::at_step},
    {.kind = FaultKind::crash_broker,
     .whom = Whom::broker,
     .name = "crash_broker",
     .sentence = "the broker's process dies while it serves a request: what it answered is on disk",
     .parameters = "restart_after: 0 to faults.longest",
     .written_as = "crash",
     .story = "killed-process-forgets-nothing",
     .phases = while_serving,
     .effect = kills_process,
     .variants = crash_broker_variants,
     .placement = Placement::while_serving},
    {.kind = FaultKind::crash_database,
     .whom = Whom::database,
     .name = "crash_database",
     .sentence =
         "the database's process dies while it serves a request: what it committed is on disk",
     .parameters = "restart_after: 0 to faults.longest",
     .written_as = "crash",
     .story = "killed-database-forgets-nothing",
     .phases = while_serving,
     .effect = kills_process,
     .placement = Placement::while_serving},
    {.kind = FaultKind::lose_broker,
     .whom = Whom::broker,
     .name = "lose_broker",
     .sentence = "the broker's machine is lost, with what broker.appendfsync had not flushed",
     .parameters = "restart_after: 0 to faults.longest",
     .written_as = "crash",
     .story = "lost-machine-forgets",
     .phases = while_serving,
     .effect = kills_machine,
     .variants = lose_broker_variants,
     .placement = Placement::while_serving},
    {.kind = FaultKind::fail_over_broker,
     .whom = Whom::broker,
     .name = "fail_over_broker",
     .sentence = "a replica takes over from the broker without the newest writes",
     .parameters = "lag: 0 to faults.replica_lag",
     .written_as = "failover",
     .story = "failover-forgets",
     .phases = while_serving,
     .effect = fails_over,
     .draw = draws_lag,
     .variants = fail_over_broker_variants,
     .placement = Placement::while_serving,
     .needs_standby = true},
    {.kind = FaultKind::pause_worker,
     .whom = Whom::worker,
     .name = "pause_worker",
     .sentence = "a worker stops for a while and does not notice",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "pause",
     .story = "paused-worker-comes-back",
     .phases = at_steps,
     .effect = pauses,
     .placement = Placement::at_step},
    {.kind = FaultKind::slow_worker,
     .whom = Whom::worker,
     .name = "slow_worker",
     .sentence = "a worker's work takes several times as long",
     .parameters = "percent: 200 to 999; lasts: 0 to faults.longest",
     .written_as = "slow",
     .story = "slow-node-loses-its-work",
     .phases = at_instants,
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::Slow{m.amount, m.lasts};
     },
     .draw =
         [](Measures& m, const Draws& draws, const FaultLimits&) {
             m.amount = 200 + static_cast<std::uint32_t>(draws.below(sim::Label{"percent"}, 800));
         },
     .variants = slow_worker_variants,
     .placement = Placement::at_instant},
    {.kind = FaultKind::lose_request,
     .whom = Whom::anybody,
     .name = "lose_request",
     .sentence = "one request vanishes on the wire",
     .written_as = "drop",
     .story = "pool-leaks",
     .phases = when_sent,
     .effect = drops,
     .variants = lose_request_variants,
     .placement = Placement::on_the_wire},
    {.kind = FaultKind::lose_reply,
     .whom = Whom::anybody,
     .name = "lose_reply",
     .sentence = "one answer vanishes on the wire: the request was applied",
     .written_as = "drop",
     .story = "insert-answer-lost",
     .phases = when_applied,
     .effect = drops,
     .variants = lose_reply_variants,
     .placement = Placement::on_the_wire},
    {.kind = FaultKind::reset,
     .whom = Whom::worker,
     .name = "reset",
     .sentence = "a worker's connections are reset",
     .written_as = "reset",
     .story = "reset-during-the-read",
     .phases = at_instants,
     .effect = [](const Measures&, const Others&) -> sim::What { return sim::Reset{}; },
     .variants = reset_variants,
     .placement = Placement::at_instant},
    {.kind = FaultKind::partition,
     .whom = Whom::worker,
     .name = "partition",
     .sentence = "nothing gets through one way between a worker and a server",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "partition",
     .story = "one-way-partition",
     .phases = at_instants,
     .effect = [](const Measures& m, const Others& others) -> sim::What {
         return sim::Partition{others.far_end, m.lasts};
     },
     .variants = partition_variants,
     .placement = Placement::between_nodes},
    {.kind = FaultKind::clock_step,
     .whom = Whom::server,
     .name = "clock_step",
     .sentence = "a server's wall clock jumps",
     .parameters = "by: -faults.longest to faults.longest",
     .written_as = "clock_step",
     .story = "clock-jumps-ahead",
     .phases = at_instants,
     .effect = [](const Measures& m, const Others&) -> sim::What { return sim::ClockStep{m.by}; },
     .draw =
         [](Measures& m, const Draws& draws, const FaultLimits& limits) {
             m.by = draws.up_to(sim::Label{"step"}, 2 * limits.longest) - limits.longest;
         },
     .variants = clock_step_variants,
     .placement = Placement::at_instant},
    {.kind = FaultKind::fail_over_database,
     .whom = Whom::database,
     .name = "fail_over_database",
     .sentence = "a replica takes over from the database without the newest commits",
     .parameters = "lag: 0 to faults.replica_lag",
     .written_as = "failover",
     .story = "failover-forgets-a-run",
     .phases = while_serving,
     .effect = fails_over,
     .draw = draws_lag,
     .placement = Placement::while_serving,
     .needs_standby = true},
    {.kind = FaultKind::lose_database,
     .whom = Whom::database,
     .name = "lose_database",
     .sentence = "the database's machine is lost, with what had not been flushed",
     .parameters = "restart_after: 0 to faults.longest",
     .written_as = "crash",
     .story = "commit-not-flushed",
     .effect = kills_machine},
    {.kind = FaultKind::pause_server,
     .whom = Whom::server,
     .name = "pause_server",
     .sentence = "the broker or the database stops for a while and does not notice",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "pause",
     .story = "pause-just-over-a-timeout",
     .effect = pauses,
     .variants = pause_server_variants},
    {.kind = FaultKind::pause_near,
     .whom = Whom::worker,
     .name = "pause_near",
     .sentence = "a worker stops for just under or just over a threshold: the idle threshold, the "
                 "lease, a request's timeout",
     .parameters = "lasts: a threshold less 100ms, or 100ms more",
     .written_as = "pause",
     .story = "pause-just-over-the-threshold",
     .phases = everywhere,
     .effect = pauses,
     .draw = draws_near_a_threshold,
     .variants = pause_near_variants},
    {.kind = FaultKind::half_open,
     .whom = Whom::worker,
     .name = "half_open",
     .sentence = "a worker's connections are gone, and its servers do not know",
     .written_as = "half_open",
     .story = "half-open-connection",
     .phases = everywhere,
     .effect = [](const Measures&, const Others&) -> sim::What { return sim::HalfOpen{}; },
     .variants = half_open_variants},
    {.kind = FaultKind::cut_off,
     .whom = Whom::worker,
     .name = "cut_off",
     .sentence = "nothing gets through either way between a worker and a server",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "partition",
     .story = "cut-off-worker",
     .phases = everywhere,
     .effect = [](const Measures& m, const Others& others) -> sim::What {
         return sim::Partition{others.far_end, m.lasts, sim::Ways::both};
     },
     .variants = cut_off_variants},
    {.kind = FaultKind::latency_burst,
     .whom = Whom::worker,
     .name = "latency_burst",
     .sentence = "whatever a worker sends or is sent takes longer",
     .parameters = "by: 0 to faults.longest / 4; lasts: 0 to faults.longest",
     .written_as = "latency",
     .story = "latency-burst",
     .phases = everywhere,
     .effect = delays,
     .draw = draws_latency,
     .variants = latency_burst_variants},
    {.kind = FaultKind::clock_drift,
     .whom = Whom::server,
     .name = "clock_drift",
     .sentence = "a server's wall clock runs too fast or too slowly",
     .parameters = "gains: -500ms to 500ms each second; lasts: 0 to faults.longest",
     .written_as = "clock_drift",
     .story = "clock-runs-too-fast",
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::ClockDrift{m.by, m.lasts};
     },
     .draw =
         [](Measures& m, const Draws& draws, const FaultLimits&) {
             m.by = draws.up_to(sim::Label{"drift"}, 2 * sim::max_drift) - sim::max_drift;
         },
     .variants = clock_drift_variants},
    {.kind = FaultKind::slow_server,
     .whom = Whom::server,
     .name = "slow_server",
     .sentence = "the broker or the database answers everybody late for a while",
     .parameters = "by: 0 to faults.longest / 4; lasts: 0 to faults.longest",
     .written_as = "latency",
     .story = "slow-database",
     .effect = delays,
     .draw = draws_latency,
     .variants = slow_server_variants},
});

}  // namespace

std::span<const FaultInfo> engine_faults() { return faults_of_engine; }

}  // namespace redeliver::model
