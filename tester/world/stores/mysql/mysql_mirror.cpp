#include "tester/world/stores/mysql/mysql_mirror.h"

#include <algorithm>
#include <unordered_map>

#include "sim/ascii.h"
#include "tester/world/stores/byte_cursor.h"

namespace redeliver::tester {
namespace {

/// The hash of a text that a collation may take for any other.
constexpr std::size_t wildcard_hash = 0;

}  // namespace

void MysqlMirror::fill(SqlConnection& server) {
    start_ = file_.seekp(0, std::ios::end).tellp();
    definition_.scan(server, "true", [&](const std::string& row) {
        file_ << sim::little_endian_bytes(row.size(), 4) << row;
    });
    if (!file_.flush())
        throw NotTestable("--mysql: cannot write a copy of the rows to TMPDIR: " +
                          system_error_text());
    end_ = file_.tellp();
}

void MysqlMirror::redefine(const MysqlTable& now) {
    has_first_columns_ &= now.columns == definition_.columns;
    definition_ = now;
}

std::string MysqlMirror::next_row() {
    std::string row(4, '\0');
    file_.read(row.data(), std::ssize(row));
    row.resize(ByteCursor{row}.little(4));
    if (!file_.read(row.data(), std::ssize(row)))
        throw NotTestable("--mysql: cannot read the copy of the rows in TMPDIR: " +
                          system_error_text());
    return row;
}

void MysqlMirror::for_each_first_row(
    const std::function<void(const std::string&, std::streamoff)>& on_row) {
    file_.seekg(start_);
    for (std::streamoff offset = start_; offset < end_;) {
        const std::string row = next_row();
        on_row(row, offset);
        offset += 4 + std::ssize(row);
    }
}

/// Of the rows that are unchanged, only a hash is in memory.
RowBalance MysqlMirror::difference(SqlConnection& server, const MysqlTable* now) {
    const std::hash<std::string> hash;
    std::unordered_map<std::size_t, std::int64_t> unmatched;
    for_each_first_row([&](const std::string& row, auto) { ++unmatched[hash(row)]; });
    RowBalance balance;
    if (now != nullptr)
        now->scan(server, "true", [&](const std::string& row) {
            if (--unmatched[hash(row)] < 0) add_to(balance, row, 1);
        });
    for_each_first_row([&](const std::string& row, auto) {
        if (--unmatched[hash(row)] >= 0) add_to(balance, row, -1);
    });
    for (const auto& [row, copies] : changed_) add_to(balance, row, -copies);
    return balance;
}

std::size_t MysqlMirror::hash_of(std::size_t column, std::string cell) const {
    if (definition_.columns[column].kind == MysqlColumn::Kind::text) {
        if (!is_ascii_text(cell)) return wildcard_hash;
        cell = sim::lower_case(cell.erase(cell.find_last_not_of(' ') + 1));
    }
    return std::hash<std::string>()(cell);
}

const MysqlMirror::Index& MysqlMirror::index_of(std::size_t column) {
    if (indexes_.contains(column)) return indexes_.at(column);
    Index& index = indexes_[column];
    for_each_first_row([&](const std::string& row, std::streamoff offset) {
        if (const auto cell = decode_cells(row).at(column))
            index.emplace_back(hash_of(column, *cell), offset);
    });
    std::ranges::sort(index);
    return index;
}

std::optional<RowBalance> MysqlMirror::difference_at(SqlConnection& server,
                                                     const References& references) {
    // For more rows, one scan is quicker than a query for each.
    constexpr std::size_t most_rows = 1000;
    if (!has_first_columns_ || definition_.key().empty()) return {};
    RowBalance expected;
    for (const auto& [column, cells] : references) {
        if (definition_.columns[column].is_left_out()) return {};
        std::set<std::size_t> hashes;
        for (const std::string& cell : cells) hashes.insert(hash_of(column, cell));
        if (!hashes.insert(wildcard_hash).second) return {};
        RowBalance rows;
        for (const std::size_t hash : hashes)
            for (const auto& entry :
                 std::ranges::equal_range(index_of(column), hash, {}, &Index::value_type::first)) {
                file_.seekg(entry.second);
                add_to(rows, next_row(), 1);
                if (rows.size() > most_rows) return {};
            }
        for (const auto& [row, copies] : changed_)
            if (const auto cell = decode_cells(row).at(column);
                cell && hashes.contains(hash_of(column, *cell)))
                add_to(rows, row, copies);
        expected.merge(rows);
    }
    RowBalance balance;
    for (const auto& [row, copies] : expected) {
        add_to(balance, row, -copies);
        definition_.scan(server, definition_.condition_for(row),
                         [&](const std::string& found) { add_to(balance, found, 1); });
    }
    return balance;
}

}  // namespace redeliver::tester
