#include "tester/history/rows.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "scenarios/json/parse.h"

namespace redeliver::tester {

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
