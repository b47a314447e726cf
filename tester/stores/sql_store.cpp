#include "tester/stores/sql_store.h"

#include <algorithm>
#include <charconv>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "tester/process/not_testable.h"

namespace redeliver::tester {
namespace {

/// The parts between commas, decoded from hexadecimal.
std::vector<std::string> cells_of(std::string_view line) {
    std::vector<std::string> cells(1);
    for (std::size_t at = 0; at < line.size(); at += line[at] == ',' ? 1 : 2) {
        unsigned byte = 0;
        if (line[at] == ',')
            cells.emplace_back();
        else if (std::from_chars(&line[at], &line[at] + std::min<std::size_t>(2, line.size() - at),
                                 byte, 16)
                     .ec == std::errc())
            cells.back() += static_cast<char>(byte);
    }
    return cells;
}

/// `it's` of `'it''s'`. Numbers and NULL stay as they are.
std::string value_of(std::string_view literal, bool has_backslash_escapes) {
    if (literal.starts_with("E'")) return value_of(literal.substr(1), true);
    if (has_backslash_escapes && literal.starts_with("X'"))
        return cells_of(literal.substr(2)).front();
    if (literal.size() < 2 || !literal.starts_with('\'')) return std::string(literal);
    std::string value;
    for (std::size_t at = 1; at + 1 < literal.size(); ++at) {
        if (literal[at] == '\'' || (has_backslash_escapes && literal[at] == '\\')) ++at;
        value += literal[at];
    }
    return value;
}

}  // namespace

std::optional<std::vector<std::string>> SqlStore::select(const std::string& text) {
    std::istringstream output(query(dialect_.read_only + text + "\n"));
    std::vector<std::string> lines;
    for (std::string line; std::getline(output, line);) lines.push_back(line);
    return lines;
}

SqlStore::Contents SqlStore::read() {
    Contents contents;
    names_.clear();
    std::istringstream columns(query(dialect_.columns));
    for (std::string line; std::getline(columns, line);) {
        const std::vector<std::string> cells = cells_of(line);
        if (cells.size() < 5) continue;
        if (!cells[4].empty()) contents[cells[0]].key.push_back(cells[2]);
        contents[cells[0]].columns.push_back(cells[2]);
        SqlNames& names = names_.try_emplace(cells[0], SqlNames{cells[1]}).first->second;
        names.columns.push_back(cells[3]);
        const std::string& cell = cells.size() > 5 && !cells[5].empty() ? cells[5] : dialect_.cell;
        names.cells.push_back(fmt::format(fmt::runtime(cell), cells[3]));
    }
    std::string statements;
    std::vector<StoredTable*> tables;
    for (const auto& [table, names] : names_) {
        std::string cells = fmt::format("'{}:'", tables.size());
        for (const std::string& cell : names.cells)
            cells += fmt::format("{0}{1}{0}','", dialect_.separator, cell);
        statements += fmt::format("select {} from {};\n",
                                  fmt::format(fmt::runtime(dialect_.concatenation), cells),
                                  fmt::format(fmt::runtime(dialect_.source), names.table));
        tables.push_back(&contents[table]);
    }
    std::istringstream rows(query(statements));
    for (std::string line; std::getline(rows, line);) {
        std::size_t table = 0;
        const char* const colon =
            std::from_chars(line.data(), line.data() + line.size(), table).ptr;
        if (*colon == ':' && table < tables.size())
            tables[table]->rows.emplace(colon + 1, &std::as_const(line).back());
    }
    return contents;
}

Row SqlStore::row_of(const StoredTable& table, const std::string& stored) const {
    const std::vector<std::string> cells = cells_of(stored);
    Row row;
    for (std::size_t i = 0; i < std::min(cells.size(), table.columns.size()); ++i)
        add_cell(row, table.columns[i], value_of(cells[i], dialect_.has_backslash_escapes));
    return row;
}

bool SqlStore::restore(const Contents& tables) {
    std::string statements = dialect_.begin;
    for (const auto& [name, table] : tables) {
        const auto names = names_.find(name);
        if (names == names_.end() ||
            (!table.rows.empty() && table.columns.size() != names->second.columns.size()))
            return false;
        const auto& [sql_name, columns, cells] = names->second;
        statements +=
            fmt::format("delete from {};\n", fmt::format(fmt::runtime(dialect_.source), sql_name));
        const std::string insert =
            fmt::format(fmt::runtime(dialect_.insert), sql_name, fmt::join(columns, ", "));
        for (const std::string& row : table.rows)
            statements += fmt::format("{} values ({});\n", insert, fmt::join(cells_of(row), ", "));
    }
    try {
        query(statements + dialect_.commit);
    } catch (const NotTestable&) {
        // A worker holds a lock, or a constraint is in the way.
        return false;
    }
    return true;
}

}  // namespace redeliver::tester
