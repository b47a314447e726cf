// The trials that must run before a fault is blamed for a new ending. If one of them shows that a
// value varies, `References` allows that, and the difference never comes here again.

#include <algorithm>

#include "tester/durations.h"
#include "tester/evidence/values/values.h"
#include "tester/verdict/verdicts.h"

namespace redeliver::tester {
namespace {

/// Skipped hours add up from trial to trial, and a fault delays the work by more. So the controls
/// run at the time of the request, and at that of the last write.
std::vector<TimeOfDay> times_of_controls(const TrialWrites& writes, const Comparison& result) {
    std::vector<TimeOfDay> times = {writes.began};
    if (result.other_values.empty()) return times;
    for (const Write& write : writes.writes)
        if (const TimeOfDay time = write.clock.value_or(writes.ended);
            write.cause != Write::Cause::timer && time > times.back() + timing::right_after)
            times = {writes.began, time};
    return times;
}

TrialRequest repeat_of(const Observation& trial, std::uint32_t index) {
    TrialPlan plan = {.fault = trial.plan.fault, .then = trial.plan.then};
    if (plan.has(Fault::requests_overlap)) plan.replicated = trial.result().replicated;
    return {Purpose::repeat, trial.id, index, plan};
}

}  // namespace

/// One trial's controls serve all trials with its ending.
Verdicts::Blame Verdicts::blame(const Observation& trial, const Record& record) const {
    const Ending ending = ending_in(record);
    if (ending.rows.empty()) return Blame::fault;
    if (may_be_unwatched_job(trial, ending)) return Blame::time_of_day;
    const auto blames_its_fault = [&](const Observation* peer) {
        try {
            return blame_by_own_controls(*peer, assessed(*peer)) == Blame::fault;
        } catch (const Missing&) {
            return false;
        }
    };
    try {
        return blame_by_own_controls(trial, record);
    } catch (const Missing&) {
        for (const Purpose purpose : {Purpose::control, Purpose::kept_control, Purpose::probe})
            if (std::ranges::any_of(peers(ending, purpose), blames_its_fault)) return Blame::fault;
        throw;
    }
}

/// The idle watch may miss a job: an hourly one if the watch is short, and otherwise a daily one.
/// That job then writes its own tables in any trial whose processes are old enough, and in none
/// with fresh processes.
bool Verdicts::may_be_unwatched_job(const Observation& trial, const Ending& ending) const {
    using How = RowDifference::How;
    if (trial.plan.processes == Processes::fresh ||
        std::ranges::count(ending.rows, How::extra, &RowDifference::how) == 0)
        return false;
    const References::Pointer baseline = references_.baseline();
    const auto is_elsewhere = [&](const RowDifference& row) {
        return !detail_of(row.table) &&
               std::ranges::count(baseline->required(), row.table, &RowPattern::place) == 0;
    };
    // A rare race does not recur either, but it writes about the request. A schedule moves on a row
    // that is older than the request.
    const auto moves_schedule = [&](const RowDifference& row) {
        return is_elsewhere(row) && row.operation != Operation::insert;
    };
    // What the same fault also leaves in fresh processes is no rare race.
    const auto recurs = [&](const RowDifference& row) {
        return std::ranges::any_of(evidence_.trials(), [&](const Observation& each) {
            return each.plan.confirms && faults_of(each.plan) == faults_of(trial.plan) &&
                   std::ranges::contains(ending_of(each).rows, row);
        });
    };
    const auto is_about_request = [&](const RowDifference& row) {
        return is_elsewhere(row) && !recurs(row) &&
               std::ranges::any_of(row.cells, [](const auto& cell) {
                   return has_key_mark(cell.second) || cell.second.starts_with("<new ");
               });
    };
    if (!evidence_.facts.short_idle_watch &&
        (std::ranges::none_of(ending.rows, moves_schedule) ||
         std::ranges::any_of(ending.rows, is_about_request) || !has_failed_to_recur(ending)))
        return false;
    const auto has_recurred = [&](const Observation* peer) {
        return ending_of(require({Purpose::fresh, peer->id})) == ending;
    };
    return std::ranges::any_of(ending.rows, is_elsewhere) &&
           std::ranges::none_of(peers(ending, Purpose::fresh), has_recurred);
}

Verdicts::Blame Verdicts::blame_by_own_controls(const Observation& trial,
                                                const Record& record) const {
    const ApplicationResult& result = record.application.value();
    if (!passes_kept_control(trial, record))
        if (const Blame blame = blame_by_fresh_controls(trial, record); blame != Blame::fault)
            return blame;
    if (result.has_new_values) require(repeat_of(trial, 0));
    rule_out_chance(trial, result);
    return Blame::fault;
}

/// One more request to the same processes costs no start. If its data is right, the fault is to
/// blame, unless the time of day matters. Two things hint at that:
///
/// 1. The fault has delayed a write whose value differs, such as a `day` column.
/// 2. The ending has not come back in a confirmation, which runs at the baseline's time.
bool Verdicts::passes_kept_control(const Observation& trial, const Record& record) const {
    const ApplicationResult& result = record.application.value();
    if (evidence_.facts.needs_fresh_processes ||
        evidence_.find(Purpose::control, trial.id) != nullptr)
        return false;
    if (times_of_controls(trial.writes(), result).size() > 1) return false;
    if (has_failed_to_recur(result.ending())) return false;
    const auto is_right = [&](const Observation& control) {
        if (control.is_undecided() || !control.result().request_failure.empty()) return false;
        return ending_of(control).rows.empty() || ending_of(control) == baseline_ending();
    };
    const Observation* const probe = evidence_.find(Purpose::probe, trial.id);
    if (probe != nullptr && result.compared_order.empty() && is_right(*probe)) return true;
    return is_right(require({Purpose::kept_control,
                             trial.id,
                             0,
                             {.is_probe = true, .serial_order = result.compared_order}}));
}

bool Verdicts::has_failed_to_recur(const Ending& ending) const {
    std::set<std::vector<PlannedFault>> ended_differently;
    for (const Observation& each : evidence_.trials()) {
        if (!each.plan.confirms || !each.plan.fault) continue;
        if (ending_of(each) == ending) return false;
        ended_differently.insert(faults_of(each.plan));
    }
    return std::ranges::any_of(evidence_.trials(), [&](const Observation& each) {
        return ended_differently.contains(faults_of(each.plan)) && ending_of(each) == ending;
    });
}

Verdicts::Blame Verdicts::blame_by_fresh_controls(const Observation& trial,
                                                  const Record& record) const {
    const ApplicationResult& result = record.application.value();
    const TrialPlan plan = {.processes = Processes::fresh, .serial_order = result.compared_order};
    const std::vector<TimeOfDay> times = times_of_controls(trial.writes(), result);
    for (std::uint32_t i = 0; i < times.size(); ++i) {
        const Observation& control = require({Purpose::control, trial.id, i, plan, times[i]});
        if (references_.widens(control)) continue;
        const Record seen = assessed(control);
        if (has_right_data(seen) || ending_in(seen) == baseline_ending()) continue;
        // The application works differently at that time, as a shop does at night.
        if (trial.plan.processes == Processes::kept) return Blame::time_of_day;
        if (i == 0 && ending_in(seen) == result.ending()) return Blame::unknown;
    }
    return Blame::fault;
}

/// A rare random value, such as the group of an experiment, seldom shows in one control. If the
/// fault does not bring it back every time, it is either that or a race, and many samples decide.
/// They are probes, which end as soon as their data is the usual one.
void Verdicts::rule_out_chance(const Observation& trial, const ApplicationResult& result) const {
    constexpr std::uint32_t repeats = 3;
    constexpr std::uint32_t most_samples = 100;
    if (result.other_values.empty()) return;
    std::uint32_t samples = 0;
    std::chrono::milliseconds elapsed{0};
    for (const Observation* const sample : evidence_.with(Purpose::sample))
        if (sample->plan.serial_order == result.compared_order) {
            ++samples;
            elapsed += sample->elapsed;
        }
    if (samples >= most_samples || elapsed >= timing::longest_controls) return;
    for (std::uint32_t i = 0; i < repeats; ++i) {
        const Record again = assessed(require(repeat_of(trial, i)));
        if (!std::ranges::includes(again.application.value().other_values, result.other_values))
            throw Missing({Purpose::sample,
                           0,
                           samples,
                           {.is_probe = true, .serial_order = result.compared_order}});
    }
}

}  // namespace redeliver::tester
