// Executes the statements that have an Extension.

#include <algorithm>

#include "model/database/server/engine.h"

namespace redeliver::model::database {

namespace {

using Stage = ExtendedRun::Stage;

const Expression* or_null(const std::optional<Expression>& expression) {
    return expression ? &*expression : nullptr;
}

/// Lets the next part of the statement start as a new statement does.
void start_part(Run& run) {
    run.phase = Run::Phase::fresh;
    run.row = no_row;
    run.key = run.next_candidate = 0;
}

/// Returns the first error in a row that is about to be written, or `ok`. As in PostgreSQL, an
/// error in a value comes first, then NOT NULL, and then CHECK.
Violation violation_in(const std::vector<Value>& row, const Table& table, const Clauses& clauses,
                       Scope& scope) {
    if (scope.error != SqlState::ok) return {scope.error};
    for (std::size_t column = 0; column < row.size(); ++column)
        if (row[column].is_null() && table.columns[column].nullable == Nullable::no)
            return {SqlState::not_null_violation};
    scope.row = row.data();
    for (std::size_t check = 0; check < clauses.checks.size(); ++check)
        if (evaluate(clauses.checks[check], scope) == Value(0))
            return {SqlState::check_violation, static_cast<KeyId>(check)};
    return {scope.error};
}

/// The row as the statement's assignments leave it.
std::vector<Value> assigned(RowView row, const Clauses& clauses, Scope& scope) {
    std::vector<Value> after(row.begin(), row.end());
    scope.row = row.data();
    for (const auto& [column, value] : clauses.set) after[index(column)] = evaluate(value, scope);
    return after;
}

/// Returns true if there is a violation, which then is the statement's result.
bool fails_with(const Violation& violation, Result& result) {
    result.state = violation.state;
    result.violated = violation.check;
    return !result.ok();
}

}  // namespace

Engine::Progress Engine::execute_extended(Session& session, const Statement& statement,
                                          const QueryPlan& plan, Result& result) {
    Run& run = session.run;
    if (!std::exchange(run.is_extended, true)) run.extended = std::make_unique<ExtendedRun>();
    ExtendedRun& state = *run.extended;
    const Clauses& clauses = *statement.extension->clauses;
    Scope scope{.arguments = statement.extension->arguments,
                .transaction_began = session.transaction.began,
                .subqueries = state.subqueries,
                .sequences = &sequences_,
                .error = state.error};
    Progress progress = run_subqueries(session, clauses, scope, result);
    if (progress == Progress::done && result.ok()) {
        const auto filter = [&](const Conditions& where) {
            return Filter(where, session.transaction.began, or_null(clauses.where), &scope);
        };
        if (const auto* const insert = std::get_if<Insert>(&statement))
            progress = insert_rows(session, *insert, clauses, scope, result);
        else if (const auto* const select = std::get_if<Select>(&statement))
            progress = select_rows(session, *select, plan, filter(select->where), result);
        else if (const auto* const update = std::get_if<Update>(&statement))
            progress =
                update_rows(session, update->table, plan, filter(update->where), clauses, result);
        else if (const auto* const removal = std::get_if<Delete>(&statement))
            progress = delete_rows(session, removal->table, plan, filter(removal->where), result);
    }
    state.error = scope.error;
    if (progress == Progress::waiting) return progress;
    if (!clauses.outputs.empty()) result.rows = project(clauses.outputs, result.rows, scope);
    if (result.ok()) result.state = scope.error;
    if (!result.ok() || (clauses.outputs.empty() && result.tag != Tag::select)) result.rows = {};
    return progress;
}

Engine::Progress Engine::run_subqueries(Session& session, const Clauses& clauses, Scope& scope,
                                        Result& result) {
    ExtendedRun& state = *session.run.extended;
    while (state.subqueries.size() < clauses.subqueries.size()) {
        const Subquery& subquery = clauses.subqueries[state.subqueries.size()];
        Select select = subquery.select;
        if (const Value limit = subquery.limit ? evaluate(*subquery.limit, scope) : Value();
            !limit.is_null())
            select.limit = static_cast<std::size_t>(std::max<std::int64_t>(limit.integer(), 0));
        const Filter filter(select.where, scope.transaction_began, or_null(subquery.where), &scope);
        if (select_rows(session, select, {}, filter, result) == Progress::waiting)
            return Progress::waiting;
        if (!result.ok()) break;
        const Rows rows =
            select.limit == 0 ? Rows() : project({&subquery.output, 1}, result.rows, scope);
        std::vector<Value>& values = state.subqueries.emplace_back();
        for (std::size_t row = 0; row < rows.size(); ++row) values.push_back(rows[row][0]);
        scope.subqueries = state.subqueries;
        result = {};
        start_part(session.run);
    }
    return Progress::done;
}

bool Engine::write_row(Session& session, TableId table, RowId row, const Clauses& clauses,
                       Scope& scope, Result& result) {
    Relation& into = relation(table);
    std::vector<Value> after =
        assigned(into.view(into.visible(row, session.holder())), clauses, scope);
    if (fails_with(violation_in(after, into.table(), clauses, scope), result)) return false;
    std::uint64_t touched = 0;
    for (const ComputedAssignment& each : clauses.set)
        touched |= std::uint64_t{1} << index(each.column);
    Value* const values = into.rewrite(row, touched);
    for (const ComputedAssignment& each : clauses.set)
        into.set(values[index(each.column)], after[index(each.column)]);
    into.enter_indexes(row);
    session.run.row = row;
    session.run.extended->row = std::move(after);
    return true;
}

Engine::Progress Engine::update_rows(Session& session, TableId table, const QueryPlan& plan,
                                     const Filter& filter, const Clauses& clauses, Result& result) {
    Run& run = session.run;
    ExtendedRun& state = *run.extended;
    result.tag = Tag::update;
    if (run.phase == Run::Phase::fresh) {
        find_rows_to_change(session, table, plan, filter);
        // PostgreSQL computes and checks each row as first seen, before it waits for its lock.
        const Relation& from = relation(table);
        const auto is_refused = [&](const Candidate& candidate) {
            Scope first_look = filter.scope();
            state.after_last_row =
                violation_in(assigned(from.view(candidate.seen), clauses, first_look), from.table(),
                             clauses, first_look);
            return state.after_last_row.state != SqlState::ok;
        };
        run.candidates.erase(std::ranges::find_if(run.candidates, is_refused),
                             run.candidates.end());
    }
    while (true) {
        if (run.phase == Run::Phase::next_row) {
            const LockedRow locked = lock_next(session, table, filter);
            if (locked.step == LockedRow::Step::waiting) return Progress::waiting;
            if (locked.step == LockedRow::Step::end) break;
            if (!write_row(session, table, locked.row, clauses, filter.scope(), result))
                return Progress::done;
            run.phase = Run::Phase::entering_keys;
        }
        if (enter_keys(session, table, result) == Progress::waiting) return Progress::waiting;
        if (!result.ok()) return Progress::done;
        result.rows.append(state.row);
        ++result.affected;
        run.phase = Run::Phase::next_row;
    }
    fails_with(state.after_last_row, result);
    return Progress::done;
}

Engine::Progress Engine::insert_rows(Session& session, const Insert& insert, const Clauses& clauses,
                                     Scope& scope, Result& result) {
    ExtendedRun& state = *session.run.extended;
    result.tag = Tag::insert;
    for (; state.next_row < clauses.rows.size(); ++state.next_row, state.stage = Stage::new_row) {
        if (state.stage == Stage::new_row) {
            const std::vector<Expression>& values = clauses.rows[state.next_row];
            state.row.clear();
            for (std::size_t column = 0; column < insert.row.size(); ++column)
                state.row.push_back(column < values.size() ? evaluate(values[column], scope)
                                                           : insert.row[column].constant);
            if (fails_with(violation_in(state.row, relation(insert.table).table(), clauses, scope),
                           result))
                break;
            state.stage = clauses.conflict_target ? Stage::finding_conflict : Stage::inserting;
            start_part(session.run);
        }
        if (resolve_conflict(session, insert.table, clauses, scope, result) == Progress::waiting)
            return Progress::waiting;
        if (!result.ok()) break;
        if (state.stage == Stage::skipped) continue;
        Result one{.affected = 1};
        const Progress progress = state.stage == Stage::updating
                                      ? enter_keys(session, insert.table, one)
                                      : execute(session,
                                                Insert{insert.table,
                                                       {state.row.begin(), state.row.end()},
                                                       insert.on_conflict},
                                                {}, one);
        if (progress == Progress::waiting) return progress;
        if (fails_with({one.state, one.violated}, result)) break;
        if (one.affected > 0) result.rows.append(state.row);
        result.affected += one.affected;
    }
    return Progress::done;
}

// After each wait, the search starts again, because the row may have changed or gone.
// Source: ExecInsert and ExecOnConflictUpdate in executor/nodeModifyTable.c.
Engine::Progress Engine::resolve_conflict(Session& session, TableId table, const Clauses& clauses,
                                          Scope& scope, Result& result) {
    Run& run = session.run;
    ExtendedRun& state = *run.extended;
    const Relation& into = relation(table);
    while (state.stage == Stage::finding_conflict || state.stage == Stage::locking) {
        if (const Conditions none;
            state.stage == Stage::locking &&
            lock_next(session, table, Filter(none, {})).step == LockedRow::Step::waiting)
            return Progress::waiting;
        const KeyId key = *clauses.conflict_target;
        const auto [kind, place] =
            into.find_conflict(key, state.row.data(), session.holder(), no_row);
        state.stage =
            kind == Relation::Conflict::Kind::none ? Stage::inserting : Stage::finding_conflict;
        if (kind == Relation::Conflict::Kind::none) break;
        const Relation::Row& row = into.row(place);
        if (kind == Relation::Conflict::Kind::undecided) {
            wait_for_transaction(session, row.holder);
            return Progress::waiting;
        }
        state.stage = Stage::skipped;
        if (clauses.set.empty()) break;
        if (row.holder != session.holder()) {
            run.candidates = {{.row = place, .birth = row.birth, .stamp = row.stamp()}};
            run.next_candidate = 0;
            state.stage = Stage::locking;
            continue;
        }
        for (std::size_t earlier = 0; earlier < result.rows.size(); ++earlier)
            if (std::ranges::all_of(
                    into.table().unique_keys[index(key)].columns, [&](ColumnId each) {
                        return result.rows.at(earlier, each) == state.row[index(each)];
                    }))
                result.state = SqlState::cardinality_violation;
        scope.row = into.visible(place, session.holder());
        scope.excluded = state.row.data();
        if (result.ok() && (!clauses.where || evaluate(*clauses.where, scope) == Value(1)) &&
            write_row(session, table, place, clauses, scope, result))
            state.stage = Stage::updating;
    }
    return Progress::done;
}

}  // namespace redeliver::model::database
