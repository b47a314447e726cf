#include <algorithm>

#include "model/database/server/engine.h"
#include "sim/ensure.h"

namespace redeliver::model::database {

Engine::Progress Engine::execute(Session& session, const Select& select, const QueryPlan& plan,
                                 Result& result) {
    return select_rows(session, select, plan, Filter(select.where, session.transaction.began),
                       result);
}

Engine::Progress Engine::select_rows(Session& session, const Select& select, const QueryPlan& plan,
                                     const Filter& filter, Result& result) {
    result.tag = Tag::select;
    if (select.lock != Select::Lock::none)
        return execute_locking(session, select, plan, filter, result);
    Relation& from = relation(select.table);
    std::vector<Candidate>& found = session.run.candidates;
    collect({.relation = from,
             .plan = plan,
             .filter = filter,
             .viewer = session.holder(),
             .order = {select.order.data(), select.order.size()},
             .limit = select.limit},
            found);
    for (const Candidate& candidate : found) result.rows.append(from.view(candidate.seen));
    result.affected = found.size();
    return Progress::done;
}

// LIMIT counts rows that were locked and still matched, so that waiting may look at more of them.
// The order is that of the rows as the statement first saw them. Source:
// postgresql.org/docs/15/sql-select.html (The Locking Clause, Caution).
Engine::Progress Engine::execute_locking(Session& session, const Select& select,
                                         const QueryPlan& plan, const Filter& filter,
                                         Result& result) {
    Run& run = session.run;
    const bool may_wait = select.lock == Select::Lock::for_update;
    const bool skips = select.lock == Select::Lock::for_update_skip_locked;
    if (run.phase == Run::Phase::fresh) {
        run.phase = Run::Phase::next_row;
        collect(
            {.relation = relation(select.table),
             .plan = plan,
             .filter = filter,
             .viewer = session.holder(),
             .order = {select.order.data(), select.order.size()},
             .limit = may_wait ? Select::unlimited : select.limit,
             .held_by_others = skips ? Scan::HeldByOthers::left_out : Scan::HeldByOthers::included},
            run.candidates);
    }
    while (result.affected < select.limit) {
        if (select.lock == Select::Lock::for_update_nowait && next_is_held(session, select.table)) {
            result.state = SqlState::lock_not_available;
            return Progress::done;
        }
        const LockedRow locked = lock_next(session, select.table, filter);
        if (locked.step == LockedRow::Step::waiting) return Progress::waiting;
        if (locked.step == LockedRow::Step::end) return Progress::done;
        const Relation& from = relation(select.table);
        result.rows.append(from.view(from.visible(locked.row, session.holder())));
        ++result.affected;
    }
    return Progress::done;
}

bool Engine::next_is_held(const Session& session, TableId table) const {
    const Run& run = session.run;
    if (run.next_candidate == run.candidates.size()) return false;
    const RowId row = run.candidates[run.next_candidate].row;
    const Holder holder = relation(table).row(row).holder;
    return holder != nobody && holder != session.holder();
}

[[gnu::flatten]] Engine::Progress Engine::execute(Session& session, const Update& update,
                                                  const QueryPlan& plan, Result& result) {
    Run& run = session.run;
    result.tag = Tag::update;
    const Filter filter(update.where, session.transaction.began);
    if (run.phase == Run::Phase::fresh) {
        find_rows_to_change(session, update.table, plan, filter);
        if (plan.adds_to_a_column) leave_out_from_first_overflow(session, update);
        // The constraint is checked on the row as first seen, before anything is waited for.
        // Source: ExecUpdateAct in executor/nodeModifyTable.c calls ExecConstraints, then
        // table_tuple_update.
        if (plan.nulls_a_required_column && !run.candidates.empty()) {
            result.state = SqlState::not_null_violation;
            return Progress::done;
        }
    }
    while (true) {
        if (run.phase == Run::Phase::next_row) {
            const LockedRow locked = lock_next(session, update.table, filter);
            if (locked.step == LockedRow::Step::waiting) return Progress::waiting;
            if (locked.step == LockedRow::Step::end) {
                if (run.overflows) result.state = SqlState::numeric_value_out_of_range;
                return Progress::done;
            }
            if (!rewrite(session, update, plan, locked.row, result)) return Progress::done;
            run.phase = Run::Phase::entering_keys;
        }
        if (plan.touches_a_key && enter_keys(session, update.table, result) == Progress::waiting)
            return Progress::waiting;
        if (!result.ok()) return Progress::done;
        ++result.affected;
        run.phase = Run::Phase::next_row;
    }
}

// New values are computed of each row as first seen, before it is waited for; of a row that has
// changed meanwhile, once more. Source: ExecModifyTable in executor/nodeModifyTable.c calls
// ExecGetUpdateNewTuple before ExecUpdate, and again after EvalPlanQual.
void Engine::leave_out_from_first_overflow(Session& session, const Update& update) {
    std::vector<Candidate>& candidates = session.run.candidates;
    const auto overflows = [&](const Candidate& candidate) {
        return std::any_of(update.set.begin(), update.set.end(), [&](const Assignment& assignment) {
            return assignment.value.source == Term::Source::own_column &&
                   !evaluate(assignment.value, &candidate.seen[index(assignment.column)],
                             session.transaction.began);
        });
    };
    const auto first = std::find_if(candidates.begin(), candidates.end(), overflows);
    session.run.overflows = first != candidates.end();
    candidates.erase(first, candidates.end());
}

bool Engine::rewrite(Session& session, const Update& update, const QueryPlan& plan, RowId row,
                     Result& result) {
    Relation& into = relation(update.table);
    Value* const values = into.rewrite(row, plan.touched);
    for (const Assignment& assignment : update.set) {
        Value& own = values[index(assignment.column)];
        if (assignment.value.source == Term::Source::constant) {
            into.set(own, assignment.value.constant);
            continue;
        }
        const auto computed = evaluate(assignment.value, &own, session.transaction.began);
        if (!computed) {
            result.state = SqlState::numeric_value_out_of_range;
            return false;
        }
        into.set(own, *computed);
    }
    into.enter_indexes(row);
    session.run.row = row;
    return true;
}

Engine::Progress Engine::execute(Session& session, const Delete& removal, const QueryPlan& plan,
                                 Result& result) {
    return delete_rows(session, removal.table, plan,
                       Filter(removal.where, session.transaction.began), result);
}

Engine::Progress Engine::delete_rows(Session& session, TableId table, const QueryPlan& plan,
                                     const Filter& filter, Result& result) {
    result.tag = Tag::remove;
    if (session.run.phase == Run::Phase::fresh) find_rows_to_change(session, table, plan, filter);
    Relation& from = relation(table);
    while (true) {
        const LockedRow locked = lock_next(session, table, filter);
        if (locked.step == LockedRow::Step::waiting) return Progress::waiting;
        if (locked.step == LockedRow::Step::end) return Progress::done;
        if (session.run.is_extended)
            result.rows.append(from.view(from.visible(locked.row, session.holder())));
        from.remove(locked.row);
        ++result.affected;
    }
}

void Engine::find_rows_to_change(Session& session, TableId table, const QueryPlan& plan,
                                 const Filter& filter) {
    session.run.phase = Run::Phase::next_row;
    collect(
        {.relation = relation(table), .plan = plan, .filter = filter, .viewer = session.holder()},
        session.run.candidates);
}

// The next row that is still there and, as it is now, still matches. A row that has stopped to
// match stays locked all the same. Source: EvalPlanQual in executor/execMain.c and executor/README.
Engine::LockedRow Engine::lock_next(Session& session, TableId table, const Filter& filter) {
    Run& run = session.run;
    Relation& from = relation(table);
    while (run.next_candidate < run.candidates.size()) {
        const Candidate& candidate = run.candidates[run.next_candidate];
        Relation::Row& row = from.row(candidate.row);
        if (row.birth != candidate.birth) {
            leave_queue(session);
            ++run.next_candidate;
            continue;
        }
        if (!acquire(session, table, candidate, row)) return {.step = LockedRow::Step::waiting};
        ++run.next_candidate;
        if (from.visible_stamp(row, session.holder()) == candidate.stamp ||
            filter.matches(from.visible(row, session.holder())))
            return {.step = LockedRow::Step::locked, .row = candidate.row};
    }
    return {.step = LockedRow::Step::end};
}

}  // namespace redeliver::model::database
