#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "tester/evidence/ending.h"

/// The texts for single rows of an application's data.
namespace redeliver::reports {

inline constexpr std::size_t longest_cell = 60;

/// Formats the cells of `row`. If `others` has the same column, its value follows in parentheses
/// after `mark`: `status=paid (was new)`.
std::string row_text(const tester::Row& row, const tester::Row& others = {},
                     std::string_view mark = {});

/// The cells of a differing row: first what identifies it, then what is wrong, and then as many
/// others as fit into `room` characters, which may be 0. `id=1 balance=8002 (should be 9001)
/// name=Ann`
std::string cells_of(const tester::RowDifference& row, std::size_t room = std::string::npos);
/// The same after `different in customers: `, which counts towards `room`.
std::string row_line(const tester::RowDifference& row, std::size_t room = std::string::npos);
/// The row with the marks of an accept file, such as `balance=old-999`.
std::string marked_row_line(const tester::RowDifference& row);

/// Describes how a table differs. If only one short cell is wrong: `customers.balance is 8002, and
/// should be 9001`.
std::string table_text(const tester::TableDifference& difference);

}  // namespace redeliver::reports
