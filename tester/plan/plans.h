#pragma once

#include <cstddef>
#include <vector>

#include "tester/evidence/plan.h"
#include "tester/evidence/record.h"

/// Which trials are worth running, by what others have come to.
namespace redeliver::tester {

/// The fault at this step, if it can be injected there.
std::optional<PlannedFault> planned_at(const Step& step, Fault fault, const Record& record);

/// What can be tried at the steps of a trial without faults, in the order in which it is tried:
/// first every kind of fault at every command once. Most mistakes show by then. `expected` are the
/// messages that count.
std::vector<PlannedFault> plan_singles(const Record& calm, const std::vector<Fault>& faults,
                                       const Effects& expected);

/// Where a fault with the site `by_role` is tried: retries, overlaps, replicas and failing jobs.
/// `kinds` are all those of the run. `message` is the first one that counts.
std::vector<PlannedFault> plan_by_role(Fault fault, const Record& baseline,
                                       const std::vector<Fault>& kinds, std::uint32_t message);
/// The few trials of a kind that has another `base_of`. They are all about this message.
std::vector<PlannedFault> plan_variant(Fault fault, const Record& baseline, std::uint32_t message);
/// A silent connection at the idle connections of further servers, and at the schedule.
std::vector<PlannedFault> plan_idle_silences(const Record& baseline);
/// For each service that takes jobs: an error in the first of two jobs, and a kill in the second.
std::vector<PlannedFault> plan_backlogs(const Record& baseline);
Staging staging_of_backlog(const PlannedFault& backlog, const Record& baseline);
/// What a trial with this fault needs to know about the times and the jobs of the baseline.
Staging staging_of(const PlannedFault& fault, const Record& baseline);

/// Moves the likeliest faults to the front: a kill between a change and the next step that records
/// it, and the loss of that change's reply.
std::vector<PlannedFault> likeliest_first(std::vector<PlannedFault> faults, const Record& calm);

/// Whether the trial shows that the first kill would have left the same behind as the later one.
bool is_same_kill(const PlannedFault& earlier, const PlannedFault& later, const Record& record);

/// What can strike workers that start: once at each command.
std::vector<PlannedFault> plan_starts(const Record& calm, const std::vector<Fault>& faults);

/// What can strike a trial in which something has struck already.
struct Sequel {
    TrialPlan plan;
    std::vector<PlannedFault> next = {};
    /// How much of it cannot matter: the steps of a message that goes its way as it does without
    /// any fault. Whatever strikes there does what it does alone.
    std::size_t left_out = 0;
};

/// `record` is what the plan came to.
Sequel sequel_of(const TrialPlan& plan, const Record& record, const Record& calm,
                 const std::vector<Fault>& faults);

}  // namespace redeliver::tester
