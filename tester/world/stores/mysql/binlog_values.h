#pragma once

#include <cstdint>
#include <string>

#include "tester/world/stores/byte_cursor.h"
#include "tester/world/stores/mysql/mysql_table.h"

/// Both functions throw std::logic_error for what they cannot read.
namespace redeliver::tester::binlog {

/// How a table map event describes a column: a type, and up to two bytes about its size.
struct ColumnFormat {
    std::uint64_t type = 0;
    std::uint64_t first = 0;
    std::uint64_t second = 0;
};

ColumnFormat read_format(std::uint64_t type, ByteCursor& metadata);
/// The cell as `MysqlTable::scan` would return it.
std::string read_value(ByteCursor& row, ColumnFormat format, const MysqlColumn& column);

}  // namespace redeliver::tester::binlog
