#pragma once

#include <map>
#include <variant>

#include "tester/verdict/assessment.h"
#include "tester/verdict/other_writes.h"

namespace redeliver::tester {

/// A record for `judge`, or the next trial that is needed to get one.
using Verdict = std::variant<Record, TrialRequest>;

/// The verdicts on the trials of a program. Each is a pure function of the evidence and the
/// setup: nothing here starts a process, reads a clock or changes the evidence. The evidence may
/// grow between two calls.
class Verdicts {
public:
    Verdicts(const Evidence& evidence, const Setup& setup) : evidence_(evidence), setup_(setup) {}

    /// A provisional verdict takes it that the horizon which the trial shares will stay quiet.
    enum class Kind : std::uint8_t { final, provisional };
    Verdict of(TrialId trial, Kind kind = Kind::final) const;
    /// Whether it has only a provisional verdict.
    bool lacks_horizon(TrialId trial) const;
    /// See `assess`.
    Record assessed(const TrialPlan& plan, const Record& record) const;

    /// Whether a `continuation` may spare this trial the long waits in fresh processes. The verdict
    /// does not ask for one, because it can only run right after the trial.
    bool wants_continuation(TrialId trial) const;

    /// For workers. Call it only after the first planned trial and the baselines have been added.
    const OtherWrites& other_writes() const;
    const References& references() const { return references_; }
    /// It has rows if the baseline itself repeats a write.
    Ending baseline_ending() const;

private:
    /// Leaves the functions below as soon as one lacks a trial.
    struct Missing : std::exception {
        explicit Missing(TrialRequest wanted) : request(std::move(wanted)) {}
        TrialRequest request;
    };
    /// What explains an ending that is not the baseline's.
    enum class Blame : std::uint8_t { fault, time_of_day, unknown };

    // verdicts.cpp
    const Observation& require(const TrialRequest& request) const;
    Record assessed(const Observation& trial) const { return assessed(trial.plan, trial.record); }
    void update_caches() const;
    const Ending& ending_of(const Observation& trial) const;
    /// The trials with this ending that have asked for a trial with this purpose.
    std::vector<const Observation*> peers(const Ending& ending, Purpose purpose) const;
    Record assessed_worker(const TrialPlan& plan, Record record) const;
    Record conclude(const Observation& trial, Kind kind) const;
    bool has_shared_quiet_wait(const Observation& trial) const;
    void require_orders(Record& record) const;
    void excuse_schedule_of_request(ApplicationResult& result) const;
    bool needs_two_replicas(const TrialPlan& plan, const Record& record) const;

    // probes.cpp
    void check_deafness(const Observation& trial, Record& record) const;
    bool shows_known_deafness(const Observation& probe) const;

    // controls.cpp
    Blame blame(const Observation& trial, const Record& record) const;
    Blame blame_by_own_controls(const Observation& trial, const Record& record) const;
    Blame blame_by_fresh_controls(const Observation& trial, const Record& record) const;
    bool passes_kept_control(const Observation& trial, const Record& record) const;
    bool has_failed_to_recur(const Ending& ending) const;
    bool may_be_unwatched_job(const Observation& trial, const Ending& ending) const;
    void rule_out_chance(const Observation& trial, const ApplicationResult& result) const;

    // fault_parts.cpp
    /// Returns whether a part of a backlog or an overlap alone explains its ending. The record then
    /// has no violation.
    bool excuse_by_parts(const Observation& trial, Kind verdict, Record& record) const;

    // later_timers.cpp
    void await_later_timers(const Observation& trial, Record& record) const;
    const Observation* idle_continuation(const Observation& trial, const Record& record) const;
    bool stays_visible(const Ending& ending) const;
    bool is_repaired_by(const Record& longer, const Record& record) const;

    const Evidence& evidence_;
    const Setup& setup_;
    References references_{evidence_, setup_};
    mutable std::optional<OtherWrites> other_writes_;
    /// Valid for one revision of the evidence.
    mutable std::size_t revision_ = 0;
    mutable RandomCells random_cells_;
    mutable std::map<TrialId, Ending> endings_;
};

}  // namespace redeliver::tester
