#include "model/database/statements/prepared.h"

#include <utility>

namespace redeliver::model::database {

Prepared::Prepared(const Schema& schema, Statement statement)
    : schema_(schema), statement_(std::move(statement)) {
    if (auto* const insert = std::get_if<Insert>(&statement_))
        for (std::size_t column = 0; column < insert->row.size(); ++column)
            note_if_parameter(insert->table, column, insert->row[column]);
    if (auto* const select = std::get_if<Select>(&statement_))
        find_parameters(select->table, select->where);
    if (auto* const removal = std::get_if<Delete>(&statement_))
        find_parameters(removal->table, removal->where);
    if (auto* const update = std::get_if<Update>(&statement_)) {
        find_parameters(update->table, update->where);
        for (Assignment& assignment : update->set)
            note_if_parameter(update->table, index(assignment.column), assignment.value);
    }
    for (std::size_t place = 0; place < count_; ++place)
        sim::ensure(parameters_[place] != nullptr, "no number of a parameter is left out");
    plan_ = plan_of(schema_, statement_);
}

void Prepared::find_parameters(TableId table, Conditions& where) {
    for (Condition& condition : where)
        note_if_parameter(table, index(condition.column), condition.value);
}

// If the term is a parameter, replaces it with a placeholder constant of the column's type, and
// remembers the constant's address for `bind`.
void Prepared::note_if_parameter(TableId table, std::size_t column, Term& term) {
    if (term.source != Term::Source::parameter) return;
    sim::ensure(index(table) < schema_.tables.size() &&
                    column < schema_.tables[index(table)].columns.size(),
                "a parameter stands for a column that exists");
    const std::size_t place = static_cast<std::size_t>(term.constant.integer()) - 1;
    sim::ensure(place < max_parameters && parameters_[place] == nullptr,
                "parameters are few, count from 1, and occur once");
    const bool is_text = schema_.tables[index(table)].columns[column].type == Type::text;
    term = is_text ? Term("") : Term(0);
    parameters_[place] = &term.constant;
    ++count_;
}

}  // namespace redeliver::model::database
