#include "tester/verdict/verdicts.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/excuses/rules.h"
#include "tester/evidence/held_request.h"
#include "tester/evidence/overlap.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {

Verdict Verdicts::of(TrialId trial, Kind kind) const try {
    const Observation& observed = evidence_.at(trial);
    Record record = observed.record.application ? conclude(observed, kind) : assessed(observed);
    record.trial = trial;
    return record;
} catch (const Missing& missing) {
    return missing.request;
}

bool Verdicts::lacks_horizon(TrialId trial) const {
    return evidence_.at(trial).needs_shared_wait && !has_shared_quiet_wait(evidence_.at(trial)) &&
           evidence_.find(Purpose::own_horizon, trial) == nullptr;
}

/// An ending that a confirmation does not bring back may be the late work of an earlier trial.
bool Verdicts::has_shared_quiet_wait(const Observation& trial) const {
    update_caches();
    const auto may_have_its_work = [&](TrialId other) {
        if (other <= trial.id || !evidence_.at(other).plan.fault) return false;
        const Ending& ending = ending_of(evidence_.at(other));
        return !ending.rows.empty() && has_failed_to_recur(ending);
    };
    return std::ranges::any_of(evidence_.with(Purpose::shared_wait), [&](const Observation* wait) {
        return std::ranges::count(wait->earlier, trial.id) > 0 &&
               std::ranges::none_of(wait->earlier, may_have_its_work);
    });
}

Record Verdicts::conclude(const Observation& trial, Kind kind) const {
    if (kind == Kind::final && trial.needs_shared_wait && !has_shared_quiet_wait(trial)) {
        TrialPlan plan = trial.plan;
        plan.keeps_horizon = true;
        return conclude(require({Purpose::own_horizon, trial.id, 0, plan}), kind);
    }
    Record record = assessed(trial);
    if (trial.is_undecided() || !trial.plan.fault || strikes_at_start(trial.plan)) return record;
    const auto in_fresh_processes = [&] {
        // They have the baseline's time.
        TrialPlan plan = trial.plan;
        plan.processes = Processes::fresh;
        return conclude(require({Purpose::fresh, trial.id, 0, plan}), kind);
    };
    if (!record.was_struck) {
        // A shop that postpones orders at night never comes to the step of the fault.
        const bool may_be_time = trial.plan.processes == Processes::kept &&
                                 trial.plan.then.empty() && !ending_in(record).rows.empty();
        return may_be_time && blame_by_fresh_controls(trial, record) == Blame::time_of_day
                   ? in_fresh_processes()
                   : record;
    }
    if (trial.plan.only_watches_schedule()) {
        // Fresh processes have the time of the watch, which matters to a job for office hours.
        if (!trial.plan.has(Fault::second_replica) && trial.plan.processes == Processes::kept &&
            !has_right_data(record))
            return in_fresh_processes();
        excuse_schedule_of_request(record.application.value());
        return record;
    }
    // This comes first, because any other trial replaces the processes.
    check_deafness(trial, record);
    require_orders(record);
    if (record.ending == Record::Ending::undecided) return record;
    if (excuse_by_parts(trial, kind, record)) return record;
    TrialPlan plan = trial.plan;
    if (needs_two_replicas(plan, record)) {
        plan.replicated = plan.fault.value().at.service;
        const Observation& doubled = require({Purpose::two_replicas, trial.id, 0, plan});
        if (!assessed(doubled).was_struck) return record;
        Record both = conclude(doubled, kind);
        both.application.value().assumptions.merge(record.application.value().assumptions);
        return both;
    }
    if (!record.deaf.empty() || !record.left.empty() || !record.given_up.empty()) return record;
    switch (blame(trial, record)) {
    case Blame::time_of_day: return in_fresh_processes();
    case Blame::unknown:
        record.ending = Record::Ending::undecided;
        record.why = fmt::format("{}, but so it is in a control without the fault",
                                 difference_text(record.application.value().differences.front()));
        break;
    case Blame::fault: await_later_timers(trial, record);
    }
    return record;
}

/// The watch follows a request, which may have set a timer in memory. Work that the idle watch
/// should have seen, and has not, may come from that.
void Verdicts::excuse_schedule_of_request(ApplicationResult& result) const {
    const Observation* const idle = evidence_.find(Purpose::idle, 0);
    if (setup_.is_scheduled || idle == nullptr) return;
    for (const Series& each : references_.schedule().recurring) {
        if (2 * each.period.value() > length_of(idle->writes()) ||
            std::ranges::count(idle->writes().writes, each.place, &Write::place) > 0)
            continue;
        const auto is_missing = [&](const TableDifference& table) {
            return table.table == each.place && table.kind == TableDifference::Kind::lost;
        };
        if (std::erase_if(result.differences, is_missing) > 0)
            excuse(result, Rule::resting_schedule, each.place);
    }
}

/// Asks for one serial order after the other, until one has the trial's ending.
void Verdicts::require_orders(Record& record) const {
    const ApplicationResult& result = record.application.value();
    if (references_.has_baseline_order(result)) return;
    const bool is_undone = result.changes.empty() && succeeded_calls(result.calls).empty();
    const bool is_equal = result.differences.empty() && result.assumptions.empty();
    if (!references_.orders_for(result).empty() && (is_equal || is_undone)) return;
    for (const Calls& calls : serial_orders(result.calls)) {
        if (references_.order(calls)) continue;
        const std::vector<const Observation*> trials = references_.baselines_of(calls);
        if (trials.empty())
            throw Missing({.purpose = Purpose::baseline, .plan = {.serial_order = calls}});
        record.ending = Record::Ending::undecided;
        record.why = "when the requests are sent one after the other, " + trials.back()->record.why;
    }
}

/// A single thread, a lock or a set in memory keeps requests apart only within one process.
bool Verdicts::needs_two_replicas(const TrialPlan& plan, const Record& record) const {
    if (!plan.has(Fault::requests_overlap) || record.fault_positions.empty()) return false;
    const Step& held = plan.fault.value().at;
    if (plan.replicated || record.application.value().replicated ||
        !evidence_.facts.replicable.contains(held.service))
        return false;
    // A process that has timed out comes to the step again by itself, and that is no overlap.
    const bool has_met =
        reach_of_rival(record, held) == Reach::step && !has_given_up_request(record);
    if (!judge(record, {{1, 1}}).empty() || has_met) return false;
    const auto is_here = [&](const Step& step) {
        return step.service == held.service && step.request == held.request;
    };
    // A duplicate that an earlier service drops never comes here.
    return !record.traits.at(held).is_job ||
           std::ranges::count_if(record.steps, is_here) >
               std::ranges::count_if(evidence_.facts.steps, is_here);
}

const Observation& Verdicts::require(const TrialRequest& request) const {
    const Observation* const trial = evidence_.find(request.purpose, request.parent, request.index);
    if (trial == nullptr) throw Missing(request);
    return *trial;
}

Record Verdicts::assessed(const TrialPlan& plan, const Record& record) const {
    if (!setup_.is_application()) return assessed_worker(plan, record);
    update_caches();
    return assess(plan, record, setup_, references_, random_cells_);
}

const OtherWrites& Verdicts::other_writes() const {
    if (!other_writes_) other_writes_.emplace(evidence_, setup_);
    return *other_writes_;
}

Record Verdicts::assessed_worker(const TrialPlan& plan, Record record) const {
    doubt_denied_assumptions(setup_.claims, record);
    if (is_denied(setup_.claims, Claim::may_be_dropped))
        std::erase_if(record.given_up, [](const auto& each) { return each.second.empty(); });
    if (!plan.is_serial && !evidence_.with(Purpose::planned).empty())
        other_writes().check(plan, record);
    return record;
}

void Verdicts::update_caches() const {
    const std::size_t revision = references_.revision() + evidence_.with(Purpose::repeat).size();
    if (std::exchange(revision_, revision) == revision) return;
    endings_.clear();
    random_cells_ = {};
    const auto unmasked = [&](const Observation& trial) {
        return assess(trial.plan, trial.record, setup_, references_, {});
    };
    // No baseline shows what varies in a row that only a fault brings, such as a voucher's code.
    for (const Observation* const repeat : evidence_.with(Purpose::repeat)) {
        if (repeat->index > 0) continue;
        const Record first = unmasked(evidence_.at(repeat->parent));
        if (first.application.value().has_new_values)
            random_cells_.learn(ending_in(first), ending_in(unmasked(*repeat)));
    }
}

const Ending& Verdicts::ending_of(const Observation& trial) const {
    if (!endings_.contains(trial.id)) endings_.emplace(trial.id, ending_in(assessed(trial)));
    return endings_.at(trial.id);
}

std::vector<const Observation*> Verdicts::peers(const Ending& ending, Purpose purpose) const {
    std::vector<const Observation*> all;
    for (const Observation* const follow_up : evidence_.with(purpose)) {
        if (follow_up->index > 0) continue;
        const Observation& trial = evidence_.at(follow_up->parent);
        if (ending_of(trial) == ending) all.push_back(&trial);
    }
    return all;
}

Ending Verdicts::baseline_ending() const {
    const std::vector<const Observation*> trials = references_.baselines_of({});
    return trials.empty() ? Ending() : ending_in(assessed(*trials.back()));
}

}  // namespace redeliver::tester
