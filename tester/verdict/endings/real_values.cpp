#include "tester/verdict/endings/real_values.h"

#include <algorithm>
#include <cmath>

#include "tester/evidence/messages/placeholders.h"

namespace redeliver::tester {
namespace {

constexpr const char* absent_cell = "absent";

/// By how much a write has moved a number. A new row starts at 0.
std::optional<Number> distance_of(const Cell& cell) {
    const std::optional<Number> number = cell.old ? increment_of(cell) : number_in(cell.value);
    return number && !time_of(cell) ? std::optional(std::abs(*number)) : std::nullopt;
}

/// A value that is only overwritten once more does not show repeated work, but one that grows does.
/// A number that goes back and forth, such as the code of a status, does not grow.
RealValues::Writes writes_of(const Cell* found, const Cell* usual) {
    using Writes = RealValues::Writes;
    const int writes = found != nullptr ? found->writes : 0;
    const int usual_writes = usual != nullptr ? usual->writes : 0;
    if (writes < usual_writes) return Writes::too_few;
    if (writes == usual_writes || usual == nullptr) return Writes::as_usual;
    const int more_additions = found->additions - usual->additions;
    const bool has_grown = distance_of(*usual) ? distance_of(*found) > distance_of(*usual) &&
                                                     more_additions >= writes - usual_writes
                                               : more_additions > 0;
    return has_grown ? Writes::too_many : Writes::as_usual;
}

}  // namespace

std::string RealRows::with_key(const std::string& value) const {
    return trial_.key.empty() ? value : replaced(value, "{key}", trial_.key);
}

std::vector<std::string> RealRows::identity_of(const Row& cells, Write::Kind kind,
                                               const std::vector<std::string>& key) const {
    constexpr std::size_t most_columns = 3;
    std::vector<std::string> columns;
    const auto add = [&](const std::string& column) {
        if (columns.size() < most_columns && cells.contains(column) &&
            std::ranges::count(columns, column) == 0)
            columns.push_back(column);
    };
    if (kind == Write::Kind::mail) add("to");
    for (const std::string& column : key) add(column);
    if (!wanted_.empty())
        for (const auto& [column, first] : wanted_.front()->cells)
            for (const RowPattern* const other : wanted_)
                if (const auto cell = other->cells.find(column);
                    cell != other->cells.end() && cell->second.text() != first.text())
                    add(column);
    for (const auto& [column, value] : cells)
        if (columns.empty() && !trial_.key.empty() && value.contains(trial_.key)) add(column);
    return columns;
}

RealValues RealRows::of_missing(const RowPattern& pattern) const {
    RealValues real;
    // The id or the time of the baseline's row would be found nowhere in this trial.
    std::vector<std::string> key;
    for (const auto& [column, cell] : pattern.cells) {
        if (cell.is_id_or_time()) continue;
        // Every trial starts with the same data, so a missing update leaves the old value.
        const Cell& usual = cell.example();
        real.cells[column] = with_key(usual.old.value_or(usual.value));
        if (usual.old) real.expected[column] = with_key(cell.expected_after(*usual.old));
        if (usual.writes == 0) key.push_back(column);
    }
    // If that leaves no value, the row that it refers to is all that tells it from others.
    const bool is_blank =
        std::ranges::all_of(real.cells, [](const auto& cell) { return cell.second == "NULL"; });
    for (const auto& [column, cell] : pattern.cells)
        if (is_blank && !cell.example().parent.empty()) real.cells[column] = cell.text();
    real.identity = identity_of(real.cells, pattern.kind, key);
    return real;
}

RealValues RealRows::of_extra(const Change& change) const {
    RealValues real;
    for (const auto& [column, cell] : change.cells) real.cells[column] = with_key(cell.value);
    real.identity =
        identity_of(real.cells, change.kind,
                    change.writes.empty() ? std::vector<std::string>()
                                          : trial_.writes.at(change.writes.front()).key);
    return real;
}

RealValues RealRows::of_different(const RowPattern& pattern, const Change& change,
                                  const Row& wrong) const {
    RealValues real = of_extra(change);
    const Row before = change.writes.empty()
                           ? Row()
                           : trial_.writes.at(change.writes.front()).before.value_or(Row());
    for (const auto& [column, mark] : wrong) {
        const Cell* const found =
            change.cells.contains(column) ? &change.cells.at(column) : nullptr;
        const CellPattern* const wanted =
            pattern.cells.contains(column) ? &pattern.cells.at(column) : nullptr;
        const std::string old = found != nullptr && found->old ? *found->old
                                : before.contains(column)      ? before.at(column)
                                                               : absent_cell;
        real.cells.emplace(column, old);
        real.expected[column] = with_key(wanted != nullptr ? wanted->expected_after(old) : old);
        const auto writes = writes_of(found, wanted != nullptr ? &wanted->example() : nullptr);
        if (writes != RealValues::Writes::as_usual && real.writes != RealValues::Writes::too_few)
            real.writes = writes;
    }
    return real;
}

}  // namespace redeliver::tester
