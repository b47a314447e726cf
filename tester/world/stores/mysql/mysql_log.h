#pragma once

#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tester/world/stores/mysql/binlog.h"
#include "tester/world/stores/mysql/mysql_connection.h"
#include "tester/world/stores/mysql/mysql_mirror.h"

namespace redeliver::tester {

/// Reads the binary log of a private MySQL or MariaDB. That lacks the rows of cascades, TRUNCATE
/// and other DDL, so the tables that these may have changed are compared with their mirror.
class MysqlLog final : public ChangeLog {
public:
    /// The server logs to `binlog` in the folder. The tables of `main_database` are named without
    /// it.
    MysqlLog(const StorePrograms& programs, const PrivateFolder& folder, const std::string& socket,
             std::string main_database);

    void start() override;
    std::vector<RowChange> read() override;
    Schema schema() override { return catalog_.schema; }
    bool revert(const TableBalances& tables) override;
    void drop(const TableId& table) override;
    Sequences sequences() override;
    void set_next(const TableId& sequence, std::int64_t next) override;
    bool roll_back_prepared() override;

    /// A client may have turned off the log for its session.
    void compare_all_from_now() { compares_all_ = true; }

private:
    void read_catalog();
    void consider_statements(const binlog::Events& events);
    void add_events(const binlog::Events& events, std::vector<RowChange>& changes);
    void follow_cascades(const RowChange& change);
    void compare(const TableId& table, std::vector<RowChange>& changes);
    std::string place_of(const TableId& table) const;
    RowChange blank_change(const TableId& table) const;
    void revert_rows(const TableBalances& tables);

    const PrivateFolder& folder_;
    std::string main_database_;
    MysqlConnection connection_;
    std::optional<binlog::Reader> reader_;
    MysqlCatalog catalog_;
    /// Those of a dropped table stay, for the deletion of its rows.
    std::map<TableId, std::shared_ptr<const Columns>> columns_;
    std::fstream mirror_file_;
    std::map<TableId, MysqlMirror> mirrors_;
    /// The tables that must be compared in full, and those that a cascade may have reached.
    std::set<TableId> suspects_;
    std::map<TableId, MysqlMirror::References> orphans_;
    /// Since `start`.
    std::set<TableId> written_;
    bool compares_all_ = false;
};

}  // namespace redeliver::tester
