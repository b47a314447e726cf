#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tester/world/stores/change_log.h"
#include "tester/world/stores/postgres_connection.h"

namespace redeliver::tester {

/// The part of PostgresLog that is about one database. Tables go by their oid.
class PostgresDatabase {
public:
    /// `prefix` starts the place of each write.
    PostgresDatabase(const StorePrograms& programs, const std::string& socket, std::string name,
                     std::string prefix);

    void install();
    void start();
    std::vector<RowChange> read();
    /// Whether the last `read` has left out a locked table.
    bool is_behind() const { return is_behind_; }
    void describe(Schema& schema);
    bool revert(const TableBalances& tables);
    bool is_view(const std::string& oid) const {
        return compared_.contains(oid) && compared_.at(oid).is_view;
    }
    void drop(const std::string& oid);

    PostgresConnection& connection() { return connection_; }

private:
    /// A table that cannot have triggers: a materialized view, or a catalog of large objects.
    struct Compared {
        std::string sql_name = {};
        std::string shape = {};
        /// The result of redeliver_row.
        std::string row_text = {};
        bool is_view = false;
        bool may_differ = true;
        /// By their version.
        std::map<std::string, std::string> rows = {};
    };

    /// Returns the deletion of the rows of compared tables that are gone.
    std::vector<RowChange> list_tables();
    std::vector<RowChange> compare(const std::string& oid, Compared& table);
    std::vector<RowChange> changes_in(const std::string& oid, const Compared& table,
                                      const RowBalance& balance);
    RowChange blank_change(const std::string& oid, const std::string& shape);
    std::shared_ptr<const Columns> read_columns(const std::string& oid);
    void remember_position(const std::string& oid, const std::string& row,
                           const std::string& version);
    void forget_position(const std::string& oid, const std::string& row,
                         const std::string& version);

    std::string name_;
    std::string prefix_;
    PostgresConnection connection_;
    std::set<std::string> tables_;
    std::map<std::string, Compared> compared_;
    /// By place, for the tables that were written since the schema last changed.
    std::map<std::string, std::shared_ptr<const Columns>> columns_;
    /// The ctids of the rows that were written, by table and row, so that a revert needs no scan.
    std::map<std::string, std::multimap<std::string, std::string>> positions_;
    std::string newest_oid_;
    /// Empty if the schema may have changed since it was computed.
    std::string definitions_;
    std::size_t unseen_changes_ = 0;
    bool is_behind_ = false;
};

}  // namespace redeliver::tester
