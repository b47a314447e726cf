#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/record.h"

namespace redeliver::tester {

/// From 1, in the order in which trials were added. No verdict depends on that order.
using TrialId = std::size_t;

/// Why a trial was run.
enum class Purpose : std::uint8_t {
    /// The campaign has asked for it.
    planned,
    /// Without a request: while the services are idle, and when they restart.
    idle,
    /// Without faults. With a `serial_order` in its plan, it is a baseline of that order. A
    /// worker's baselines publish their messages one at a time.
    baseline,
    /// The same two, but they wait for the timers beyond the horizon.
    late_idle,
    late_baseline,
    /// One more request to the processes that have survived a fault.
    probe,
    /// Without faults, at the time of day of a trial that differs.
    control,
    /// Without faults, to see whether a value is random.
    sample,
    /// The same fault again, to see which of its values come back.
    repeat,
    /// The same fault in fresh processes, with a second replica, or with the later timers.
    fresh,
    two_replicas,
    longer,
    /// Without faults, in the processes of a trial that differs. It can excuse nothing.
    kept_control,
    /// Without a request, with the processes and the data of a trial, until its later timers have
    /// fired.
    continuation,
    /// Without a request or a fault, to see which work recurs.
    schedule,
    /// A part of a `backlog`: the job's fault alone, or the waiting jobs alone.
    part,
    /// Without a request: the horizon that earlier trials in the same processes share.
    shared_wait,
    /// The same fault with a horizon of its own, because the shared one has not stayed quiet.
    own_horizon
};

/// A trial that a verdict needs.
struct TrialRequest {
    Purpose purpose = Purpose::planned;
    /// The trial whose verdict has asked for it, or 0.
    TrialId parent = 0;
    /// Counts the trials with the same purpose and parent.
    std::uint32_t index = 0;
    TrialPlan plan = {};
    /// For a control: the time on the services' clock at which it begins.
    std::optional<TimeOfDay> time = {};
};

/// What was seen in one trial. Its record has the writes, and no comparison.
struct Observation : TrialRequest {
    Record record = {};
    /// On the machine's clock, with the start of its processes.
    std::chrono::milliseconds elapsed{0};
    /// A process that has seen an error is still alive.
    bool has_disturbed_process = false;
    /// For a probe: the processes that were alive after it, and whether a replica was stopped so
    /// that it could not stand in for a silent one.
    std::vector<DeafWorker> alive = {};
    bool has_stopped_replica = false;
    /// The trial has left a part of its horizon to a `shared_wait`.
    bool needs_shared_wait = false;
    /// It has ended before its horizon.
    bool is_cut_short = false;
    /// For a `shared_wait` that has stayed quiet: the trials since the first that needs it.
    std::vector<TrialId> earlier = {};
    TrialId id = 0;

    const ApplicationResult& result() const { return record.application.value(); }
    /// Empty if none were recorded.
    const TrialWrites& writes() const;
    bool is_undecided() const { return record.ending == Record::Ending::undecided; }
};

/// What was seen of the program besides single trials.
struct ApplicationFacts {
    /// Those of the last baseline.
    std::vector<Step> steps = {};
    /// The services that have a second replica, or may get one.
    std::set<std::string> replicable = {};
    /// Its data cannot be restored while it runs, or it then answers differently.
    bool needs_fresh_processes = false;
    /// The length of the idle watch, if --horizon has shortened it.
    std::optional<std::chrono::milliseconds> short_idle_watch = {};
    /// The files that the baselines change.
    std::set<std::string> changed_files = {};
    /// What has gone wrong in redeliver itself, such as an undo.
    std::set<std::string> own_failures = {};

    // Only for workers. Both are patterns of `Write::place`.
    /// The places whose rows a trial counts as its effects.
    std::vector<std::string> effect_places = {};
    /// The places that carry or track messages, and those whose last value a trial checks itself.
    std::vector<std::string> queue_places = {};
};

/// All that the verdict on a program rests on.
class Evidence {
public:
    Evidence() = default;
    /// No copy, because the index points into the trials.
    Evidence(Evidence&&) noexcept = default;
    Evidence& operator=(Evidence&&) = default;

    const Observation& add(Observation trial);

    const std::deque<Observation>& trials() const { return trials_; }
    const Observation& at(TrialId id) const { return trials_.at(id - 1); }
    const std::vector<const Observation*>& with(Purpose purpose) const;
    /// Null if it was not run.
    const Observation* find(Purpose purpose, TrialId parent, std::uint32_t index = 0) const;

    ApplicationFacts facts;

private:
    std::deque<Observation> trials_;
    std::map<Purpose, std::vector<const Observation*>> by_purpose_;
};

/// For each reference. They run hours apart, and one of them is slow.
inline constexpr std::uint32_t baseline_count = 3;

}  // namespace redeliver::tester
