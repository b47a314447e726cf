// SQLite keeps its journal next to the database, so services get a private folder in place of the
// database's. It holds the copy, and everything else of the real folder is mounted into it.

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>

#include "tester/stores/private_folder.h"
#include "tester/stores/programs.h"
#include "tester/stores/sql_store.h"

namespace redeliver::tester {
namespace {

namespace fs = std::filesystem;

constexpr const char* sqlite_columns = R"(
select hex(t.name) || ',' || hex(printf('"%w"', t.name)) || ',' || hex(c.name) || ',' || hex(printf('"%w"', c.name))
from sqlite_master t, pragma_table_info(t.name) c
where t.type = 'table' and t.name not like 'sqlite\_%' escape '\' and t.sql not like 'create virtual %'
order by t.name, c.cid;)";

/// SQLite's names for the files that belong to a database.
constexpr std::array endings = {"", "-wal", "-shm", "-journal"};

class SqliteStore final : public SqlStore {
public:
    SqliteStore(const std::string& path, const Attend& attend)
        : SqlStore({.columns = sqlite_columns,
                    .cell = "hex(quote({0}))",
                    .concatenation = "{0}",
                    .separator = " || ",
                    .begin = ".dbconfig enable_trigger off\nbegin immediate;\n",
                    .commit = "commit;",
                    .source = "{0}",
                    .insert = "insert into {0} ({1})"}),
          programs_("--sqlite", "Debian's package sqlite3", attend),
          client_(programs_.find({"sqlite3"})) {
        try {
            original_ = fs::weakly_canonical(fs::absolute(path));
            copy_ = fs::path(folder_ / "folder") / original_.filename();
            mirror_folder();
        } catch (const fs::filesystem_error& error) {
            programs_.fail(
                fmt::format("cannot copy the folder of {}: {}", path, error.code().message()));
        }
    }

    /// Even a reader would write to the original's folder, so its files are copied as they are.
    std::string dump_original() override try {
        remove_copy();
        if (!fs::exists(original_)) return {};
        programs_.check_size(fs::file_size(original_));
        for (const std::string ending : endings)
            if (ending != "-shm" && fs::exists(original_.string() + ending))
                fs::copy_file(original_.string() + ending, copy_.string() + ending);
        return dump();
    } catch (const fs::filesystem_error& error) {
        programs_.fail(
            fmt::format("cannot copy {}: {}", original_.string(), error.code().message()));
    }

    std::string dump() override {
        query("pragma wal_checkpoint(truncate); select count(*) from sqlite_master;");
        std::ifstream file(copy_, std::ios::binary);
        std::string bytes(std::istreambuf_iterator<char>(file), {});
        programs_.check_size(bytes.size());
        return bytes;
    }

    void load(const std::string& dump) override {
        remove_copy();
        folder_.write("folder/" + copy_.filename().string(), dump);
    }

    std::unique_ptr<model::Server> server() override { return nullptr; }
    std::vector<Mount> mounts() const override { return mounts_; }

private:
    void mirror_folder() {
        constexpr std::size_t most_entries = 1000;
        const fs::path mirror = copy_.parent_path();
        fs::create_directory(mirror);
        std::error_code ignored;
        for (const fs::directory_entry& entry : fs::directory_iterator(original_.parent_path())) {
            const auto is_this = [&](const char* ending) {
                return entry.path() == original_.string() + ending;
            };
            if (std::ranges::any_of(endings, is_this) ||
                fs::equivalent(entry.path(), folder_.path(), ignored))
                continue;
            const fs::path place = mirror / entry.path().filename();
            if (entry.is_symlink()) {
                fs::copy_symlink(entry.path(), place);
                continue;
            }
            if (entry.is_directory())
                fs::create_directory(place);
            else
                std::ofstream(place).flush();
            mounts_.push_back({entry.path(), place});
            if (mounts_.size() > most_entries)
                programs_.fail(fmt::format("found more than {} files next to {}, expected fewer",
                                           most_entries, original_.string()));
        }
        mounts_.push_back({mirror, original_.parent_path()});
    }

    void remove_copy() const {
        std::error_code ignored;
        for (const char* const ending : endings) fs::remove(copy_.string() + ending, ignored);
    }

    std::string query(const std::string& statements) override {
        return programs_.run(
            {.words = {"/bin/sh", "-c", R"(exec "$@" <"$0")",
                       folder_.write("statements.sql", ".timeout 1000\n" + statements), client_,
                       "-init", "/dev/null", "-batch", "-bail", copy_}},
            "read the private copy");
    }

    StorePrograms programs_;
    std::string client_;
    PrivateFolder folder_;
    fs::path original_;
    fs::path copy_;
    std::vector<Mount> mounts_;
};

}  // namespace

std::unique_ptr<Store> sqlite_store(const std::string& path, const Attend& attend) {
    return std::make_unique<SqliteStore>(path, attend);
}

}  // namespace redeliver::tester
