#pragma once

#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/world/stores/mysql/mysql_table.h"

namespace redeliver::tester {

/// The rows that a table should have: those at the start, which stay on disk, and the changes that
/// are known since. Comparing it with the server finds what the binary log has left out.
class MysqlMirror {
public:
    /// Cells of foreign keys, by the position of their column.
    using References = std::map<std::size_t, std::set<std::string>>;

    /// It starts empty. All mirrors share the file.
    MysqlMirror(std::fstream& file, MysqlTable definition)
        : file_(file), definition_(std::move(definition)) {}

    /// Takes the table's rows as those at the start.
    void fill(SqlConnection& server);
    /// Builds the index that `difference_at` needs for this column, so that no trial pays for it.
    void prepare_lookups(std::size_t column) { index_of(column); }
    void add(const RowChange& change) { add_to(changed_, change); }

    /// What the server's table has gained over the mirror. `now` is null if the table is gone.
    RowBalance difference(SqlConnection& server, const MysqlTable* now);
    /// The same, for only the rows that have one of these cells. Nothing if they cannot be looked
    /// up.
    std::optional<RowBalance> difference_at(SqlConnection& server, const References& references);

    /// How the mirror's rows are encoded.
    const MysqlTable& definition() const { return definition_; }
    void redefine(const MysqlTable& now);

private:
    /// A hash of the cell and the offset of its row, sorted.
    using Index = std::vector<std::pair<std::size_t, std::streamoff>>;

    std::string next_row();
    void for_each_first_row(const std::function<void(const std::string&, std::streamoff)>& on_row);
    std::size_t hash_of(std::size_t column, std::string cell) const;
    const Index& index_of(std::size_t column);

    std::fstream& file_;
    MysqlTable definition_;
    std::streamoff start_ = 0;
    std::streamoff end_ = 0;
    RowBalance changed_;
    std::map<std::size_t, Index> indexes_;
    bool has_first_columns_ = true;
};

}  // namespace redeliver::tester
