#pragma once

#include <map>
#include <string>

#include "tester/world/stores/change_log.h"
#include "tester/world/stores/postgres_database.h"
#include "tester/world/stores/store_clock.h"

namespace redeliver::tester {

/// Gathers what the triggers in each database of a private PostgreSQL have logged.
class PostgresLog final : public ChangeLog {
public:
    /// The tables of `main_database` are named without it. `clock` is null if the server ignores
    /// it.
    PostgresLog(const StorePrograms& programs, std::string socket, std::string main_database,
                StoreClock* clock);

    void install() override;
    void start() override;
    std::vector<RowChange> read() override;
    Schema schema() override;
    bool revert(const TableBalances& tables) override;
    void drop(const TableId& table) override;
    bool is_derived(const TableId& table) const override;
    Sequences sequences() override;
    void set_next(const TableId& sequence, std::int64_t next) override;
    bool roll_back_prepared() override;

    /// A database cannot be dropped, renamed or copied while redeliver is connected to it.
    void disconnect();

private:
    /// Returns a write to `pg_database` for each database that is new or gone.
    std::vector<RowChange> list_databases();
    bool is_dropped(PostgresDatabase& database, const std::string& oid);

    const StorePrograms& programs_;
    std::string socket_;
    std::string main_database_;
    StoreClock* clock_;
    /// For statements about the whole server.
    PostgresDatabase control_;
    /// By name and oid.
    std::map<std::pair<std::string, std::string>, PostgresDatabase> databases_;
    /// The transactions that had ended before the last `read`.
    std::string snapshot_;
    bool is_installed_ = false;
};

}  // namespace redeliver::tester
