#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tester/world/process/descriptor.h"
#include "tester/world/stores/mysql/mysql_table.h"

/// The binary log of MySQL and MariaDB, in row format.
namespace redeliver::tester::binlog {

/// Some rows that one statement has written to one table.
struct RowsEvent {
    /// Only the encoded rows are set. Nothing if the event lacks a column, or has an unknown type.
    std::optional<std::vector<RowChange>> decode(const MysqlTable& definition) const;

    TableId table = {};
    bool has_before = false;
    bool has_after = false;
    bool checks_foreign_keys = true;
    /// The end of the table map event, and of this one.
    std::string formats = {};
    std::string rows = {};
};

struct Events {
    std::vector<RowsEvent> rows = {};
    /// Those that are logged as text, such as DDL.
    std::vector<std::string> statements = {};
    /// Some events could not be read, so any table may have changed.
    bool has_gap = false;
};

/// Follows the files of a server's log, from where they end now.
class Reader {
public:
    /// `index` is the file in which the server lists them.
    explicit Reader(std::string index);

    Events read();

private:
    void open(const std::string& name);
    void skip_to_end();
    /// Empty at the end of the log.
    std::string next_event();
    void add_event(std::string_view event, Events& events);

    std::string index_;
    std::string path_;
    Descriptor file_;
    std::size_t offset_ = 0;
    /// By the number that the last table map event gave the table.
    std::map<std::uint64_t, RowsEvent> tables_;
};

}  // namespace redeliver::tester::binlog
