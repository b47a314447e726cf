// A PostgreSQL server of its own, with the same database and roles as the user's.

#include <csignal>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>

#include <fmt/format.h>

#include "tester/messages/statements.h"
#include "tester/servers/postgres_proxy.h"
#include "tester/stores/private_folder.h"
#include "tester/stores/programs.h"
#include "tester/stores/sql_store.h"
#include "tester/stores/store_clock.h"

namespace redeliver::tester {
namespace {

constexpr const char* default_url = "postgresql://postgres@localhost/app?sslmode=disable";
constexpr const char* administrator = "redeliver";

constexpr const char* postgres_columns = R"(
select concat_ws(',',
    encode(convert_to(case nspname when 'public' then relname::text else nspname || '.' || relname end, 'UTF8'), 'hex'),
    encode(convert_to(format('%I.%I', nspname, relname), 'UTF8'), 'hex'),
    encode(convert_to(attname, 'UTF8'), 'hex'),
    encode(convert_to(quote_ident(attname), 'UTF8'), 'hex'))
from pg_class c join pg_namespace n on n.oid = relnamespace join pg_attribute on attrelid = c.oid
where relkind = 'r' and relpersistence <> 't' and attnum > 0 and not attisdropped and attgenerated = ''
    and nspname not in ('pg_catalog', 'information_schema')
order by c.oid, attnum;)";

constexpr const char* postgres_size = R"(
select coalesce(sum(pg_table_size(c.oid)) filter (where pg_table_size(c.oid) > 65536), 0)
from pg_class c join pg_namespace n on n.oid = relnamespace
where relkind = 'r' and nspname not in ('pg_catalog', 'information_schema');)";

/// Statements that create the roles and the database, and connect to it. Any user may read these
/// tables, which hold no password. `database` is a variable of psql.
constexpr const char* roles_query = R"(
select format('create role %I login %ssuperuser %screatedb %screaterole %sbypassrls %sinherit;', rolname,
    case when not rolsuper then 'no' end, case when not rolcreatedb then 'no' end,
    case when not rolcreaterole then 'no' end, case when not rolbypassrls then 'no' end,
    case when not rolinherit then 'no' end)
from pg_roles where rolname !~ '^pg_' and rolname <> 'redeliver';
select format('grant %s to %s;', roleid::regrole, member::regrole) from pg_auth_members
where member::regrole::text !~ '^pg_' and member::regrole::text <> 'redeliver';
select format('create database :"database" owner %s;', datdba::regrole) from pg_database
where datname = current_database();
select format('alter %s set %I to %s;',
    case setrole when 0 then 'database :"database"' else 'role ' || setrole::regrole end,
    split_part(setting, '=', 1),
    case when setting ~ '^search_path=[^;]+$' then substr(setting, 13)
         else quote_literal(substr(setting, strpos(setting, '=') + 1)) end)
from pg_db_role_setting, unnest(setconfig) setting
where setdatabase in (0, (select oid from pg_database where datname = current_database()))
    and (setrole, setdatabase) <> (0, 0);
select '\connect :"database"';)";

/// Debian keeps the server's programs out of PATH. The newest version comes first.
std::vector<std::string> program_folders() {
    std::map<int, std::string, std::greater<>> versions;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator("/usr/lib/postgresql", error))
        if (int version = 0; std::istringstream(entry.path().filename()) >> version)
            versions[version] = entry.path() / "bin";
    std::vector<std::string> folders;
    folders.reserve(versions.size());
    for (const auto& [version, folder] : versions) folders.push_back(folder);
    return folders;
}

/// PostgreSQL refuses to run as root.
std::optional<uid_t> server_user() {
    constexpr uid_t nobody = 65'534;
    return ::geteuid() == 0 ? std::optional(nobody) : std::nullopt;
}

class PostgresStore final : public SqlStore {
public:
    PostgresStore(const std::string& url, const Attend& attend)
        : SqlStore(
              {.columns = postgres_columns,
               .cell = "encode(convert_to(quote_nullable({0}::text), 'UTF8'), 'hex')",
               .concatenation = "{0}",
               .separator = " || ",
               // A replica runs neither triggers nor checks of foreign keys.
               .begin = "begin; set session_replication_role = replica; set lock_timeout = 200;\n",
               .commit = "commit;",
               .source = "only {0}",
               .insert = "insert into {0} ({1}) overriding system value"}),
          programs_("--postgres", "a PostgreSQL server, such as Debian's package postgresql",
                    attend),
          has_original_(url != empty_store),
          original_(has_original_ ? url : default_url),
          bin_(std::filesystem::canonical(programs_.find({"initdb"}, program_folders()))
                   .parent_path()) {
        const std::string data = folder_ / "data";
        programs_.run({.words = {bin_ / "initdb", "--no-sync", "--auth=trust", "--encoding=UTF8",
                                 "--no-locale", "--username", administrator, data},
                       .user = server_user()},
                      "create a private server");
        std::ofstream(data + "/postgresql.conf", std::ios::app)
            << "listen_addresses = ''\nfsync = off\nautovacuum = off\njit = off\n"
               "max_connections = 500\nshared_buffers = 32MB\ndynamic_shared_memory_type = mmap\n"
               "logging_collector = on\n";
        const std::string port = std::to_string(original_.port());
        server_ = programs_.start(
            {.words = {bin_ / "postgres", "-D", data, "-k", folder_.path(), "-p", port},
             .environment = clock_.environment(),
             .user = server_user()},
            [&] {
                std::ifstream file(data + "/postmaster.pid");
                return std::string(std::istreambuf_iterator<char>(file), {}).find("\nready") !=
                       std::string::npos;
            });
        follows_clock_ = does_server_follow_clock();
    }

    /// After SIGKILL, the server would leave its shared memory behind.
    ~PostgresStore() override {
        server_->signal(SIGQUIT);
        for (int i = 0; i < 1000 && !server_->end(); ++i)
            std::this_thread::sleep_for(std::chrono::milliseconds{2});
    }

    std::string dump_original() override {
        if (!has_original_)
            return "create role postgres login superuser;\n"
                   "create database :\"database\" owner postgres;\n\\connect :\"database\"\n";
        return dump_of(original_.environment_for_psql(),
                       "read " + original_.url_without_password());
    }
    std::string dump() override { return dump_of(own_environment(), "read the private copy"); }

    void load(const std::string& dump) override {
        const std::string empty_server = R"(drop database if exists :"database" with (force);
select format('drop role %I;', rolname) from pg_roles where rolname !~ '^pg_' and rolname <> current_user \gexec
)";
        std::map<std::string, std::string> environment = own_environment();
        environment["REDELIVER_DATABASE"] = "template1";
        psql(environment, empty_server + dump, "fill the private copy");
    }

    std::unique_ptr<model::Server> server() override {
        return postgres_proxy(original_.copy_in(folder_.path()), follows_clock_
                                                                     ? DatabaseClock::skipped
                                                                     : DatabaseClock::ignores_ours);
    }

    void set_time(std::optional<std::chrono::system_clock::time_point> now) override {
        clock_.set(time_ = now);
    }

    /// The limit on waiting for a worker's lock needs a clock that runs.
    bool restore(const Contents& tables) override {
        clock_.set({});
        const bool is_restored = SqlStore::restore(tables);
        clock_.set(time_);
        return is_restored;
    }

    std::vector<Mount> mounts() const override {
        std::vector<std::string> sockets;
        for (const std::string& folder :
             {original_.host(), std::string("/var/run/postgresql"), std::string("/tmp")})
            sockets.push_back(fmt::format("{}/.s.PGSQL.{}", folder, original_.port()));
        return hiding_sockets(sockets);
    }

    ShellCommand directed(ShellCommand command) const override {
        const DatabaseAddress copy = original_.copy_in(folder_.path());
        command.environment = copy.environment();
        return is_query(command.text) ? command_of_query(command.text, copy) : command;
    }

private:
    using Environment = std::map<std::string, std::string>;

    std::string query(const std::string& statements) override {
        return psql(own_environment(), statements, "read the private copy");
    }

    /// A library in a folder that is mounted with `noexec` cannot be preloaded.
    bool does_server_follow_clock() {
        Environment environment = own_environment();
        environment["REDELIVER_DATABASE"] = "template1";
        clock_.set(std::chrono::system_clock::now() + std::chrono::hours{1});
        const std::string ahead =
            psql(environment, "select now() > pg_postmaster_start_time() + '59 minutes';",
                 "read the clock");
        clock_.set({});
        return ahead.starts_with('t');
    }

    Environment own_environment() const {
        return {{"REDELIVER_DATABASE", original_.database()},
                {"PGHOST", folder_.path()},
                {"PGPORT", std::to_string(original_.port())},
                {"PGUSER", administrator},
                {"PGSSLMODE", "disable"},
                {"PGOPTIONS", "-cstatement_timeout=0"},
                {"PGCLIENTENCODING", "UTF8"}};
    }

    std::string psql(const Environment& environment, const std::string& statements,
                     std::string_view task) const {
        return programs_.run({.words = {bin_ / "psql", "-XAtqw", "--set=ON_ERROR_STOP=1",
                                        "--set=database=" + original_.database(), "--file",
                                        folder_.write("statements.sql", statements), "--dbname",
                                        environment.at("REDELIVER_DATABASE")},
                              .environment = environment},
                             task);
    }

    std::string dump_of(const Environment& environment, const std::string& task) const {
        programs_.check_size(std::stoull(psql(environment, postgres_size, task)));
        return psql(environment, roles_query, task) +
               programs_.run({.words = {bin_ / "pg_dump", "--no-password", "--no-tablespaces",
                                        "--no-subscriptions", "--dbname",
                                        environment.at("REDELIVER_DATABASE")},
                              .environment = environment},
                             task);
    }

    StorePrograms programs_;
    bool has_original_;
    DatabaseAddress original_;
    std::filesystem::path bin_;
    PrivateFolder folder_{server_user()};
    StoreClock clock_{folder_, server_user()};
    std::optional<std::chrono::system_clock::time_point> time_;
    bool follows_clock_ = false;
    std::unique_ptr<Child> server_;
};

}  // namespace

std::unique_ptr<Store> postgres_store(const std::string& url, const Attend& attend) {
    return std::make_unique<PostgresStore>(url, attend);
}

}  // namespace redeliver::tester
