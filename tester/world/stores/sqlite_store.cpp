// The copy of an SQLite database lies in the sandbox, at the path of the original.

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ensure.h"
#include "tester/world/stores/compared_store.h"
#include "tester/world/stores/programs.h"
#include "tester/world/stores/sql_connection.h"

namespace redeliver::tester {
namespace {

namespace fs = std::filesystem;

/// An alias of the rowid is the only primary key that has no index.
constexpr const char* sqlite_columns = R"(
select hex(t.name) || ',' || hex(c.name) || ',' || hex(c.pk) || ',' || hex(upper(c.type)) || ','
    || hex(c.pk = 1 and not exists (select 1 from pragma_index_list(t.name) where origin = 'pk')
           or c.dflt_value like '%randomblob(%') || ','
    || hex((select p.name from pragma_foreign_key_list(t.name) f, sqlite_master p
            where p.type = 'table' and p.name = f."table" collate nocase
            group by f.id having max(f."from" = c.name) order by count(*)))
from sqlite_master t, pragma_table_info(t.name) c
where t.type = 'table' and t.name not like 'sqlite\_%' escape '\' and t.sql not like 'create virtual %'
order by t.name, c.cid;)";

/// SQLite's names for the files that belong to a database.
constexpr std::array endings = {"", "-wal", "-shm", "-journal"};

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

/// `it's` of `'it''s'`. Numbers, blobs and NULL stay as they are.
std::string value_of(std::string_view literal) {
    if (!literal.starts_with('\'')) return std::string(literal);
    std::string value;
    for (std::size_t at = 1; at + 1 < literal.size(); ++at) {
        if (literal[at] == '\'') ++at;
        value += literal[at];
    }
    return value;
}

/// SQLite itself goes by the parts of a type's name.
Column::Type type_of_declared(const std::string& type) {
    const auto has = [&](const char* part) { return type.contains(part); };
    if (has("DATE") || has("TIME")) return Column::Type::time;
    constexpr std::array numbers = {"INT", "REAL", "FLOA", "DOUB", "NUM", "DEC"};
    return std::ranges::any_of(numbers, has) ? Column::Type::number : Column::Type::other;
}

/// Each cell is stored as the SQL literal that gives it back, in hexadecimal, so no value can be
/// taken for a separator. A rowid is no key, because SQLite gives that of a deleted row to the
/// next.
class SqliteStore final : public ComparedStore {
public:
    SqliteStore(const std::string& path, const StoreContext& context)
        : programs_("--sqlite", "Debian's package sqlite3", context),
          client_(programs_.find({"sqlite3"})),
          files_(context.sandbox->files()),
          folder_(folder_in(context.sandbox, "sqlite")),
          path_(canonical_path(path)) {
        if (std::error_code error;
            !fs::is_directory(parent_of(path_), error) || fs::is_directory(path_, error))
            programs_.fail(
                fmt::format("found '{}', expected a file in a folder that exists", path));
        for (const char* const ending : endings) files_.leave_out(path_ + ending);
    }

    /// Even a reader would write to the original's folder, so its files are copied as they are.
    std::string dump_original() override {
        load({});
        for (const std::string ending : endings) {
            struct ::stat status {};
            if (ending == "-shm" || ::stat((path_ + ending).c_str(), &status) != 0) continue;
            if (ending.empty()) programs_.check_size(static_cast<std::size_t>(status.st_size));
            const auto bytes = content_of(path_ + ending, status);
            if (!bytes)
                programs_.fail(
                    fmt::format("cannot copy {}{}: {}", path_, ending, system_error_text()));
            files_.replace(path_ + ending, *bytes);
        }
        return dump();
    }

    std::string dump() override {
        query("pragma wal_checkpoint(truncate); select count(*) from sqlite_master;");
        std::string bytes = files_.read(path_);
        programs_.check_size(bytes.size());
        return bytes;
    }

    void load(const std::string& dump) override {
        for (const char* const ending : endings) files_.replace(path_ + ending, std::nullopt);
        files_.replace(path_, dump);
    }

    std::unique_ptr<model::Server> server() override { return nullptr; }

    std::optional<std::vector<std::string>> select(const std::string& text) override {
        // In the first column, a dot would start a command of the client.
        return query(".nullvalue NULL\npragma query_only = on; " + text + "\n");
    }

private:
    Contents read() override {
        Contents contents;
        for (const std::string& line : query(sqlite_columns)) {
            const std::vector<std::string> cells = cells_of(line);
            StoredTable& table = contents[cells[0]];
            table.columns.push_back(cells.at(1));
            if (cells.at(2) != "0") table.key.push_back(cells[1]);
            table.declared[cells[1]] = {type_of_declared(cells.at(3)), cells.at(4) == "1",
                                        cells.at(5)};
        }
        std::string statements;
        std::vector<StoredTable*> tables;
        columns_.clear();
        for (auto& [name, table] : contents) {
            std::vector<std::string>& columns = columns_[name];
            for (const std::string& column : table.columns)
                columns.push_back(sql_quoted(column, '"'));
            statements += fmt::format("select {}, hex(quote({})) from {};\n", tables.size(),
                                      fmt::join(columns, ")), hex(quote("), sql_quoted(name, '"'));
            tables.push_back(&table);
        }
        for (const std::string& line : query(".separator ,\n" + statements))
            tables.at(std::stoul(line))->rows.insert(line.substr(line.find(',') + 1));
        return contents;
    }

    Row row_of(const StoredTable& table, const std::string& stored) const override {
        const std::vector<std::string> cells = cells_of(stored);
        Row row;
        for (std::size_t i = 0; i < cells.size(); ++i)
            add_cell(row, table.columns.at(i), value_of(cells[i]));
        return row;
    }

    bool restore(const Contents& tables) override try {
        std::string statements = ".dbconfig enable_trigger off\nbegin immediate;\n";
        for (const auto& [name, table] : tables) {
            statements += fmt::format("delete from {};\n", sql_quoted(name, '"'));
            for (const std::string& row : table.rows)
                statements +=
                    fmt::format("insert into {} ({}) values ({});\n", sql_quoted(name, '"'),
                                fmt::join(columns_[name], ", "), fmt::join(cells_of(row), ", "));
        }
        query(statements + "commit;");
        return true;
    } catch (const NotTestable& error) {
        const bool has_same_columns = std::ranges::all_of(tables, [&](const auto& each) {
            return each.second.columns.size() == columns_[each.first].size();
        });
        // The client has the same exit code for every error.
        const std::string why = error.what();
        if (has_same_columns && !why.contains("is locked")) set_undo_failure(why);
        return false;
    }

    /// Returns a line for each selected row.
    std::vector<std::string> query(const std::string& statements) {
        std::istringstream output(programs_.run(
            programs_.confined(
                {.words = {"/bin/sh", "-c", R"(exec "$@" <"$0")",
                           folder_.write("statements.sql", ".timeout 1000\n" + statements), client_,
                           "-init", "/dev/null", "-batch", "-bail", path_}}),
            "read the private copy"));
        std::vector<std::string> lines;
        for (std::string line; std::getline(output, line);) lines.push_back(line);
        return lines;
    }

    StorePrograms programs_;
    std::string client_;
    PrivateFiles& files_;
    PrivateFolder folder_;
    std::string path_;
    /// The quoted columns of each table, as of the last `read`.
    std::map<std::string, std::vector<std::string>> columns_;
};

}  // namespace

std::unique_ptr<Store> sqlite_store(const std::string& path, const StoreContext& context) {
    sim::ensure(context.sandbox != nullptr, "an SQLite file is opened only in a sandbox");
    return std::make_unique<SqliteStore>(path, context);
}

}  // namespace redeliver::tester
