#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tester/stores/compared_store.h"

namespace redeliver::tester {

/// Reads and restores an SQL database through its client program. Each cell is stored as the SQL
/// literal that gives it back, in hexadecimal, so no value can be taken for a separator.
class SqlStore : public ComparedStore {
public:
    Contents read() final;
    Row row_of(const StoredTable& table, const std::string& stored) const final;
    bool restore(const Contents& tables) override;
    std::optional<std::vector<std::string>> select(const std::string& text) final;

protected:
    struct Dialect {
        /// Selects a line for each column, in order: in hexadecimal and with commas between them,
        /// the table as people call it, the same in SQL, the column, and that in SQL. The fifth
        /// part is empty outside the primary key. A sixth part, unless it is empty, takes the place
        /// of `cell` for this column.
        std::string columns;
        /// The hexadecimal literal of the column `{0}`, and the concatenation of the list `{0}`.
        std::string cell;
        std::string concatenation;
        std::string separator;
        /// What comes before and after a restore.
        std::string begin;
        std::string commit;
        /// With the table, and for `insert` also its columns.
        std::string source;
        std::string insert;
        std::string read_only;
        bool has_backslash_escapes = false;
    };

    explicit SqlStore(Dialect dialect) : dialect_(std::move(dialect)) {}

    /// Runs statements in the copy, and returns a line for each selected row. Throws NotTestable.
    virtual std::string query(const std::string& statements) = 0;

private:
    struct SqlNames {
        std::string table;
        std::vector<std::string> columns = {};
        /// The expression that reads each column.
        std::vector<std::string> cells = {};
    };

    Dialect dialect_;
    /// As of the last `read`.
    std::map<std::string, SqlNames> names_;
};

}  // namespace redeliver::tester
