#pragma once

#include <compare>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "model/worker_fault.h"

namespace redeliver::tester {

using model::WorkerFault;

/// A kind of fault. What it does at a step is in the row with its name: in `general_faults`, or in
/// the table of a server.
struct Fault {
    std::string_view name;

    static const Fault killed_before, killed_after, request_lost, answer_lost, paused, terminated,
        renamed, short_outage, long_outage, published_twice, empty_restart, request_retried,
        request_repeated, requests_overlap, second_replica, killed_twice, child_killed, slow_work,
        always_fails, deployment, backlog, swapped, deadlock, short_pause, idle_break,
        lasting_outage, slow_reply, silent_connection;

    friend bool operator==(Fault, Fault) = default;
    /// In the order of `every_fault`, and then by name.
    friend std::strong_ordering operator<=>(Fault one, Fault other);
};

inline constexpr Fault Fault::killed_before{"killed before"};
inline constexpr Fault Fault::killed_after{"killed after"};
inline constexpr Fault Fault::request_lost{"request lost"};
inline constexpr Fault Fault::answer_lost{"answer lost"};
inline constexpr Fault Fault::paused{"paused"};
inline constexpr Fault Fault::terminated{"terminated"};
inline constexpr Fault Fault::renamed{"renamed"};
inline constexpr Fault Fault::short_outage{"short outage"};
inline constexpr Fault Fault::long_outage{"long outage"};
inline constexpr Fault Fault::published_twice{"published twice"};
inline constexpr Fault Fault::empty_restart{"empty restart"};
inline constexpr Fault Fault::request_retried{"request retried"};
inline constexpr Fault Fault::request_repeated{"request repeated"};
inline constexpr Fault Fault::requests_overlap{"requests overlap"};
inline constexpr Fault Fault::second_replica{"second replica"};
inline constexpr Fault Fault::killed_twice{"killed twice"};
inline constexpr Fault Fault::child_killed{"child killed"};
inline constexpr Fault Fault::slow_work{"slow work"};
inline constexpr Fault Fault::always_fails{"always fails"};
inline constexpr Fault Fault::deployment{"deployment"};
inline constexpr Fault Fault::backlog{"backlog"};
inline constexpr Fault Fault::swapped{"swapped"};
inline constexpr Fault Fault::deadlock{"deadlock"};
inline constexpr Fault Fault::short_pause{"short pause"};
inline constexpr Fault Fault::idle_break{"idle break"};
inline constexpr Fault Fault::lasting_outage{"lasting outage"};
inline constexpr Fault Fault::slow_reply{"slow reply"};
inline constexpr Fault Fault::silent_connection{"silent connection"};

/// Those that need no help from a server.
std::span<const WorkerFault> general_faults();
/// Null for the fault of a server.
const WorkerFault* general_row(Fault fault);
/// Those and the faults of the built-in servers, in the order in which tables show them.
const std::vector<Fault>& every_fault();
/// The first row of this name in those tables, for a fault that has no server yet.
const WorkerFault& first_row(Fault fault);
/// Hyphens may stand for blanks, and `outage` for both of its lengths. Empty for an unknown name.
std::vector<Fault> faults_named(std::string_view name);
/// What `faults_named` knows.
std::vector<std::string_view> fault_names();
/// The faults that `request retried` uses to make a request fail.
std::span<const Fault> causes_of_retries();
/// The faults that one job of a `backlog` can get.
std::span<const Fault> faults_in_backlog();
/// Some kinds do what an older one does, with another length or at other connections. This returns
/// the older kind, and any other kind unchanged.
Fault base_of(Fault fault);
/// Whether it lasts until the program reacts. Every program gives up at some point, so most of the
/// damage that follows is a limit, and no violation.
bool measures_limit(Fault fault);

/// `killed before`, `killed after` and `renamed`.
bool kills(Fault fault);
/// Whether it can be planned for a moment that is no request.
bool fires_outside_requests(Fault fault);

}  // namespace redeliver::tester
