#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "explore/trial/site.h"
#include "scenarios/story/scenario.h"
#include "sim/fault.h"

namespace redeliver::scenarios {

/// A kind of fault with its target and its lengths settled, so that it can be tried at every step
/// at which it applies.
enum class Mishap : std::uint8_t {
    // of whoever performs the operation
    crash,
    lose_machine,
    under_request,
    short_pause,
    under_idle,
    long_pause,
    under_lease,
    over_lease,
    slow,
    redeploy,
    resubmit,
    // of its connections
    reset,
    half_open,
    lose_request,
    lose_reply,
    cut_requests,
    cut_replies,
    cut_off,
    latency,
    // of the server that is asked
    crash_server,
    lose_server,
    fail_over_server,
    pause_server,
    reset_server,
    slow_server,
    clock_forward,
    clock_back,
    clock_fast,
    clock_slow,
    // what operators and others do to it
    limit_memory,
    trim_stream,
    delete_consumer,
    destroy_group,
    group_to_start,
    group_to_end,
    hold_locks,
    take_connections,
};

inline constexpr std::size_t mishap_count = static_cast<std::size_t>(Mishap::take_connections) + 1;

/// What a mishap is of: each has a table of its own.
enum class Victim : std::uint8_t { performer, connections, server, operated };

/// `to whoever performs it`
std::string_view text(Victim victim);

struct MishapInfo {
    Mishap mishap;
    FaultKind kind;  ///< What it does, in the table of faults.
    Victim victim;
    std::string_view name;     ///< `crash_server`
    std::string_view heading;  ///< A word or two, for a column: `crash`
    std::string_view says;     ///< What happens to the victim.
};

/// All of them, in their order.
std::span<const MishapInfo> mishaps();
const MishapInfo& info_of(Mishap mishap);

/// All that mean something to the system of a scenario: without leases, none that is about these.
std::vector<Mishap> mishaps_of(const Scenario& scenario);
/// Those that suit it with some settings. To tell them runs none of its code.
std::vector<Mishap> mishaps_of(const SystemKind& system);

/// The points of an operation at which a fault can strike.
std::span<const sim::Point> points_of(Site::What what);

/// `before_send`, …, as case files say it.
std::string_view text(sim::Point point);

/// Whether this can happen there at all, whatever comes of it. Machines and replicas are those of
/// the broker and the database; clocks too, since only they go by theirs.
bool applies(Mishap mishap, const Site& site, sim::Point point);

/// The fault itself: at this site of a trial, with the lengths that the scenario asks for.
/// `texts` reads the numbers of the site.
sim::Fault fault_at(const Site& site, sim::Point point, Mishap mishap, const Scenario& scenario,
                    const Recording& texts);

/// For how long the longest of them lasts.
Duration longest_mishap(const Scenario& scenario);

}  // namespace redeliver::scenarios
