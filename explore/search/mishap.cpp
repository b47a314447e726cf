#include "explore/search/mishap.h"

#include <algorithm>
#include <array>

#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/node_names.h"
#include "scenarios/story/system_kind.h"
#include "sim/ensure.h"

namespace redeliver::scenarios {

namespace {

using sim::Point;

constexpr std::array<MishapInfo, mishap_count> mishap_infos = {{
    {Mishap::crash, FaultKind::crash_worker, Victim::performer, "crash", "crash",
     "its process dies, and is back after 2 s"},
    {Mishap::lose_machine, FaultKind::lose_broker, Victim::performer, "lose_machine", "machine",
     "the same, and nothing says farewell to its servers"},
    {Mishap::under_request, FaultKind::pause_near, Victim::performer, "under_request", "<request",
     "it stops for 100 ms less than a request may take, and does not notice"},
    {Mishap::short_pause, FaultKind::pause_near, Victim::performer, "short_pause", ">request",
     "the same, for 100 ms longer than a request may take"},
    {Mishap::under_idle, FaultKind::pause_near, Victim::performer, "under_idle", "<idle",
     "the same, for 1 s less than the idle threshold"},
    {Mishap::long_pause, FaultKind::pause_near, Victim::performer, "long_pause", ">idle",
     "the same, for 1 s longer than the idle threshold"},
    {Mishap::under_lease, FaultKind::pause_near, Victim::performer, "under_lease", "<lease",
     "the same, for 1 s less than a lease lives; of systems with leases"},
    {Mishap::over_lease, FaultKind::pause_near, Victim::performer, "over_lease", ">lease",
     "the same, for 1 s longer than a lease lives; of systems with leases"},
    {Mishap::slow, FaultKind::slow_worker, Victim::performer, "slow", "slow",
     "its work takes four times as long"},
    {Mishap::redeploy, FaultKind::deploy, Victim::performer, "redeploy", "deploy",
     "it is a worker, and another takes its place after 2 s under another consumer name"},
    {Mishap::resubmit, FaultKind::retry_storm, Victim::performer, "resubmit", "storm",
     "it is a user, and submits whatever it has submitted again, four times at once"},
    {Mishap::reset, FaultKind::reset, Victim::connections, "reset", "reset",
     "those to servers are reset"},
    {Mishap::half_open, FaultKind::half_open, Victim::connections, "half_open", "half-open",
     "they are gone, and the servers do not know"},
    {Mishap::lose_request, FaultKind::lose_request, Victim::connections, "lose_request", "lost",
     "the request vanishes on the wire"},
    {Mishap::lose_reply, FaultKind::lose_reply, Victim::connections, "lose_reply", "lost",
     "the answer vanishes on the wire"},
    {Mishap::cut_requests, FaultKind::partition, Victim::connections, "cut_requests", "cut to",
     "nothing reaches the server for a while"},
    {Mishap::cut_replies, FaultKind::partition, Victim::connections, "cut_replies", "cut from",
     "nothing comes from the server for a while"},
    {Mishap::cut_off, FaultKind::cut_off, Victim::connections, "cut_off", "cut off",
     "neither for a while"},
    {Mishap::latency, FaultKind::latency_burst, Victim::connections, "latency", "latency",
     "what it sends and is sent takes so long that requests time out"},
    {Mishap::crash_server, FaultKind::crash_broker, Victim::server, "crash_server", "crash",
     "the process dies, and is back after 2 s"},
    {Mishap::lose_server, FaultKind::lose_broker, Victim::server, "lose_server", "machine",
     "the broker's or the database's machine dies: what was not flushed is lost"},
    {Mishap::fail_over_server, FaultKind::fail_over_broker, Victim::server, "fail_over_server",
     "failover", "a replica of it that lags behind takes over"},
    {Mishap::pause_server, FaultKind::pause_server, Victim::server, "pause_server", "pause",
     "it stops for 100 ms longer than a request may take"},
    {Mishap::reset_server, FaultKind::reset, Victim::server, "reset_server", "reset",
     "all connections to it are reset"},
    {Mishap::slow_server, FaultKind::slow_server, Victim::server, "slow_server", "late",
     "it answers everybody so late that requests time out, for a while"},
    {Mishap::clock_forward, FaultKind::clock_step, Victim::server, "clock_forward", "clock +",
     "its wall clock jumps ahead by 1 s more than the idle threshold"},
    {Mishap::clock_back, FaultKind::clock_step, Victim::server, "clock_back", "clock -",
     "its wall clock jumps back by as much"},
    {Mishap::clock_fast, FaultKind::clock_drift, Victim::server, "clock_fast", "fast",
     "its wall clock gains half a second each second for a while"},
    {Mishap::clock_slow, FaultKind::clock_drift, Victim::server, "clock_slow", "slow",
     "its wall clock loses as much"},
    {Mishap::limit_memory, FaultKind::limit_memory, Victim::operated, "limit_memory", "memory",
     "the broker refuses whatever might take more memory, for a while"},
    {Mishap::trim_stream, FaultKind::trim_stream, Victim::operated, "trim_stream", "trim",
     "an operator trims the stream to nothing"},
    {Mishap::delete_consumer, FaultKind::delete_consumer, Victim::operated, "delete_consumer",
     "consumer", "an operator deletes the consumer of the worker, or of the first worker"},
    {Mishap::destroy_group, FaultKind::destroy_group, Victim::operated, "destroy_group", "group",
     "an operator destroys the group"},
    {Mishap::group_to_start, FaultKind::set_group_id, Victim::operated, "group_to_start", "to 0",
     "an operator sets the group's position to 0"},
    {Mishap::group_to_end, FaultKind::set_group_id, Victim::operated, "group_to_end", "to $",
     "an operator sets the group's position to $"},
    {Mishap::hold_locks, FaultKind::hold_locks, Victim::operated, "hold_locks", "locks",
     "somebody holds the locks of all runs for a while"},
    {Mishap::take_connections, FaultKind::take_connections, Victim::operated, "take_connections",
     "conns", "somebody holds all connections that the database has left for a while"},
}};

Duration longer_than_a_request(const Thresholds& thresholds) {
    return thresholds.longest_request + 100ms;
}

Duration longer_than_idle(const Thresholds& thresholds) { return thresholds.idle + 1s; }

/// Short of a threshold by so much, or by half where it is not longer than that.
Duration less_than(Duration threshold, Duration by) {
    return std::max(threshold - by, threshold / 2);
}

Duration less_than_a_request(const Thresholds& thresholds) {
    return less_than(thresholds.shortest_request, 100ms);
}

bool applies_to_server(Mishap mishap, const Site& site, Point point) {
    if (site.what != Site::What::request) return false;
    if (point != Point::before_apply && point != Point::after_apply) return false;
    switch (mishap) {
    case Mishap::crash_server:
    case Mishap::pause_server:
    case Mishap::reset_server:
    case Mishap::slow_server: return true;
    case Mishap::limit_memory:
    case Mishap::trim_stream:
    case Mishap::delete_consumer:
    case Mishap::destroy_group:
    case Mishap::group_to_start:
    case Mishap::group_to_end: return site.asked == Role::broker;
    case Mishap::hold_locks:
    case Mishap::take_connections: return site.asked == Role::database;
    default: return site.asked == Role::broker || site.asked == Role::database;
    }
}

bool strikes_server(Mishap mishap) {
    const Victim victim = info_of(mishap).victim;
    return victim == Victim::server || victim == Victim::operated;
}

/// The lengths at which each is tried.
Measures measures_of(Mishap mishap, const Scenario& scenario) {
    const Thresholds thresholds = system_of(scenario).thresholds(scenario);
    const Duration lease = thresholds.lease.value_or(Duration{});
    Measures measures{.lasts = scenario.faults.longest};
    switch (mishap) {
    case Mishap::crash:
    case Mishap::crash_server:
    case Mishap::lose_machine:
    case Mishap::lose_server: measures.lasts = sim::Crash{}.restart_after; break;
    case Mishap::under_request: measures.lasts = less_than_a_request(thresholds); break;
    case Mishap::short_pause:
    case Mishap::pause_server: measures.lasts = longer_than_a_request(thresholds); break;
    case Mishap::under_idle: measures.lasts = less_than(thresholds.idle, 1s); break;
    case Mishap::long_pause: measures.lasts = longer_than_idle(thresholds); break;
    case Mishap::under_lease: measures.lasts = less_than(lease, 1s); break;
    case Mishap::over_lease: measures.lasts = lease + 1s; break;
    case Mishap::slow:
        measures.lasts = longer_than_idle(thresholds);
        measures.amount = sim::Slow{}.percent;
        break;
    case Mishap::redeploy: measures.lasts = 2s; break;
    case Mishap::resubmit: measures.amount = 4; break;
    case Mishap::slow_server:
    case Mishap::latency: measures.by = longer_than_a_request(thresholds) / 2; break;
    case Mishap::fail_over_server: measures.lag = scenario.faults.replica_lag; break;
    case Mishap::clock_forward: measures.by = longer_than_idle(thresholds); break;
    case Mishap::clock_back: measures.by = -longer_than_idle(thresholds); break;
    case Mishap::clock_fast: measures.by = sim::max_drift; break;
    case Mishap::clock_slow: measures.by = -sim::max_drift; break;
    case Mishap::group_to_end: measures.amount = 1; break;
    default: break;
    }
    return measures;
}

sim::What what_of(Mishap mishap, const Scenario& scenario, const std::string& performer,
                  const std::string& server) {
    const bool is_worker = role_of(scenario.system, performer) == Role::worker;
    return effect_of(info_of(mishap).kind, measures_of(mishap, scenario),
                     {.far_end = mishap == Mishap::cut_replies ? performer : server,
                      .consumer = is_worker ? performer : numbered(scenario.system.worker.name, 1),
                      .operated = system_of(scenario).operated()});
}

}  // namespace

std::span<const MishapInfo> mishaps() { return mishap_infos; }

const MishapInfo& info_of(Mishap mishap) { return mishap_infos[static_cast<std::size_t>(mishap)]; }

std::vector<Mishap> mishaps_of(const SystemKind& system) {
    const bool is_meddled_with = system.is_meddled_with();
    std::vector<Mishap> all;
    for (const MishapInfo& info : mishap_infos) {
        const bool is_an_order = info.victim == Victim::operated ||
                                 info.mishap == Mishap::redeploy || info.mishap == Mishap::resubmit;
        if (is_meddled_with || !is_an_order) all.push_back(info.mishap);
    }
    return all;
}

std::vector<Mishap> mishaps_of(const Scenario& scenario) {
    std::vector<Mishap> all = mishaps_of(system_of(scenario));
    if (!system_of(scenario).thresholds(scenario).lease)
        for (const Mishap each : {Mishap::under_lease, Mishap::over_lease}) std::erase(all, each);
    return all;
}

std::span<const Point> points_of(Site::What what) {
    static constexpr std::array request = {Point::before_send, Point::before_apply,
                                           Point::after_apply, Point::after_reply};
    static constexpr std::array refusal = {Point::before_send};
    static constexpr std::array work = {Point::start, Point::middle, Point::end};
    switch (what) {
    case Site::What::request: return request;
    case Site::What::refusal: return refusal;
    case Site::What::work: return work;
    }
    return {};
}

std::string_view text(Victim victim) {
    switch (victim) {
    case Victim::performer: return "to whoever performs it";
    case Victim::connections: return "to its connections";
    case Victim::server: return "to the server that it asks";
    case Victim::operated: return "to that server, by others";
    }
    return {};
}

std::string_view text(Point point) {
    static constexpr std::array<std::string_view, 7> texts = {
        "before_send", "before_apply", "after_apply", "after_reply", "start", "middle", "end"};
    return texts[static_cast<std::size_t>(point)];
}

bool applies(Mishap mishap, const Site& site, Point point) {
    if (strikes_server(mishap)) return applies_to_server(mishap, site, point);
    const bool is_request = site.what == Site::What::request;
    switch (mishap) {
    case Mishap::slow: return site.what == Site::What::work;
    case Mishap::redeploy: return site.role == Role::worker;
    case Mishap::resubmit: return site.role == Role::user;
    case Mishap::lose_request:
        return is_request && (point == Point::before_send || point == Point::before_apply);
    case Mishap::lose_reply: return is_request && point == Point::after_apply;
    case Mishap::cut_requests:
    case Mishap::cut_replies:
    case Mishap::cut_off: return is_request;
    default: return true;
    }
}

sim::Fault fault_at(const Site& site, Point point, Mishap mishap, const Scenario& scenario,
                    const Recording& texts) {
    sim::ensure(applies(mishap, site, point), "a mishap is tried where it applies");
    const std::string performer{texts.text(site.performer)};
    const std::string server{site.server == sim::NodeId::none ? std::string_view{}
                                                              : texts.text(site.server)};
    sim::Fault fault{.when = sim::AtStep{.operation = texts.operations[site.address.operation],
                                         .subject = texts.text(site.address.subject),
                                         .occurrence = site.address.occurrence,
                                         .point = point},
                     .what = what_of(mishap, scenario, performer, server)};
    if (strikes_server(mishap) || mishap == Mishap::cut_replies) fault.target = server;
    // Whoever is told something is named.
    if (mishap == Mishap::redeploy || mishap == Mishap::resubmit) fault.target = performer;
    return fault;
}

Duration longest_mishap(const Scenario& scenario) {
    const Thresholds thresholds = system_of(scenario).thresholds(scenario);
    const Duration lease = thresholds.lease ? *thresholds.lease + 1s : 0s;
    return std::max({longer_than_idle(thresholds), lease, scenario.faults.longest});
}

}  // namespace redeliver::scenarios
