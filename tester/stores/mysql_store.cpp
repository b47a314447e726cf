// A MariaDB or MySQL server of its own, which accepts any user and password.

#include <filesystem>

#include <fmt/format.h>

#include "tester/process/not_testable.h"
#include "tester/servers/namers.h"
#include "tester/servers/relay.h"
#include "tester/stores/programs.h"
#include "tester/stores/sql_store.h"
#include "tester/stores/store_address.h"

namespace redeliver::tester {
namespace {

/// Text is read and written in UTF-8, whatever the column's character set. MySQL cannot quote
/// bytes, and both servers print a FLOAT with only six digits.
constexpr const char* mysql_columns = R"(
select concat_ws(',', hex(table_name), hex(concat('`', replace(table_name, '`', '``'), '`')),
    hex(column_name), hex(concat('`', replace(column_name, '`', '``'), '`')),
    if(column_key = 'PRI', '01', ''),
    hex(case when data_type regexp 'blob|binary|vector|geom|point|linestring|polygon'
                 then 'hex(coalesce(concat(''X'', quote(hex({0})), if({0} is null, null, '''')), ''NULL''))'
             when data_type = 'bit' then 'hex(coalesce(concat({0} + 0), ''NULL''))'
             when data_type = 'float' then 'hex(quote({0} + 0e0))'
             else '' end))
from information_schema.columns
where table_schema = database() and extra not like '%VIRTUAL%' and extra not like '%STORED%'
    and table_name in (select table_name from information_schema.tables
                       where table_schema = database() and table_type in ('BASE TABLE', 'SYSTEM VERSIONED'))
order by table_name, ordinal_position;)";

constexpr const char* mysql_size = R"(
select coalesce(sum(data_length), 0) from information_schema.tables
where table_schema = database() and data_length > 65536;)";

/// The settings that change the results of statements, the socket, and the scheduled events.
constexpr const char* mysql_settings = R"(
show global variables where variable_name in (
    'auto_increment_increment', 'auto_increment_offset', 'autocommit', 'div_precision_increment',
    'explicit_defaults_for_timestamp', 'group_concat_max_len', 'innodb_strict_mode', 'lc_time_names',
    'lower_case_table_names', 'max_allowed_packet', 'socket', 'sql_mode', 'time_zone', 'transaction_isolation',
    'tx_isolation');
select 'collation_server', @@collation_database;
select 'events', group_concat(event_name) from information_schema.events
where event_schema = database() having count(*) > 0;)";

/// No setting keeps triggers from firing, or a versioned table from recording its history.
constexpr const char* mysql_side_effects = R"(
select 1 from information_schema.triggers where trigger_schema = database();
select 1 from information_schema.tables where table_schema = database() and table_type = 'SYSTEM VERSIONED';)";

constexpr const char* mysql_counters = R"(
/*!80000 set information_schema_stats_expiry = 0 */;
select replace(table_name, '`', '``'), auto_increment from information_schema.tables
where table_schema = database() and auto_increment is not null and table_type = 'BASE TABLE';)";

class MysqlStore final : public SqlStore {
public:
    MysqlStore(const std::string& url, const StoreContext& context)
        : SqlStore({.columns = mysql_columns,
                    .cell = "hex(quote(convert({0} using utf8mb4)))",
                    .concatenation = "concat({0})",
                    .separator = ", ",
                    .begin = "set foreign_key_checks = 0, innodb_lock_wait_timeout = 1, "
                             "lock_wait_timeout = 1, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; begin;\n",
                    .commit = "commit;",
                    .source = "{0}",
                    .insert = "insert into {0} ({1})",
                    .read_only = "set session transaction read only;\n",
                    .has_backslash_escapes = true}),
          programs_("--mysql", "MariaDB or MySQL, such as Debian's package mariadb-server",
                    context),
          has_original_(url != empty_store),
          original_(StoreAddress::of_mysql(url)),
          program_(std::filesystem::canonical(programs_.find({"mariadbd", "mysqld"}))),
          client_(find_tool("mariadb", "mysql")),
          folder_(folder_in(context.sandbox, "mysql")) {
        Settings settings;
        if (has_original_)
            settings = settings_in(run(original_login(), use_database() + mysql_settings,
                                       "read " + original_.url_at(original_.port)),
                                   '\t');
        const auto take = [&](const char* name) {
            const auto setting = settings.extract(name);
            return setting ? setting.mapped() : std::string();
        };
        start(take("lower_case_table_names") > "0");
        std::set<std::string> sockets = {"/run/mysqld/mysqld.sock", "/var/lib/mysql/mysql.sock",
                                         "/tmp/mysql.sock"};
        if (const std::string own = take("socket"); own.starts_with('/')) sockets.insert(own);
        if (context.sandbox)
            context.sandbox->add_server({"MySQL", socket_, original_.port, sockets});
        if (const std::string events = take("events"); !events.empty())
            notes_.push_back(
                "the private MySQL runs no scheduled events, so these are not tested: " + events);
        // The two names of this setting depend on the server and its version.
        const std::string isolation = std::max(take("tx_isolation"), take("transaction_isolation"));
        if (!isolation.empty())
            settings[is_mariadb() ? "tx_isolation" : "transaction_isolation"] = isolation;
        if (settings.empty() || apply(settings)) return;
        for (const auto& setting : settings)
            if (!apply({setting}))
                notes_.push_back(fmt::format("the private MySQL cannot take over the setting {}={}",
                                             setting.first, setting.second));
    }

    std::string dump_original() override {
        if (!has_original_) return {};
        return dump_of(original_login(), "read " + original_.url_at(original_.port));
    }
    std::string dump() override { return dump_of(own_login(), "read the private copy"); }

    void load(const std::string& dump) override {
        run(own_login(),
            fmt::format("drop database if exists `{0}`; create database `{0}`; use `{0}`;\n{1}",
                        original_.database, dump),
            "fill the private copy");
    }

    void reload(const std::string& dump) override {
        const Settings counters = settings_in(query(mysql_counters), '\t');
        load(dump);
        std::string statements;
        for (const auto& [table, next] : settings_in(query(mysql_counters), '\t'))
            if (counters.contains(table) && counters.at(table) != next)
                statements += fmt::format("alter table `{}` auto_increment = {};\n", table,
                                          counters.at(table));
        query(statements);
    }

    bool restore(const Contents& tables) override {
        return query(mysql_side_effects).empty() && SqlStore::restore(tables);
    }

    std::unique_ptr<model::Server> server() override {
        using Texts = std::map<std::string, std::string>;
        const StoreAddress address = original_;
        return relay({.name = "MySQL",
                      .connect = [path = socket_](auto) { return ServerSocket::to_path(path); },
                      .greets = true,
                      .tls_start = model::TlsStart::mysql,
                      .usual_ports = {address.port},
                      .environment =
                          [=](std::uint16_t port) {
                              return Texts{{"DATABASE_URL", address.url_at(port)},
                                           {"MYSQL_URL", address.url_at(port)},
                                           {"MYSQL_HOST", "127.0.0.1"},
                                           {"MYSQL_PORT", std::to_string(port)},
                                           {"MYSQL_TCP_PORT", std::to_string(port)},
                                           {"MYSQL_USER", address.user},
                                           {"MYSQL_DATABASE", address.database}};
                          },
                      .placeholders =
                          [=](std::uint16_t port) {
                              return Texts{{"{mysql}", address.url_at(port)}};
                          },
                      .before_send = skip_mysql_account_statement,
                      .accepts_any_password = true});
    }

    std::vector<std::string> notes() const override { return notes_; }

private:
    /// The arguments and variables with which a client program reaches a server.
    using Login = Child::Command;

    using Settings = std::map<std::string, std::string>;

    bool is_mariadb() const { return program_.filename() == "mariadbd"; }

    /// Both may be installed, and the tools of one can fail with the other.
    std::string find_tool(const char* mariadb_name, const char* mysql_name) const {
        const std::string own = program_.parent_path().parent_path() / "bin" /
                                (is_mariadb() ? mariadb_name : mysql_name);
        return ::access(own.c_str(), X_OK) == 0 ? own : programs_.find({mariadb_name, mysql_name});
    }

    void start(bool ignores_case) {
        // With `loose`, a server skips an option that it does not have.
        std::vector<std::string> words = {program_,
                                          "--no-defaults",
                                          "--datadir=" + folder_ / "data",
                                          "--tmpdir=" + folder_.path(),
                                          "--loose-innodb-log-file-size=8M",
                                          "--loose-innodb-redo-log-capacity=8M",
                                          "--innodb-flush-log-at-trx-commit=0",
                                          "--innodb-doublewrite=0"};
        if (ignores_case) words.emplace_back("--lower-case-table-names=1");
        if (::geteuid() == 0) words.emplace_back("--user=root");
        // MariaDB runs without its system tables, but then has no stored routines.
        std::vector<std::string> install = words;
        if (is_mariadb())
            install.front() = find_tool("mariadb-install-db", "mysql_install_db");
        else
            install.emplace_back("--initialize-insecure");
        programs_.run(programs_.confined({.words = install}), "create a private server");
        words.insert(words.end(),
                     {"--skip-grant-tables", "--skip-networking", "--skip-log-bin",
                      "--loose-mysqlx=OFF", "--socket=" + socket_, "--log-error=" + folder_ / "log",
                      "--character-set-server=utf8mb4", "--max-connections=500"});
        server_ = programs_.start(programs_.confined({.words = words}),
                                  [&] { return ServerSocket::to_path(socket_).has_value(); });
    }

    bool apply(const Settings& settings) const try {
        std::string statements;
        for (const auto& [name, value] : settings) {
            const bool is_number =
                !value.empty() && value.find_first_not_of("0123456789") == std::string::npos;
            statements +=
                fmt::format("set global {0} = {1}{2}{1};\n", name, is_number ? "" : "'", value);
        }
        run(own_login(), statements, "");
        return true;
    } catch (const NotTestable&) {
        return false;
    }

    std::string use_database() const { return fmt::format("use `{}`;\n", original_.database); }

    Login original_login() const {
        Login login = {.words = {"--protocol=tcp", "--host=127.0.0.1",
                                 fmt::format("--port={}", original_.port)}};
        if (!original_.user.empty()) login.words.push_back("--user=" + original_.user);
        // Other users can see arguments.
        if (!original_.password.empty()) login.environment["MYSQL_PWD"] = original_.password;
        return login;
    }

    Login own_login() const {
        return {.words = {"--protocol=socket", "--host=localhost", "--socket=" + socket_}};
    }

    std::string query(const std::string& statements) override {
        return run(own_login(), use_database() + statements, "read the private copy");
    }

    std::string run(Login command, const std::string& statements, std::string_view task) const {
        command.words.insert(
            command.words.begin(),
            {"/bin/sh", "-c", R"(exec "$@" <"$0")",
             folder_.write("statements.sql", "set sql_mode = '', autocommit = 1;\n" + statements),
             client_, "--no-defaults", "--batch", "--skip-column-names", "--binary-mode",
             "--default-character-set=utf8mb4"});
        return programs_.run(std::move(command), task);
    }

    std::string dump_of(Login command, const std::string& task) const {
        programs_.check_size(std::stoull(run(command, use_database() + mysql_size, task)));
        command.words.insert(
            command.words.begin(),
            {find_tool("mariadb-dump", "mysqldump"), "--no-defaults", "--single-transaction",
             "--routines", "--hex-blob", "--no-tablespaces"});
        // To record its position, the dump would lock the whole original.
        command.words.insert(
            command.words.end(),
            {"--loose-set-gtid-purged=OFF", "--loose-column-statistics=0", original_.database});
        return programs_.run(std::move(command), task);
    }

    StorePrograms programs_;
    bool has_original_;
    StoreAddress original_;
    std::filesystem::path program_;
    std::string client_;
    PrivateFolder folder_;
    std::string socket_ = folder_ / "mysql.sock";
    std::vector<std::string> notes_;
    std::unique_ptr<Child> server_;
};

}  // namespace

std::unique_ptr<Store> mysql_store(const std::string& url, const StoreContext& context) {
    return std::make_unique<MysqlStore>(url, context);
}

}  // namespace redeliver::tester
