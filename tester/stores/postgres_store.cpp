// A PostgreSQL server of its own, with the same database and roles as the user's.

#include <fmt/format.h>

#include "tester/messages/statements.h"
#include "tester/servers/postgres_proxy.h"
#include "tester/stores/postgres_server.h"
#include "tester/stores/sql_store.h"

namespace redeliver::tester {
namespace {

constexpr const char* default_url = "postgresql://postgres@localhost/app?sslmode=disable";

constexpr const char* postgres_columns = R"(
select concat_ws(',',
    encode(convert_to(case when nspname in ('public', 'pg_catalog') then relname::text else nspname || '.' || relname end, 'UTF8'), 'hex'),
    encode(convert_to(format('%I.%I', nspname, relname), 'UTF8'), 'hex'),
    encode(convert_to(attname, 'UTF8'), 'hex'),
    encode(convert_to(quote_ident(attname), 'UTF8'), 'hex'),
    coalesce((select '01' from pg_index where indrelid = c.oid and indisprimary and attnum = any(indkey)), ''))
from pg_class c join pg_namespace n on n.oid = relnamespace join pg_attribute on attrelid = c.oid
where relkind in ('r', 'm') and relispopulated and relpersistence <> 't' and attnum > 0 and not attisdropped and attgenerated = ''
    and (nspname not in ('pg_catalog', 'information_schema') or relname ~ '^pg_largeobject')
order by c.oid, attnum;)";

constexpr const char* postgres_size = R"(
select coalesce(sum(pg_table_size(c.oid)) filter (where pg_table_size(c.oid) > 65536), 0)
from pg_class c join pg_namespace n on n.oid = relnamespace
where relkind in ('r', 'm') and (nspname not in ('pg_catalog', 'information_schema') or relname = 'pg_largeobject');)";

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

constexpr const char* roll_back_prepared = R"(
select format('rollback prepared %L', gid) from pg_prepared_xacts where database = current_database() \gexec
)";

constexpr const char* set_sequences = R"(
select format('select setval(to_regclass(%L), %s);', format('%I.%I', schemaname, sequencename), last_value)
from pg_sequences where last_value is not null;)";

class PostgresStore final : public SqlStore {
public:
    PostgresStore(const std::string& url, const StoreContext& context)
        : SqlStore(
              {.columns = postgres_columns,
               .cell = "encode(convert_to(quote_nullable({0}::text), 'UTF8'), 'hex')",
               .concatenation = "{0}",
               .separator = " || ",
               // A replica runs neither triggers nor checks of foreign keys.
               .begin = "begin; set session_replication_role = replica; set lock_timeout = 200;\n",
               .commit = "commit;",
               .source = "only {0}",
               .insert = "insert into {0} ({1}) overriding system value",
               .read_only = "begin read only;\n"}),
          programs_("--postgres", "a PostgreSQL server, such as Debian's package postgresql",
                    context),
          has_original_(url != empty_store),
          original_(has_original_ ? url : default_url) {
        const auto ask_original = [&](const std::string& statements) {
            return psql(original_.environment_for_psql(), statements,
                        "read " + original_.url_without_password());
        };
        server_.start(original_.port(), has_original_ ? ask_original : PostgresServer::Query());
        follows_clock_ = does_server_follow_clock();
        const std::string socket = fmt::format(".s.PGSQL.{}", original_.port());
        if (context.sandbox)
            context.sandbox->add_server(
                {.name = "PostgreSQL",
                 .socket = folder_ / socket,
                 .port = original_.port(),
                 .usual_sockets =
                     socket_paths(socket, {original_.host(), "/run/postgresql", "/tmp"})});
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

    void reload(const std::string& dump) override { load(dump + query(set_sequences)); }

    std::unique_ptr<model::Server> server() override {
        return postgres_proxy(original_.copy_in(folder_.path()), follows_clock_
                                                                     ? DatabaseClock::skipped
                                                                     : DatabaseClock::ignores_ours);
    }

    void set_time(std::optional<std::chrono::system_clock::time_point> now) override {
        clock_.set(time_ = now);
    }

    void drop_leftovers() override {
        if (server_.allows_prepared_transactions()) query(roll_back_prepared);
    }

    /// The limit on waiting for a worker's lock needs a clock that runs.
    bool restore(const Contents& tables) override {
        clock_.set({});
        const bool is_restored = SqlStore::restore(tables);
        clock_.set(time_);
        return is_restored;
    }

    std::vector<std::string> notes() const override { return server_.notes(); }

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
                {"PGUSER", PostgresServer::administrator},
                {"PGSSLMODE", "disable"},
                {"PGOPTIONS", "-cstatement_timeout=0 -cDateStyle=ISO -cextra_float_digits=3"},
                {"PGCLIENTENCODING", "UTF8"}};
    }

    std::string psql(const Environment& environment, const std::string& statements,
                     std::string_view task) const {
        return programs_.run({.words = {server_.program("psql"), "-XAtqw", "--set=ON_ERROR_STOP=1",
                                        "--set=database=" + original_.database(), "--file",
                                        folder_.write("statements.sql", statements), "--dbname",
                                        environment.at("REDELIVER_DATABASE")},
                              .environment = environment},
                             task);
    }

    std::string dump_of(const Environment& environment, const std::string& task) const {
        programs_.check_size(std::stoull(psql(environment, postgres_size, task)));
        return psql(environment, roles_query, task) +
               programs_.run({.words = {server_.program("pg_dump"), "--no-password",
                                        "--no-tablespaces", "--no-subscriptions", "--dbname",
                                        environment.at("REDELIVER_DATABASE")},
                              .environment = environment},
                             task);
    }

    StorePrograms programs_;
    bool has_original_;
    DatabaseAddress original_;
    PostgresServer server_{programs_};
    const PrivateFolder& folder_ = server_.folder();
    StoreClock& clock_ = server_.clock();
    std::optional<std::chrono::system_clock::time_point> time_;
    bool follows_clock_ = false;
};

}  // namespace

std::unique_ptr<Store> postgres_store(const std::string& url, const StoreContext& context) {
    return std::make_unique<PostgresStore>(url, context);
}

}  // namespace redeliver::tester
