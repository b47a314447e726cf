#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/write.h"
#include "tester/world/stores/sql_connection.h"

namespace redeliver::tester {

struct TableId {
    std::string database;
    /// Whatever identifies it in the server. Empty for the database itself.
    std::string name = {};
    friend auto operator<=>(const TableId&, const TableId&) = default;
};

/// A write, with its rows also in the store's own encoding, from which it can restore them exactly.
struct RowChange {
    TableId table;
    std::optional<std::string> before = {};
    std::optional<std::string> after = {};
    Write write = {};
};

/// How many copies of each encoded row a table has gained, or lost if negative. None is 0.
using RowBalance = std::map<std::string, std::int64_t>;
using TableBalances = std::map<TableId, RowBalance>;

void add_to(RowBalance& balance, const std::string& row, std::int64_t copies);
void add_to(RowBalance& balance, const RowChange& change);

using RowDecoder = std::function<Row(const std::string& encoded)>;
/// The inserts, updates and deletes that give this balance. `blank` has the table, place and key.
std::vector<RowChange> changes_of(const RowBalance& balance, const RowChange& blank,
                                  const RowDecoder& old_row, const RowDecoder& new_row);

/// Writes can be undone only while this stays the same.
struct Schema {
    /// Includes the databases.
    std::set<TableId> tables = {};
    std::string definitions = {};
    friend bool operator==(const Schema&, const Schema&) = default;
};

/// A sequence, or the AUTO_INCREMENT counter of a table.
struct Sequence {
    std::int64_t next = 1;
    std::int64_t increment = 1;
};
/// By their names, which stay the same when the dump is loaded again.
using Sequences = std::map<TableId, Sequence>;

/// The committed changes in all databases of a private server. Every member may throw SqlError.
class ChangeLog {
public:
    virtual ~ChangeLog() = default;

    /// Makes the server log changes, unless it does already. It may wait for the locks of clients.
    virtual void install() {}
    /// The first `read` starts from the data as it is now.
    virtual void start() = 0;
    /// The changes since the last call, in order. A table that must be compared, and that a client
    /// has locked, is left for a later call.
    virtual std::vector<RowChange> read() = 0;
    /// Call it after `read`.
    virtual Schema schema() = 0;

    /// Makes the opposite changes, without the user's triggers and cascades. False if a table
    /// is locked or of a kind that cannot be written, or if a client would see the changes in a
    /// feed.
    virtual bool revert(const TableBalances& tables) = 0;
    /// Whether `revert` can only compute the table again, as with a materialized view.
    virtual bool is_derived(const TableId& /*table*/) const { return false; }
    /// Leaves out those that a client has locked.
    virtual Sequences sequences() = 0;
    virtual void set_next(const TableId& sequence, std::int64_t next) = 0;
    virtual void drop(const TableId& table) = 0;
    /// Prepared transactions outlive their client, and the next trial must not meet them.
    /// False if a client still holds one.
    virtual bool roll_back_prepared() = 0;
};

}  // namespace redeliver::tester
