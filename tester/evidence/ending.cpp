#include "tester/evidence/ending.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "scenarios/json/printable.h"

namespace redeliver::tester {
namespace {

constexpr std::array<std::string_view, 6> detail_prefixes = {
    "answer to ", "headers of ", "ids of ", "expiry of ", "hashes in ", "NOTIFY "};

/// ` in sent_at, status`
std::string other_columns(const TableDifference& difference) {
    constexpr std::size_t most = 3;
    constexpr std::size_t longest = 30;
    std::set<std::string> columns;
    for (const RowDifference& row : difference.details)
        for (const auto& [column, value] : row.baseline)
            columns.insert(scenarios::printable(column, longest));
    if (columns.empty()) return " than the baseline";
    const std::size_t more = columns.size() - std::min(columns.size(), most);
    columns.erase(std::prev(columns.end(), static_cast<std::ptrdiff_t>(more)), columns.end());
    return fmt::format(" in {}{}", fmt::join(columns, ", "),
                       more > 0 ? fmt::format(" and {} more", more) : "");
}

}  // namespace

std::string table_of(Detail detail, std::string_view place) {
    return fmt::format("{}{}", detail_prefixes.at(static_cast<std::size_t>(detail)), place);
}

std::optional<Detail> detail_of(std::string_view table) {
    for (std::size_t i = 0; i < detail_prefixes.size(); ++i)
        if (table.starts_with(detail_prefixes[i])) return static_cast<Detail>(i);
    return {};
}

std::string how_text(const RowDifference& row) {
    if (row.how == RowDifference::How::different) return "different";
    if (row.how == RowDifference::How::same) return "same";
    constexpr std::array operations = {"", " update", " delete"};
    return fmt::format("{}{}", row.how == RowDifference::How::missing ? "missing" : "extra",
                       operations.at(static_cast<std::size_t>(row.operation)));
}

std::string difference_text(const TableDifference& difference) {
    if (!difference.sentence.empty()) return difference.sentence;
    const std::string& table = difference.table;
    const std::int64_t rows = difference.rows;
    const std::int64_t wanted = difference.baseline_rows;
    if (table == outcomes_name) return "both requests succeed, and one after the other they do not";
    if (rows == wanted && holds_messages(table)) return table + " gets a message with other values";
    if (rows == wanted && difference.kind == TableDifference::Kind::lost)
        return table + " lacks an update";
    if (rows == wanted) return table + " has other values" + other_columns(difference);
    if (rows < 0 || wanted < 0)
        return fmt::format("the rows of {} change by {} where the baseline has {}", table, rows,
                           wanted);
    const std::string count = rows == 0 ? "no" : std::to_string(rows);
    const bool is_mail = table == "mail";
    if (holds_calls(table) || holds_messages(table))
        return fmt::format("{} gets {} {}{} where the baseline has {}", table, count,
                           holds_calls(table) ? "call" : "message", rows > 1 ? "s" : "", wanted);
    return fmt::format("{} where the baseline has {}",
                       is_mail
                           ? fmt::format("{} mail{} sent", count, rows > 1 ? "s are" : " is")
                           : fmt::format("{} has {} new row{}", table, count, rows > 1 ? "s" : ""),
                       wanted == 0 ? "none" : std::to_string(wanted));
}

Ending ending_of(const Comparison& comparison, bool has_failed) {
    Ending ending = {.has_failed = has_failed};
    if (has_failed && comparison.changes.empty()) return ending;
    for (const TableDifference& table : comparison.differences)
        for (const RowDifference& row : table.details)
            ending.rows.emplace_back(row).baseline.clear();
    // What was done matters as much: a cancelled order is right only if nothing stays charged.
    if (ending.rows.empty()) return ending;
    ending.rows.insert(ending.rows.begin(), comparison.same.begin(), comparison.same.end());
    // Some excuses add the cells of a row: `orders: status=failed`.
    for (const Excuse& each : comparison.excused)
        ending.excused.places.insert(each.what.substr(0, each.what.find(": ")));
    // A claim starts with its table, or with a column of that.
    for (const Assumption& each : comparison.assumptions)
        ending.excused.places.insert(each.claim.substr(0, each.claim.find(' ', each.table.size())));
    return ending;
}

}  // namespace redeliver::tester
