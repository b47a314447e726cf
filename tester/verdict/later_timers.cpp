// Whether a timer beyond the horizon, such as that of a nightly job, finishes the work.

#include <algorithm>

#include "tester/verdict/verdicts.h"

namespace redeliver::tester {
namespace {

bool may_be_finished_later(const Record& record) {
    const ApplicationResult& result = record.application.value();
    if (record.later_timers.empty() || result.is_scheduled || !result.compared_order.empty() ||
        has_right_data(record))
        return false;
    const Ending ending = result.ending();
    return result.lacks_writes || !result.other_values.empty() || ending.has_failed ||
           ending.rows.empty();
}

bool shows_its_fault(const Record& record) {
    return record.was_struck && record.ending != Record::Ending::undecided;
}

}  // namespace

bool Verdicts::wants_continuation(TrialId trial) const {
    const Observation& seen = evidence_.at(trial);
    if (setup_.horizon || !setup_.compares_data() || !shows_its_fault(seen.record)) return false;
    const Record record = assessed(seen);
    return may_be_finished_later(record) && record.left.empty() && record.given_up.empty() &&
           idle_continuation(seen, record) == nullptr;
}

/// A continuation that has written nothing that could repair the trial. Most long timers only print
/// a line or clean a cache. It serves all trials with the same ending, but a confirmation needs its
/// own.
const Observation* Verdicts::idle_continuation(const Observation& trial,
                                               const Record& record) const {
    const ApplicationResult& result = record.application.value();
    const auto may_repair = [&](const Write& write) {
        const auto is_here = [&](const TableDifference& each) {
            return each.table == write.place || detail_of(each.table);
        };
        return std::ranges::any_of(result.differences, is_here) ||
               std::ranges::count(result.changes, write.place, &ChangedRow::table) > 0;
    };
    const bool needs_own =
        trial.plan.confirms || evidence_.find(Purpose::continuation, trial.id) != nullptr;
    for (const Observation* const peer : peers(result.ending(), Purpose::continuation)) {
        if (needs_own && peer != &trial) continue;
        const Observation& later = require({Purpose::continuation, peer->id});
        if (later.is_undecided() || !later.record.ended.empty()) continue;
        if (std::ranges::none_of(later.writes().writes, may_repair)) return &later;
    }
    return nullptr;
}

void Verdicts::await_later_timers(const Observation& trial, Record& record) const {
    if (setup_.horizon || !may_be_finished_later(record)) return;
    if (const Observation* const continuation = idle_continuation(trial, record)) {
        record.later_timers = continuation->record.later_timers;
        return;
    }
    const Ending ending = ending_in(record);
    // One long wait in vain serves all trials with its ending.
    if (!trial.plan.confirms && evidence_.find(Purpose::longer, trial.id) == nullptr)
        for (const Observation* const peer : peers(ending, Purpose::longer)) {
            const Record longer = assessed(require({Purpose::longer, peer->id}));
            if (!shows_its_fault(longer) || is_repaired_by(longer, peer->record)) continue;
            record.later_timers = longer.later_timers;
            return;
        }
    if (setup_.compares_data() && !stays_visible(ending)) return;
    TrialPlan plan = trial.plan;
    plan.processes = Processes::fresh;
    plan.awaits_later_timers = true;
    Record longer = assessed(require({Purpose::longer, trial.id, 0, plan}));
    if (!shows_its_fault(longer)) return;
    record.later_timers = longer.later_timers;
    if (!is_repaired_by(longer, record)) return;
    for (const TableDifference& each : record.application.value().differences)
        excuse(longer.application.value(), Rule::later_timer, each.table);
    if (!setup_.compares_data())
        excuse(longer.application.value(), Rule::later_timer, "the effect");
    record = std::move(longer);
}

/// If a job deletes the baseline's rows in the end, their loss would no longer show.
bool Verdicts::stays_visible(const Ending& ending) const {
    require({Purpose::late_baseline});
    const References::Pointer late = references_.late();
    return late && std::ranges::all_of(ending.rows, [&](const RowDifference& row) {
               return row.how == RowDifference::How::extra || row.how == RowDifference::How::same ||
                      detail_of(row.table) ||
                      std::ranges::count(late->required(), row.table, &RowPattern::place) > 0;
           });
}

/// A race that has not come again is not repaired. The writes to SQLite are no events.
bool Verdicts::is_repaired_by(const Record& longer, const Record& record) const {
    const auto is_late_work = [&](const Event& event) {
        return event.message > 0 && event.kind != Event::Kind::compared &&
               event.at > record.lasted + record.skipped - record.waited;
    };
    return has_right_data(longer) &&
           (setup_.sqlite || std::ranges::any_of(longer.events, is_late_work));
}

}  // namespace redeliver::tester
