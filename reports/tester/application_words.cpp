#include "reports/tester/application_words.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "reports/text/words.h"
#include "scenarios/json/printable.h"

namespace redeliver::reports {
namespace {

using tester::Promise;
using tester::Row;
using tester::TableDifference;

constexpr std::size_t longest_cell = 60;

std::string with_and(const std::vector<std::string>& parts) {
    std::string text;
    for (std::size_t i = 0; i < parts.size(); ++i)
        text += (i == 0 ? "" : i + 1 == parts.size() ? " and " : ", ") + parts[i];
    return text;
}

std::string rows_text(std::size_t count, std::string_view preposition, const std::string& table) {
    if (table == "mail") return counted(count, "mail");
    if (tester::holds_calls(table)) return counted(count, "call") + " of " + table;
    return fmt::format("{} {} {}", counted(count, "row"), preposition, table);
}

std::string cell_in(const Row& row, const std::string& column) {
    return row.contains(column) ? scenarios::printable(row.at(column), longest_cell) : "nothing";
}

std::string row_text(const Row& row) {
    std::vector<std::string> cells;
    for (const auto& [column, value] : row)
        cells.push_back(fmt::format("{}={}", scenarios::printable(column), cell_in(row, column)));
    return fmt::format("{}", fmt::join(cells, " "));
}

std::set<std::string> differing_columns(const Row& one, const Row& other) {
    std::set<std::string> columns;
    for (const Row* const row : {&one, &other})
        for (const auto& [column, value] : *row)
            if (!one.contains(column) || !other.contains(column) ||
                one.at(column) != other.at(column))
                columns.insert(column);
    return columns;
}

std::string change_text(const Row& wanted, const Row& found) {
    std::vector<std::string> cells;
    for (const std::string& column : differing_columns(wanted, found))
        cells.push_back(fmt::format("{}={} (baseline: {})", scenarios::printable(column),
                                    cell_in(found, column), cell_in(wanted, column)));
    return fmt::format("{}", fmt::join(cells, " "));
}

/// What is wrong with each row, and the row.
std::vector<std::pair<std::string, std::string>> wrong_rows(const TableDifference& difference) {
    std::vector<std::pair<std::string, std::string>> rows;
    rows.reserve(difference.missing.size() + difference.extra.size() + difference.changed.size());
    for (const Row& row : difference.missing) rows.emplace_back("missing", row_text(row));
    for (const Row& row : difference.extra) rows.emplace_back("extra", row_text(row));
    for (const auto& [wanted, found] : difference.changed)
        rows.emplace_back("different", change_text(wanted, found));
    return rows;
}

/// Those that explain the finding come first.
std::vector<TableDifference> differences_of(const tester::Finding& finding) {
    const Promise promise = finding.breach.promise;
    constexpr std::array about_data = {Promise::none_lost, Promise::none_twice,
                                       Promise::none_half_done, Promise::none_different};
    if (!finding.record.application || std::ranges::count(about_data, promise) == 0) return {};
    std::vector<TableDifference> differences = finding.record.application->differences;
    using Kind = TableDifference::Kind;
    std::ranges::stable_partition(differences, [&](const TableDifference& each) {
        return each.kind == (promise == Promise::none_twice ? Kind::repeated : Kind::lost);
    });
    return differences;
}

}  // namespace

std::string application_baseline(const tester::Record& first) {
    std::vector<std::string> services;
    for (const tester::Step& step : first.steps)
        if (!step.service.empty() && std::ranges::count(services, step.service) == 0)
            services.push_back(step.service);
    std::string text = counted(first.steps.size(), "step");
    if (!services.empty()) text += " in " + with_and(services);
    std::vector<std::string> added;
    std::vector<std::string> updated;
    std::vector<std::string> removed;
    for (const auto& [table, change] : first.application.value().changes) {
        const std::size_t both = std::min(change.added.size(), change.removed.size());
        if (change.added.size() > both)
            added.push_back(rows_text(change.added.size() - both, "to", table));
        if (both > 0) updated.push_back(rows_text(both, "in", table));
        if (change.removed.size() > both)
            removed.push_back(rows_text(change.removed.size() - both, "from", table));
    }
    for (const auto& [verb, parts] : {std::pair("adds", &added), std::pair("updates", &updated),
                                      std::pair("removes", &removed)})
        if (!parts->empty()) text += fmt::format("; {} {}", verb, with_and(*parts));
    return text;
}

std::string data_consequence(const tester::Finding& finding) {
    const std::vector<TableDifference> differences = differences_of(finding);
    if (differences.empty()) return {};
    std::vector<std::string> parts;
    if (finding.breach.promise == Promise::none_half_done) {
        std::vector<std::string> done;
        for (const auto& [table, change] : finding.record.application.value().changes)
            if (std::ranges::count(differences, table, &TableDifference::table) == 0)
                done.push_back(table);
        parts.emplace_back("the request fails");
        if (!done.empty())
            parts.push_back(with_and(done) + (done.size() == 1 ? " is" : " are") +
                            " as in the baseline");
    }
    constexpr std::size_t most_tables = 2;
    for (std::size_t i = 0; i < std::min(differences.size(), most_tables); ++i)
        parts.push_back(difference_text(differences[i]));
    if (differences.size() > most_tables)
        parts.push_back("and " + counted(differences.size() - most_tables, "more difference"));
    return fmt::format("{}", fmt::join(parts, ", "));
}

std::vector<std::string> row_lines(const tester::Finding& finding) {
    constexpr std::size_t most_lines = 8;
    std::vector<std::string> lines;
    for (const TableDifference& difference : differences_of(finding))
        for (const auto& [how, row] : wrong_rows(difference))
            lines.push_back(fmt::format("{} in {}: {}", how, difference.table, row));
    if (lines.size() > most_lines) {
        lines[most_lines - 1] =
            fmt::format("{} more are on the page", lines.size() - most_lines + 1);
        lines.resize(most_lines);
    }
    return lines;
}

std::vector<model::Table> row_tables(const tester::ApplicationResult& result) {
    constexpr std::size_t most_rows = 200;
    std::vector<model::Table> tables;
    for (const TableDifference& difference : result.differences) {
        model::Table& table = tables.emplace_back(model::Table{
            difference.table + ", compared with the baseline", {{"number"}, {"row"}, {"cells"}}});
        for (const auto& [how, row] : wrong_rows(difference))
            if (table.rows.size() < most_rows)
                table.rows.push_back({std::to_string(table.rows.size() + 1), how, row});
    }
    return tables;
}

std::vector<std::string> suggested_ignores(const tester::Finding& finding) {
    if (finding.breach.promise != Promise::none_different) return {};
    std::set<std::string> names;
    for (const TableDifference& difference : differences_of(finding)) {
        if (!difference.missing.empty() || !difference.extra.empty()) {
            names.insert(difference.table);
            continue;
        }
        for (const auto& [wanted, found] : difference.changed)
            for (const std::string& column : differing_columns(wanted, found))
                names.insert(fmt::format("{}.{}", difference.table, column));
    }
    return {names.begin(), names.end()};
}

}  // namespace redeliver::reports
