#include "tester/evidence/values/parents.h"

#include <map>

#include "sim/ascii.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

bool may_refer(const Change& change, const Cell& cell, const Change& row) {
    if (&row == &change || cell.origin == Origin::generated) return false;
    // Of two rows with one key, the later one has taken it over.
    return !cell.is_new_key || row.writes.front() < change.writes.front();
}

/// `orderid` of `payload.order_id`.
std::string letters_of(const std::string& name) {
    std::string letters = sim::lower_case(name.substr(name.rfind('.') + 1));
    std::erase(letters, '_');
    return letters;
}

/// A refund is in no baseline, and its ending must not have the id of one trial's order. So
/// --accept files write `order_id=<new orders>`. The row is a difference with any label.
std::string label_of(const Change& change, const std::string& column, const Cell& cell) {
    std::string subject = letters_of(column);
    if (subject.ends_with("id")) subject.resize(subject.size() - 2);
    std::string label = cell.is_reference && !cell.is_new_key ? *cell.parents.begin() : "";
    for (const std::string& table : cell.parents) {
        const std::string name = letters_of(table);
        const std::size_t at = name.rfind(subject);
        const bool is_at_end = at != std::string::npos && at + subject.size() + 1 >= name.size();
        if (!subject.empty() && is_at_end && table != change.place) label = table;
    }
    return label;
}

}  // namespace

void find_parents(const TrialWrites& trial, std::vector<Change>& changes) {
    std::map<std::string, std::vector<const Change*>> rows_by_key;
    for (const Change& change : changes)
        for (const auto& [column, cell] : change.cells)
            if (cell.is_new_key && (number_in(cell.value) || !ids_in(cell.value).empty()))
                rows_by_key[cell.value].push_back(&change);
    for (Change& change : changes)
        for (auto& [column, cell] : change.cells) {
            const auto rows = rows_by_key.find(cell.value);
            if (rows == rows_by_key.end()) continue;
            const std::string& target =
                declared(trial.writes[change.writes.front()], column).references;
            for (const Change* const row : rows->second)
                if (target.empty() ? may_refer(change, cell, *row) : row->place == target)
                    cell.parents.insert(row->place);
            if (cell.parents.empty()) continue;
            cell.is_reference = !target.empty() || !ids_in(cell.value).empty();
            cell.parent = label_of(change, column, cell);
        }
}

}  // namespace redeliver::tester
