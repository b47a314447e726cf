#pragma once

#include <array>
#include <chrono>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <set>
#include "tester/evidence/calls.h"
#include "tester/evidence/fault.h"

/// `redeliver test`: trials of worker processes that somebody else wrote, in any language.
namespace redeliver::tester {

/// A step of the protocol: the n-th time that this command concerns this message, whoever sends it.
/// Two trials of the same workers have the same steps, while who gets which message may differ.
struct Step {
    std::string command;           ///< In capitals: `XACK`.
    std::uint32_t message = 0;     ///< From 1, in the order of their publishing; 0 at the start.
    std::uint32_t occurrence = 1;  ///< From 1.
    /// The request names no message, so it is a step only in a trial with a single message.
    bool is_inferred = false;
    /// The service whose worker sends it. The only service of a topology needs no name.
    std::string service = {};
    /// The --request command that was sent last, from 0. Occurrences are counted for each.
    std::uint32_t request = 0;

    /// `XACK`, or `XACK in billing`.
    std::string name() const;
    /// Whether both are the same request of the same message, whichever occurrence.
    bool repeats(const Step& other) const {
        return command == other.command && service == other.service && message == other.message;
    }
    friend auto operator<=>(const Step&, const Step&) = default;
};

/// Faults can also be planned for two moments that are no request. `idle` is before the first
/// message is published, or with a message, after all work is done. `publish` is when the message
/// is published.
inline constexpr std::string_view idle_step = "idle";
inline constexpr std::string_view publish_step = "publish";
/// A trial with a fault here sends no request, and only watches the recurring work.
inline constexpr std::string_view schedule_step = "schedule";
/// `idle (PostgreSQL)`: the same for an outage of a server that is not the broker.
std::string idle_step_of(std::string_view server);
bool is_request(const Step& step);

/// What runs while a request is held.
enum class Rival : std::uint8_t { same_key, other_key, next_request, other_operation };
/// As cases and reports name them.
inline constexpr std::array<std::string_view, 4> rival_names = {"same key", "other key",
                                                                "next request", "other operation"};

struct PlannedFault {
    Step at;
    Fault fault = Fault::killed_before;
    /// See `model::Request::batch_names`.
    std::vector<std::string> batch_names = {};
    /// For `request retried`: the fault that makes the request fail. For `backlog`: that of one
    /// job.
    std::optional<Fault> cause = {};
    /// For `requests overlap` and `backlog`.
    Rival rival = Rival::same_key;
    /// For `Rival::other_operation`: its index in `FlowOperation::requests`. For `backlog`: 1 if
    /// the second job gets the fault.
    std::uint32_t other = 0;

    /// The kind whose row is carried out at the step.
    Fault injected() const { return cause.value_or(fault); }
    /// Whether it is of this kind, or begins with a fault of this kind.
    bool includes(Fault kind) const;
    bool is_retry() const { return fault == Fault::request_retried; }
    bool has_rival() const { return fault == Fault::requests_overlap || fault == Fault::backlog; }
    friend auto operator<=>(const PlannedFault&, const PlannedFault&) = default;
};

/// Whether a trial may have processes that have been through others.
enum class Processes : std::uint8_t { kept, fresh };

/// The broker's clock stands still while anybody works, unless the question is whether the work
/// takes too long.
enum class Clock : std::uint8_t { stands, runs };

/// What a trial of an application needs to know from the baselines. It is added just before the
/// trial runs, so no file stores it.
struct Staging {
    /// The trial sends no request, and lasts for this long.
    std::chrono::milliseconds watch_for{0};
    /// Without it, the jumps of such a trial grow as in `timing::watch_jump`.
    std::optional<std::chrono::milliseconds> watch_jump = {};
    /// The services that run twice for `second replica` at the schedule.
    std::set<std::string> replicas = {};
    /// For `deployment` and `idle break`: the time of the trial at which only delayed work is left.
    std::chrono::milliseconds strikes_after{0};
    /// For `requests overlap`: the job starts late, so its rival's request cannot wait for the
    /// hold.
    bool sends_rival_early = false;
    /// For `backlog`: the request that takes the jobs, and how often one job has the fault's step.
    std::string fetch = {};
    std::uint32_t steps_per_job = 0;
    /// Without a message: how long the services get, if that is more than after a start.
    std::chrono::milliseconds settles_for{0};

    friend bool operator==(const Staging&, const Staging&) = default;
};

struct TrialPlan {
    std::optional<PlannedFault> fault = {};
    /// Others that strike as well, each when its step comes.
    std::vector<PlannedFault> then = {};
    Processes processes = Processes::kept;
    Clock clock = Clock::stands;
    /// It repeats a finding. Time moves timer by timer, and nothing is used that other trials with
    /// faults have shown.
    bool confirms = false;
    /// Only the first so many, or 0 for all.
    std::uint32_t messages = 0;
    std::uint32_t workers = 0;
    /// Publishes only one message, and no poison.
    bool is_single = false;
    /// Publishes each message when the one before it is finished, and no poison.
    bool is_serial = false;
    /// It follows a trial with faults, to see whether the workers still work.
    bool is_probe = false;
    /// It ends with the --request command, to see early whether that succeeds.
    bool only_tries_request = false;
    /// It sends no request, and lets the horizon pass that earlier trials share.
    bool only_waits = false;
    /// It shares no part of its horizon.
    bool keeps_horizon = false;
    /// Publishes nothing, and watches the workers for this long.
    std::chrono::milliseconds idle_for{0};
    /// In an application, time goes on after the horizon or `idle_for`, until each long timer that
    /// is pending then has fired, such as that of a nightly job.
    bool awaits_later_timers = false;
    /// Each of the first steps takes longer, so that the durations that a service measures differ.
    bool is_slow = false;
    /// The number for `{n}` in its one message, if --prepare has used that already. Otherwise 0.
    std::uint64_t number = 0;
    /// Its fresh processes log the stack behind each step. It gets no verdict.
    bool logs_stacks = false;
    /// These are sent one after the other, in place of the --request commands in their order.
    Calls serial_order = {};
    /// The service that gets the two requests of an overlap in different replicas.
    std::optional<std::string> replicated = {};
    /// Without a fault or a request, it watches the recurring work.
    bool is_schedule_watch = false;
    Staging staging = {};

    bool has(Fault kind) const { return fault && fault->fault == kind; }
    bool only_watches_schedule() const {
        return is_schedule_watch || (fault && fault->at.command == schedule_step);
    }
    friend bool operator==(const TrialPlan&, const TrialPlan&) = default;
};

/// Whether the plan asks for a single message, or has a fault that needs one.
bool has_single_message(const TrialPlan& plan);

/// Whether a process ends because the fault says so.
bool ends_process(const PlannedFault& fault);
/// Whether a fault is planned for a request of the start-up.
bool strikes_at_start(const TrialPlan& plan);
/// Whether a fault leaves it to `auto.offset.reset` where a consumer starts.
bool resets_offset(const TrialPlan& plan);
/// The calls that a trial sends one after the other. An overlap ends with the call that is held.
Calls calls_of(const TrialPlan& plan, std::size_t requests);
/// The call that runs while another is held, or that overtakes it.
Call rival_of(const PlannedFault& overlap);
bool needs_other_key(const TrialPlan& plan);

/// All that strike, in the order in which they are told.
std::vector<PlannedFault> faults_of(const TrialPlan& plan);
/// The same trial with these instead.
TrialPlan with_faults(TrialPlan plan, const std::vector<PlannedFault>& faults);

}  // namespace redeliver::tester
