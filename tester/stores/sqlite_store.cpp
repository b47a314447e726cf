// The copy of an SQLite database lies in the sandbox, at the path of the original.

#include <array>
#include <filesystem>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/stores/programs.h"
#include "tester/stores/sql_store.h"

namespace redeliver::tester {
namespace {

namespace fs = std::filesystem;

constexpr const char* sqlite_columns = R"(
select hex(t.name) || ',' || hex(printf('"%w"', t.name)) || ',' || hex(c.name) || ',' || hex(printf('"%w"', c.name))
    || ',' || hex(nullif(c.pk, 0))
from sqlite_master t, pragma_table_info(t.name) c
where t.type = 'table' and t.name not like 'sqlite\_%' escape '\' and t.sql not like 'create virtual %'
order by t.name, c.cid;)";

/// SQLite's names for the files that belong to a database.
constexpr std::array endings = {"", "-wal", "-shm", "-journal"};

class SqliteStore final : public SqlStore {
public:
    SqliteStore(const std::string& path, const StoreContext& context)
        : SqlStore({.columns = sqlite_columns,
                    .cell = "hex(quote({0}))",
                    .concatenation = "{0}",
                    .separator = " || ",
                    .begin = ".dbconfig enable_trigger off\nbegin immediate;\n",
                    .commit = "commit;",
                    .source = "{0}",
                    .insert = "insert into {0} ({1})",
                    .read_only = "pragma query_only = on;\n"}),
          programs_("--sqlite", "Debian's package sqlite3", context),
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

private:
    std::string query(const std::string& statements) override {
        return programs_.run(
            programs_.confined(
                {.words = {"/bin/sh", "-c", R"(exec "$@" <"$0")",
                           folder_.write("statements.sql", ".timeout 1000\n" + statements), client_,
                           "-init", "/dev/null", "-batch", "-bail", path_}}),
            "read the private copy");
    }

    StorePrograms programs_;
    std::string client_;
    PrivateFiles& files_;
    PrivateFolder folder_;
    std::string path_;
};

}  // namespace

std::unique_ptr<Store> sqlite_store(const std::string& path, const StoreContext& context) {
    sim::ensure(context.sandbox != nullptr, "an SQLite file is opened only in a sandbox");
    return std::make_unique<SqliteStore>(path, context);
}

}  // namespace redeliver::tester
