#include "model/database/statements/query_plan.h"

#include <algorithm>

#include "model/database/statements/statement_check.h"

namespace redeliver::model::database {

namespace {

std::optional<QueryPlan::Lookup> lookup_by(const Table& table, KeyId key, const Conditions& where) {
    QueryPlan::Lookup lookup{.key = key};
    for (const ColumnId column : table.unique_keys[index(key)].columns) {
        const auto fixing = std::find_if(where.begin(), where.end(), [&](const Condition& each) {
            return each.column == column && each.comparison == Comparison::eq &&
                   each.value.source == Term::Source::constant;
        });
        if (fixing == where.end()) return std::nullopt;
        lookup.conditions[lookup.columns++] = static_cast<std::uint32_t>(fixing - where.begin());
    }
    return lookup;
}

QueryPlan plan_search(const Table& table, const Conditions& where) {
    QueryPlan plan;
    for (std::size_t key = 0; key < table.unique_keys.size() && !plan.lookup; ++key)
        plan.lookup = lookup_by(table, static_cast<KeyId>(key), where);
    return plan;
}

bool is_refused_null(const Column& column, const Term& term) {
    return term.constant.is_null() && column.nullable == Nullable::no;
}

QueryPlan plan_insert(const Table& table, const Insert& insert) {
    QueryPlan plan;
    for (std::size_t place = 0; place < insert.row.size(); ++place)
        plan.nulls_a_required_column |= is_refused_null(table.columns[place], insert.row[place]);
    return plan;
}

QueryPlan plan_update(const Table& table, const Update& update) {
    QueryPlan plan = plan_search(table, update.where);
    for (const auto& [column, term] : update.set) {
        plan.touched |= std::uint64_t{1} << index(column);
        plan.adds_to_a_column |= term.source == Term::Source::own_column;
        plan.nulls_a_required_column |= is_refused_null(table.columns[index(column)], term);
    }
    for (const UniqueKey& key : table.unique_keys)
        for (const ColumnId column : key.columns)
            plan.touches_a_key |= (plan.touched >> index(column) & 1) != 0;
    return plan;
}

}  // namespace

QueryPlan plan_of(const Schema& schema, const Statement& statement) {
    ensure_fits(schema, statement);
    if (const auto* const insert = std::get_if<Insert>(&statement))
        return plan_insert(schema.tables[index(insert->table)], *insert);
    if (const auto* const select = std::get_if<Select>(&statement))
        return plan_search(schema.tables[index(select->table)], select->where);
    if (const auto* const update = std::get_if<Update>(&statement))
        return plan_update(schema.tables[index(update->table)], *update);
    if (const auto* const removal = std::get_if<Delete>(&statement))
        return plan_search(schema.tables[index(removal->table)], removal->where);
    return {};
}

}  // namespace redeliver::model::database
