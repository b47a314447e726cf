// A PostgreSQL server of its own, with the same database and roles as the user's.

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>
#include <boost/algorithm/string/find.hpp>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/algorithm/string/trim.hpp>

#include "tester/evidence/messages/statements.h"
#include "tester/world/servers/postgres_proxy.h"
#include "tester/world/stores/logged_store.h"
#include "tester/world/stores/postgres_log.h"
#include "tester/world/stores/postgres_notifications.h"
#include "tester/world/stores/postgres_server.h"

namespace redeliver::tester {
namespace {

constexpr const char* default_url = "postgresql://postgres@localhost/app?sslmode=disable";

constexpr const char* postgres_size = R"(
select coalesce(sum(pg_table_size(c.oid)) filter (where pg_table_size(c.oid) > 65536), 0)
from pg_class c join pg_namespace n on n.oid = relnamespace
where relkind in ('r', 'm') and (nspname not in ('pg_catalog', 'information_schema') or relname = 'pg_largeobject');)";

/// Statements that create the roles and the database. Any user may read these
/// tables, which hold no password. `database` is a variable of psql.
constexpr const char* roles_query = R"(
select format('create role %I login %ssuperuser %screatedb %screaterole %sbypassrls %sinherit %sreplication;', rolname,
    case when not rolsuper then 'no' end, case when not rolcreatedb then 'no' end,
    case when not rolcreaterole then 'no' end, case when not rolbypassrls then 'no' end,
    case when not rolinherit then 'no' end, case when not rolreplication then 'no' end)
from pg_roles where rolname !~ '^pg_' and rolname <> 'redeliver';
select format('grant %s to %s;', roleid::regrole, member::regrole) from pg_auth_members
where member::regrole::text !~ '^pg_' and member::regrole::text <> 'redeliver';
select format('create database :"database" template template0 owner %s;', datdba::regrole) from pg_database
where datname = current_database();
select format('alter %s set %I to %s;',
    case setrole when 0 then 'database :"database"' else 'role ' || setrole::regrole end,
    split_part(setting, '=', 1),
    case when setting ~ '^search_path=[^;]+$' then substr(setting, 13)
         else quote_literal(substr(setting, strpos(setting, '=') + 1)) end)
from pg_db_role_setting, unnest(setconfig) setting
where setdatabase in (0, (select oid from pg_database where datname = current_database()))
    and (setrole, setdatabase) <> (0, 0);)";

constexpr const char* empty_server = R"(
update pg_database set datistemplate = false where datname !~ '^template[01]$';
select format('drop database %I with (force)', datname) from pg_database where not datistemplate \gexec
select format('drop role %I', rolname) from pg_roles where rolname !~ '^pg_' and rolname <> current_user \gexec
)";

constexpr const char* create_default_database = R"(
select 'create database postgres' where not exists (select from pg_database where datname = 'postgres') \gexec
)";

constexpr const char* other_databases = R"(
select datname from pg_database where datallowconn and datname not in ('template0', 'template1', current_database()) order by oid)";

/// pg_dump leaves out the slots that a set-up command has created.
constexpr const char* postgres_slots = R"(
select string_agg(format(E'\\connect %I\nselect pg_catalog.pg_create_logical_replication_slot(%L, %L);\n', database, slot_name, plugin), '')
from pg_replication_slots where slot_type = 'logical' and not temporary)";

/// Finds tables as the role `{0}` does.
constexpr const char* adopt_search_path = R"(
select set_config('search_path', replace(coalesce(
    (select substr(setting, 13) from pg_db_role_setting, unnest(setconfig) setting
     where setrole = to_regrole(quote_ident({0})) and setting ~ '^search_path=' limit 1),
    current_setting('search_path')), '"$user"', quote_ident({0})), false))";

/// The server's timers run on the machine's clock, so these do not expire while a client sleeps.
constexpr std::array session_timeouts = {"idle_in_transaction_session_timeout",
                                         "idle_session_timeout", "transaction_timeout"};

constexpr const char* configured_timeouts = R"(
select name || '=' || setting from pg_catalog.pg_settings where name like '%timeout'
union all select unnest(setconfig) from pg_catalog.pg_db_role_setting)";

/// Whether the name is followed by a parameter or a number above 0, as in SET, set_config, the
/// values of a Bind message or the options of a connection.
bool turns_on_setting(std::string_view text, const char* name) {
    const auto is_value = [](unsigned char c) { return std::isalnum(c) != 0 || c == '$'; };
    while (const auto found = boost::ifind_first(text, name)) {
        text = {std::find_if(found.end(), text.end(), is_value), text.end()};
        if (boost::istarts_with(text, "to"))
            text = {std::find_if(text.begin() + 2, text.end(), is_value), text.end()};
        if (text.find_first_of("123456789$") == 0 || text.starts_with("0.")) return true;
    }
    return false;
}

/// A server may keep marks of its own in the options of columns, as 15.20 does with `pg_attver`. An
/// older pg_dump copies them, and its server refuses them. The other options of a column only guide
/// the planner.
std::string without_column_marks(std::string dump) {
    bool is_data = false;
    for (std::size_t at = 0; at < dump.size();) {
        const std::string_view line = std::string_view(dump).substr(at, dump.find('\n', at) - at);
        if (is_data) {
            is_data = line != "\\.";
        } else if (line.starts_with("ALTER ") && line.ends_with(");")) {
            const std::size_t options = line.find(" SET (", line.find(" ALTER COLUMN "));
            if (line.find("pg_", options) != std::string_view::npos) dump.replace(at, 2, "--");
        } else {
            is_data = line.starts_with("COPY ") && line.ends_with(" FROM stdin;");
        }
        at += line.size() + 1;
    }
    return dump;
}

class PostgresStore final : public LoggedStore {
public:
    PostgresStore(const std::string& url, const StoreContext& context)
        : programs_("--postgres", "a PostgreSQL server, such as Debian's package postgresql",
                    context),
          is_restored_(context.is_restored),
          has_original_(url != empty_store),
          original_(has_original_ ? url : default_url) {
        const auto ask_original = [&](const std::string& statements) {
            return psql(original_.environment_for_psql(), statements,
                        "read " + original_.url_without_password());
        };
        server_.start(original_.port(), has_original_ ? ask_original : PostgresServer::Query());
        follows_clock_ = is_restored_ && does_server_follow_clock();
        if (context.sandbox)
            context.sandbox->add_server(
                {.name = "PostgreSQL",
                 .socket = folder_ / socket_,
                 .port = original_.port(),
                 .usual_sockets =
                     socket_paths(socket_, {original_.host(), "/run/postgresql", "/tmp"})});
    }

    std::string dump_original() override {
        if (!has_original_)
            return "create role postgres login superuser;\n"
                   "create database :\"database\" owner postgres;\n\\connect :\"database\"\n";
        return without_column_marks(dump_of(original_.environment_for_psql(), {},
                                            "read " + original_.url_without_password()));
    }

    std::string dump() override {
        return dump_of(own_environment(original_.database()), reader().lines(other_databases),
                       "read the private copy") +
               reader().value(postgres_slots);
    }

    void load(const std::string& dump) override {
        log_.reset();
        disconnect_listeners();
        const Environment environment = own_environment("template1");
        psql(environment, empty_server, "empty the private copy");
        programs_.load_dump(psql_command(environment, "-"), folder_, dump);
        psql(environment, create_default_database, "fill the private copy");
    }

    /// The administrator runs it, so that row security hides nothing.
    std::optional<std::vector<std::string>> select(const std::string& query) override {
        PostgresConnection connection = reader();
        if (const std::string user = original_.environment()["PGUSER"]; !user.empty())
            connection.ask(fmt::format(fmt::runtime(adopt_search_path), sql_quoted(user, '\'')));
        return connection.lines(query);
    }

    std::unique_ptr<model::Server> server() override {
        if (!is_restored_) return postgres_proxy(original_.copy_in(folder_.path()));
        return postgres_proxy(original_.copy_in(folder_.path()),
                              follows_clock_ ? DatabaseClock::skipped : DatabaseClock::ignores_ours,
                              [this](const PostgresReader::Batch& batch) { watch(batch); });
    }

    void set_time(std::optional<std::chrono::system_clock::time_point> now) override {
        if (is_restored_) clock_.set(now);
    }

    std::vector<std::string> notes() const override { return server_.notes(); }

    std::set<std::string> untested() const override {
        std::set<std::string> all;
        for (const std::string& name : timeouts_) all.insert("PostgreSQL's " + name);
        for (const auto& [database, notifications] : notifications_)
            if (notifications.misses_some())
                all.insert("NOTIFY on a channel whose name is computed");
        return all;
    }

    ShellCommand directed(ShellCommand command) const override {
        const DatabaseAddress copy = original_.copy_in(folder_.path());
        command.environment = copy.environment();
        return is_query(command.text) ? command_of_query(command.text, copy) : command;
    }

private:
    using Environment = std::map<std::string, std::string>;

    PostgresLog& log() override {
        if (!log_)
            log_.emplace(programs_, folder_ / socket_, original_.database(),
                         follows_clock_ ? &clock_ : nullptr);
        return *log_;
    }

    void watch(const PostgresReader::Batch& batch) {
        for (const std::string& sql : batch.request.shape)
            if (boost::istarts_with(boost::trim_left_copy(sql), "START_REPLICATION"))
                throw model::ProtocolViolation(
                    "streams PostgreSQL's changes (START_REPLICATION), so it would act on the undo "
                    "after each trial: leave this service out, or let it read its slot with "
                    "pg_logical_slot_peek_changes");
        note_timeouts(batch.start_up);
        note_timeouts(batch.bytes);
        PostgresNotifications& notifications =
            notifications_.try_emplace(batch.database, programs_, folder_ / socket_, batch.database)
                .first->second;
        notifications.watch(batch.channels);
        if (std::ranges::any_of(batch.request.shape, is_about_database)) disconnect_listeners();
        make_way_for(batch.bytes);
    }

    void note_timeouts(std::string_view text) {
        if (!text.contains("_timeout") && !text.contains("_TIMEOUT")) return;
        for (const char* const name : session_timeouts)
            if (turns_on_setting(text, name)) timeouts_.insert(name);
    }

    void after_begin() override {
        disconnect_listeners();
        if (std::exchange(has_read_timeouts_, true)) return;
        for (const std::string& setting : reader().lines(configured_timeouts))
            note_timeouts(setting);
    }

    std::vector<Write> take_messages() override {
        std::vector<Write> all;
        for (auto& [database, notifications] : notifications_)
            std::ranges::move(notifications.take(), std::back_inserter(all));
        return all;
    }

    void disconnect_listeners() {
        for (auto& [database, notifications] : notifications_) notifications.disconnect();
    }

    /// The request may drop, rename or copy a database, together with its log.
    void make_way_for(std::string_view request) {
        const auto has = [&](const char* word) { return boost::icontains(request, word); };
        if (!log_ || !has("database") || !(has("create") || has("drop") || has("alter"))) return;
        collect();
        log_->disconnect();
    }

    PostgresConnection reader() const {
        return {programs_,
                folder_ / socket_,
                {{"user", PostgresServer::administrator},
                 {"database", original_.database()},
                 {"client_encoding", "UTF8"},
                 {"default_transaction_read_only", "on"},
                 {"default_transaction_isolation", "read committed"}}};
    }

    /// A library in a folder that is mounted with `noexec` cannot be preloaded.
    bool does_server_follow_clock() {
        clock_.set(std::chrono::system_clock::now() + std::chrono::hours{1});
        const std::string ahead =
            psql(own_environment("template1"),
                 "select now() > pg_postmaster_start_time() + '59 minutes';", "read the clock");
        clock_.set({});
        return ahead.starts_with('t');
    }

    Environment own_environment(const std::string& database) const {
        return {
            {"REDELIVER_DATABASE", database},
            {"PGHOST", folder_.path()},
            {"PGPORT", std::to_string(original_.port())},
            {"PGUSER", PostgresServer::administrator},
            {"PGSSLMODE", "disable"},
            {"PGOPTIONS",
             "-cstatement_timeout=0 -cDateStyle=ISO -cextra_float_digits=3 -credeliver.quiet=on"},
            {"PGCLIENTENCODING", "UTF8"}};
    }

    Child::Command psql_command(const Environment& environment, const std::string& file) const {
        return {.words = {server_.program("psql"), "-XAtqw", "--set=ON_ERROR_STOP=1",
                          "--set=database=" + original_.database(), "--file", file, "--dbname",
                          environment.at("REDELIVER_DATABASE")},
                .environment = environment};
    }

    std::string psql(const Environment& environment, const std::string& statements,
                     std::string_view task) const {
        return programs_.run(psql_command(environment, folder_.write("statements.sql", statements)),
                             task);
    }

    Child::Command pg_dump(const Environment& environment) const {
        return {.words = {server_.program("pg_dump"), "--no-password", "--no-tablespaces",
                          "--no-subscriptions", "--dbname", environment.at("REDELIVER_DATABASE")},
                .environment = environment};
    }

    /// `others` are further databases of the private server.
    std::string dump_of(const Environment& environment, const std::vector<std::string>& others,
                        const std::string& task) const {
        std::size_t bytes = std::stoull(psql(environment, postgres_size, task));
        for (const std::string& name : others)
            bytes += std::stoull(psql(own_environment(name), postgres_size, task));
        programs_.check_size(bytes, most_logged_bytes);
        std::string dump = psql(environment, roles_query, task);
        for (const std::string& name : others) {
            Child::Command command = pg_dump(own_environment(name));
            command.words.emplace_back("--create");
            programs_.append_dump(std::move(command), folder_, task, dump);
        }
        dump += "\\connect :\"database\"\n";
        programs_.append_dump(pg_dump(environment), folder_, task, dump);
        return dump;
    }

    StorePrograms programs_;
    bool is_restored_;
    bool has_original_;
    DatabaseAddress original_;
    PostgresServer server_{programs_};
    const PrivateFolder& folder_ = server_.folder();
    StoreClock& clock_ = server_.clock();
    std::string socket_ = fmt::format(".s.PGSQL.{}", original_.port());
    /// Each load starts a new one.
    std::optional<PostgresLog> log_;
    bool follows_clock_ = false;
    /// By database.
    std::map<std::string, PostgresNotifications> notifications_;
    std::set<std::string> timeouts_;
    bool has_read_timeouts_ = false;
};

}  // namespace

std::unique_ptr<Store> postgres_store(const std::string& url, const StoreContext& context) {
    return std::make_unique<PostgresStore>(url, context);
}

}  // namespace redeliver::tester
