#include "tester/history/rows.h"

#include <algorithm>
#include <array>
#include <exception>

#include <fmt/format.h>

#include "scenarios/json/parse.h"

namespace redeliver::tester {
namespace {

using scenarios::json::Value;

void add_members(Row& row, const std::string& column, const Value& value) {
    if (value.children.empty()) row[column] = value.kind == Value::Kind::null ? "NULL" : value.text;
    for (std::size_t i = 0; i < value.children.size(); ++i) {
        const Value& member = value.children[i];
        const std::string name = value.kind == Value::Kind::list ? std::to_string(i) : member.key;
        add_members(row, column.empty() ? name : fmt::format("{}.{}", column, name), member);
    }
}

}  // namespace

void add_cell(Row& row, const std::string& column, std::string value) try {
    if (value.starts_with('{')) return add_members(row, column, scenarios::json::parse(value, {}));
    row[column.empty() ? "value" : column] = std::move(value);
} catch (const std::exception&) {
    row[column.empty() ? "value" : column] = std::move(value);
}

std::string difference_text(const TableDifference& difference) {
    const std::string& table = difference.table;
    const std::int64_t rows = difference.rows;
    const std::int64_t wanted = difference.baseline_rows;
    if (rows == wanted)
        return table + (difference.kind == TableDifference::Kind::lost ? " is not updated"
                                                                       : " has other values");
    if (rows < 0 || wanted < 0)
        return fmt::format("the rows of {} change by {} where the baseline has {}", table, rows,
                           wanted);
    const std::string count = rows == 0 ? "no" : std::to_string(rows);
    const bool is_mail = table == "mail";
    if (holds_calls(table))
        return fmt::format("{} gets {} call{} where the baseline has {}", table, count,
                           rows > 1 ? "s" : "", wanted);
    return fmt::format("{} where the baseline has {}",
                       is_mail
                           ? fmt::format("{} mail{} sent", count, rows > 1 ? "s are" : " is")
                           : fmt::format("{} has {} new row{}", table, count, rows > 1 ? "s" : ""),
                       wanted == 0 ? "none" : std::to_string(wanted));
}

bool holds_calls(std::string_view table) {
    return std::ranges::any_of(std::array{"POST ", "PUT ", "PATCH ", "DELETE "},
                               [&](const char* method) { return table.starts_with(method); });
}

}  // namespace redeliver::tester
