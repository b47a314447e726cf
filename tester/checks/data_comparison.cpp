#include "tester/checks/data_comparison.h"

#include <fnmatch.h>

#include <algorithm>
#include <cctype>
#include <iterator>

#include <fmt/format.h>

#include "tester/messages/request_history.h"

namespace redeliver::tester {
namespace {

using Rows = std::vector<Row>;

/// The rows of `these` that `those` lack, counting copies.
Rows without(Rows these, Rows those) {
    std::ranges::sort(these);
    std::ranges::sort(those);
    Rows rest;
    std::ranges::set_difference(these, those, std::back_inserter(rest));
    return rest;
}

TableChange change_of(const Changes& changes, const std::string& table) {
    return changes.contains(table) ? changes.at(table) : TableChange();
}

/// `<time>` for each date, with the time of day and the zone that follow it.
std::string without_times(std::string_view text) {
    constexpr std::string_view date = "0000-00-00";
    const auto fits = [](char found, char wanted) {
        return wanted == '0' ? std::isdigit(static_cast<unsigned char>(found)) != 0
                             : found == wanted;
    };
    std::string plain;
    while (!text.empty()) {
        if (!std::ranges::equal(text.substr(0, date.size()), date, fits)) {
            plain += text.front();
            text.remove_prefix(1);
            continue;
        }
        plain += "<time>";
        text.remove_prefix(date.size());
        if (text.size() > 3 && (text[0] == ' ' || text[0] == 'T') && text[3] == ':')
            text.remove_prefix(std::min(text.find_first_not_of("0123456789:.+-Z", 1), text.size()));
    }
    return plain;
}

/// `order` of `order_id`, `payload.orderId` and `Orders`, in lower case.
std::string stem_of(std::string name) {
    name.erase(0, name.rfind('.') + 1);
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    std::erase(name, '_');
    if (name.ends_with("id")) name.resize(name.size() - 2);
    if (name.ends_with('s')) name.pop_back();
    return name;
}

std::size_t equal_cells(const Row& one, const Row& other) {
    return static_cast<std::size_t>(std::ranges::count_if(one, [&](const auto& cell) {
        return other.contains(cell.first) && other.at(cell.first) == cell.second;
    }));
}

/// A missing row and an extra one are most likely the same row with other values.
void pair_up(TableDifference& difference) {
    constexpr std::size_t most_pairs = 100;
    Rows& extra = difference.extra;
    while (!difference.missing.empty() && !extra.empty() &&
           difference.changed.size() < most_pairs) {
        const Row& wanted = difference.missing.front();
        const auto found = std::ranges::max_element(
            extra, {}, [&](const Row& row) { return equal_cells(wanted, row); });
        difference.changed.emplace_back(wanted, *found);
        difference.missing.erase(difference.missing.begin());
        extra.erase(found);
    }
}

}  // namespace

DataComparison::DataComparison(const Evidence& evidence) : ignored_(evidence.ignored) {
    for (const Changes& changes : evidence.background) learn_background(relevant(changes));
    std::vector<Changes> baselines;
    baselines.reserve(evidence.baselines.size());
    std::map<Column, Exactness> columns;
    for (const Changes& changes : evidence.baselines)
        for (const auto& [table, change] : baselines.emplace_back(relevant(changes)))
            for (const Side side : {&TableChange::added, &TableChange::removed})
                for (const Row& row : change.*side)
                    for (const auto& [name, value] : row) {
                        Exactness& least = columns[{table, side == &TableChange::added, name}];
                        for (const std::string& day : evidence.recent_days)
                            if (value.find(day) != std::string::npos)
                                least = Exactness::without_times;
                    }
    // The first round finds the columns by which the second can compare references.
    for (int round = 0; round < 2; ++round) {
        unstable_.clear();
        for (const auto& [column, least] : columns) learn(column, baselines, least);
    }

    baseline_ = normalized(evidence.baselines.front());
    for (const Changes& changes : evidence.baselines)
        for (const TableDifference& difference : differences(normalized(changes)))
            unstable_tables_.insert(difference.table);
    for (const std::string& table : unstable_tables_) {
        std::erase_if(unstable_,
                      [&](const std::string& name) { return name.starts_with(table + "."); });
        unstable_.insert(table);
    }
    baseline_ = normalized(evidence.baselines.front());
}

/// If rows are only updated, as by a heartbeat, the other columns can still be compared.
void DataComparison::learn_background(const Changes& changes) {
    for (const auto& [table, change] : changes) {
        TableDifference difference = {.missing = change.removed, .extra = change.added};
        pair_up(difference);
        if (!difference.missing.empty() || !difference.extra.empty()) {
            background_.insert(table);
            continue;
        }
        for (const auto& [before, after] : difference.changed)
            for (const auto& [name, value] : after)
                if (!before.contains(name) || before.at(name) != value)
                    background_.insert(fmt::format("{}.{}", table, name));
    }
}

void DataComparison::learn(const Column& column, const std::vector<Changes>& baselines,
                           Exactness least) {
    const auto cells_in = [&](const Changes& changes) {
        const TableChange change = change_of(changes, column.table);
        std::multiset<std::string> cells;
        for (const Row& row : column.is_of_added_rows ? change.added : change.removed)
            if (row.contains(column.name)) cells.insert(cell(column, row.at(column.name), changes));
        return cells;
    };
    const auto agrees = [&](const Changes& changes) {
        return cells_in(changes) == cells_in(baselines.front());
    };
    Exactness& exactness = exactness_[column] = least;
    while (exactness != Exactness::none && !std::ranges::all_of(baselines, agrees))
        exactness = static_cast<Exactness>(static_cast<int>(exactness) + 1);
    if (exactness >= Exactness::presence) unstable_.insert(column.table + "." + column.name);
}

bool DataComparison::is_ignored(const std::string& name) const {
    return background_.contains(name) || unstable_tables_.contains(name) ||
           std::ranges::any_of(ignored_, [&](const std::string& pattern) {
               return pattern == name || name.starts_with(pattern + ".") ||
                      ::fnmatch(pattern.c_str(), name.c_str(), FNM_NOESCAPE) == 0;
           });
}

Changes DataComparison::relevant(const Changes& changes) const {
    Changes kept;
    for (const auto& entry : changes) {
        const std::string& table = entry.first;
        if (is_ignored(table)) continue;
        TableChange change = entry.second;
        for (const Side side : {&TableChange::added, &TableChange::removed})
            for (Row& row : change.*side)
                std::erase_if(
                    row, [&](const auto& each) { return is_ignored(table + "." + each.first); });
        change = {without(change.added, change.removed), without(change.removed, change.added)};
        if (!change.added.empty() || !change.removed.empty()) kept[table] = std::move(change);
    }
    return kept;
}

std::string DataComparison::cell(const Column& column, const std::string& value,
                                 const Changes& changes) const {
    const auto found = exactness_.find(column);
    switch (found == exactness_.end() ? Exactness::value : found->second) {
    case Exactness::value: return value;
    case Exactness::without_times: return without_times(value);
    case Exactness::reference: return referenced_row(column, value, changes);
    case Exactness::without_numbers: return masked(without_times(value));
    case Exactness::presence: return value == "NULL" || value.empty() ? value : "*";
    case Exactness::none: break;
    }
    return {};
}

/// The new row that has this id, by its cells that are equal in all baselines. Small numbers occur
/// in many tables, so then the name of the column must say which table it means.
std::string DataComparison::referenced_row(const Column& column, const std::string& id,
                                           const Changes& changes) const {
    const std::string stem = stem_of(column.name);
    const bool is_unique = !ids_in(id).empty();
    for (const auto& [table, change] : changes) {
        if (table == column.table ||
            (!is_unique && (stem.empty() || !stem_of(table).ends_with(stem))))
            continue;
        for (const Row& row : change.added) {
            const auto key = row.contains("id") ? row.find("id") : row.find("_id");
            if (key == row.end() || key->second != id) continue;
            std::vector<std::string> cells;
            for (const auto& [name, value] : row)
                if (const auto known = exactness_.find({table, true, name});
                    known != exactness_.end() && known->second < Exactness::reference)
                    cells.push_back(cell(known->first, value, changes));
            return fmt::format("{}({})", table, fmt::join(cells, ", "));
        }
    }
    return id;
}

Changes DataComparison::normalized(const Changes& changes) const {
    const Changes kept = relevant(changes);
    Changes result = kept;
    for (auto& [table, change] : result)
        for (const Side side : {&TableChange::added, &TableChange::removed})
            for (Row& row : change.*side) {
                for (auto next = row.begin(); next != row.end();) {
                    const Column column = {table, side == &TableChange::added, next->first};
                    next->second = cell(column, next->second, kept);
                    const auto known = exactness_.find(column);
                    const bool is_dropped =
                        known != exactness_.end() && known->second == Exactness::none;
                    next = is_dropped ? row.erase(next) : std::next(next);
                }
            }
    return result;
}

std::vector<TableDifference> DataComparison::differences(const Changes& changes) const {
    std::set<std::string> tables;
    for (const Changes* const each : {&baseline_, &changes})
        for (const auto& [table, change] : *each) tables.insert(table);
    std::vector<TableDifference> all;
    for (const std::string& table : tables) {
        const TableChange wanted = change_of(baseline_, table);
        const TableChange found = change_of(changes, table);
        const Rows added_besides = without(found.added, wanted.added);
        const Rows removed_besides = without(found.removed, wanted.removed);
        TableDifference difference = {
            .table = table,
            .rows = std::ssize(found.added) - std::ssize(found.removed),
            .baseline_rows = std::ssize(wanted.added) - std::ssize(wanted.removed),
            .missing = without(wanted.added, found.added),
            .extra = without(wanted.removed, found.removed)};
        std::ranges::copy(removed_besides, std::back_inserter(difference.missing));
        std::ranges::copy(added_besides, std::back_inserter(difference.extra));
        if (difference.missing.empty() && difference.extra.empty()) continue;
        const bool has_copy = std::ranges::any_of(added_besides, [&](const Row& row) {
            return std::ranges::count(wanted.added, row) > 0;
        });
        using Kind = TableDifference::Kind;
        if (has_copy && difference.rows > difference.baseline_rows)
            difference.kind = Kind::repeated;
        else if ((added_besides.empty() && removed_besides.empty()) ||
                 (difference.rows < difference.baseline_rows && removed_besides.empty()))
            difference.kind = Kind::lost;
        pair_up(difference);
        all.push_back(std::move(difference));
    }
    return all;
}

}  // namespace redeliver::tester
