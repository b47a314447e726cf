// A MariaDB or MySQL server of its own, which accepts any user and password.

#include <filesystem>

#include <fmt/format.h>
#include <boost/algorithm/string/predicate.hpp>

#include "tester/world/process/not_testable.h"
#include "tester/world/servers/namers.h"
#include "tester/world/servers/relay.h"
#include "tester/world/stores/logged_store.h"
#include "tester/world/stores/mysql/mysql_log.h"
#include "tester/world/stores/programs.h"
#include "tester/world/stores/store_address.h"

namespace redeliver::tester {
namespace {

/// MySQL would take sizes from a cache, and write them to it.
constexpr const char* fresh_statistics =
    "set autocommit = 1 /*!80000 , information_schema_stats_expiry = 0 */;\n";

constexpr const char* mysql_size = R"(
select coalesce(sum(data_length), 0) from information_schema.tables where data_length > 65536 and table_schema )";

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

/// Without grant tables, MariaDB gives triggers, views and routines a definer that it does not
/// accept.
void blank_empty_definers(std::string& dump) {
    constexpr std::string_view definer = "DEFINER=``";
    for (std::size_t at = dump.find(definer); at != std::string::npos;
         at = dump.find(definer, at + 1)) {
        const std::string_view line = std::string_view(dump).substr(dump.rfind('\n', at) + 1);
        if ((line.starts_with("/*!") || line.starts_with("CREATE")) &&
            dump[at + definer.size()] != '@')
            dump.replace(at, definer.size(), definer.size(), ' ');
    }
}

void refuse_binlog_dump(std::string_view packet) {
    constexpr char dump = 0x12;
    constexpr char dump_by_gtid = 0x1E;
    // A command follows three bytes of length and the sequence number 0.
    if (packet.size() > 4 && packet[3] == 0 && (packet[4] == dump || packet[4] == dump_by_gtid))
        throw model::ProtocolViolation(
            "streams MySQL's binary log, so it would act on the undo after each trial: leave this "
            "service out");
}

class MysqlStore final : public LoggedStore {
public:
    MysqlStore(const std::string& url, const StoreContext& context)
        : programs_("--mysql", "MariaDB or MySQL, such as Debian's package mariadb-server",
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
        std::string dump = fmt::format("create database {};\n{}", mysql_name({original_.database}),
                                       use_database());
        if (!has_original_) return dump;
        const std::string task = "read " + original_.url_at(original_.port);
        check_size(original_login(), "= database()", task);
        programs_.append_dump(dump_command(original_login(), {original_.database}), folder_, task,
                              dump);
        return dump;
    }

    std::string dump() override {
        const std::string task = "read the private copy";
        check_size(own_login(), is_mysql_user_database, task);
        std::vector<std::string> arguments = databases();
        arguments.insert(arguments.begin(), {"--databases", "--"});
        std::string dump;
        programs_.append_dump(dump_command(own_login(), arguments), folder_, task, dump);
        blank_empty_definers(dump);
        return dump;
    }

    void load(const std::string& dump) override {
        log_.reset();
        for (const std::string& name : databases()) own_.ask("drop database " + mysql_name({name}));
        Login login = own_login();
        login.words.insert(login.words.end(),
                           {"--max-allowed-packet=1G",
                            "--init-command=set sql_mode = '', autocommit = 1, sql_log_bin = 0"});
        programs_.load_dump(client_command(login), folder_, dump);
    }

    std::optional<std::vector<std::string>> select(const std::string& query) override {
        return MysqlConnection(programs_, socket_,
                               use_database() +
                                   "set names utf8mb4; set autocommit = 1, lock_wait_timeout = 5; "
                                   "set session transaction read only")
            .lines(query);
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
                      .before_send =
                          [this](std::string& packet) {
                              refuse_binlog_dump(packet);
                              skip_mysql_account_statement(packet);
                              if (log_ && boost::icontains(packet, "sql_log_bin"))
                                  log_->compare_all_from_now();
                          },
                      .accepts_any_password = true});
    }

    std::vector<std::string> notes() const override { return notes_; }

private:
    /// The arguments and variables with which a client program reaches a server.
    using Login = Child::Command;

    using Settings = std::map<std::string, std::string>;

    MysqlLog& log() override {
        if (!log_) log_.emplace(programs_, folder_, socket_, original_.database);
        return *log_;
    }

    std::vector<std::string> databases() {
        return own_.lines(
            fmt::format("select schema_name from information_schema.schemata where schema_name {}",
                        is_mysql_user_database));
    }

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
                     {"--skip-grant-tables", "--skip-networking", "--log-bin=" + folder_ / "binlog",
                      "--server-id=1", "--binlog-format=ROW", "--binlog-checksum=NONE",
                      "--sync-binlog=0", "--log-bin-trust-function-creators", "--loose-mysqlx=OFF",
                      "--socket=" + socket_, "--log-error=" + folder_ / "log",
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

    Child::Command client_command(Login login) const {
        login.words.insert(login.words.begin(),
                           {client_, "--no-defaults", "--batch", "--skip-column-names",
                            "--binary-mode", "--default-character-set=utf8mb4"});
        return login;
    }

    std::string run(Login login, const std::string& statements, std::string_view task) const {
        Child::Command command = client_command(std::move(login));
        command.words.insert(
            command.words.begin(),
            {"/bin/sh", "-c", R"(exec "$@" <"$0")",
             folder_.write("statements.sql", "set sql_mode = '', autocommit = 1;\n" + statements)});
        return programs_.run(std::move(command), task);
    }

    void check_size(Login login, const char* which_databases, std::string_view task) const {
        const std::string query = use_database() + fresh_statistics + mysql_size + which_databases;
        programs_.check_size(std::stoull(run(std::move(login), query, task)), most_logged_bytes);
    }

    Child::Command dump_command(Login command, const std::vector<std::string>& arguments) const {
        command.words.insert(
            command.words.begin(),
            {find_tool("mariadb-dump", "mysqldump"), "--no-defaults", "--single-transaction",
             "--routines", "--hex-blob", "--no-tablespaces"});
        // To record its position, the dump would lock the whole original.
        command.words.insert(command.words.end(),
                             {"--loose-set-gtid-purged=OFF", "--loose-column-statistics=0"});
        command.words.insert(command.words.end(), arguments.begin(), arguments.end());
        return command;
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
    MysqlConnection own_{programs_, socket_,
                         "set sql_mode = '', autocommit = 1, foreign_key_checks = 0"};
    /// Each load starts a new one.
    std::optional<MysqlLog> log_;
};

}  // namespace

std::unique_ptr<Store> mysql_store(const std::string& url, const StoreContext& context) {
    return std::make_unique<MysqlStore>(url, context);
}

}  // namespace redeliver::tester
