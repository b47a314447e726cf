// A MariaDB or MySQL server of its own, which accepts any user and password.

#include <filesystem>

#include <fmt/format.h>

#include "tester/servers/relay.h"
#include "tester/stores/private_folder.h"
#include "tester/stores/programs.h"
#include "tester/stores/sql_store.h"
#include "tester/stores/store_address.h"

namespace redeliver::tester {
namespace {

constexpr const char* mysql_columns = R"(
select concat_ws(',', hex(table_name), hex(concat('`', replace(table_name, '`', '``'), '`')),
    hex(column_name), hex(concat('`', replace(column_name, '`', '``'), '`')))
from information_schema.columns
where table_schema = database() and extra not like '%VIRTUAL%' and extra not like '%STORED%'
    and table_name in (select table_name from information_schema.tables
                       where table_schema = database() and table_type = 'BASE TABLE')
order by table_name, ordinal_position;)";

constexpr const char* mysql_size = R"(
select coalesce(sum(data_length), 0) from information_schema.tables
where table_schema = database() and data_length > 65536;)";

class MysqlStore final : public SqlStore {
public:
    MysqlStore(const std::string& url, const Attend& attend)
        : SqlStore({.columns = mysql_columns,
                    // Text is read and written in UTF-8, whatever the column's character set.
                    .cell = "if(charset({0}) = 'binary', hex(quote({0})), "
                            "hex(quote(convert({0} using utf8mb4))))",
                    .concatenation = "concat({0})",
                    .separator = ", ",
                    .begin = "set foreign_key_checks = 0, innodb_lock_wait_timeout = 1, "
                             "lock_wait_timeout = 1, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; begin;\n",
                    .commit = "commit;",
                    .source = "{0}",
                    .insert = "insert into {0} ({1})",
                    .has_backslash_escapes = true}),
          programs_("--mysql", "MariaDB or MySQL, such as Debian's package mariadb-server", attend),
          has_original_(url != empty_store),
          original_(StoreAddress::of_mysql(url)),
          client_(programs_.find({"mariadb", "mysql"})) {
        const std::string program = programs_.find({"mariadbd", "mysqld"});
        std::vector<std::string> words = {program, "--no-defaults", "--datadir=" + folder_ / "data",
                                          "--innodb-log-file-size=8M"};
        if (::geteuid() == 0) words.emplace_back("--user=root");
        // MariaDB runs without its system tables, but then has no stored routines.
        std::vector<std::string> install = words;
        if (program.ends_with("mariadbd"))
            install.front() = programs_.find({"mariadb-install-db"});
        else
            install.emplace_back("--initialize-insecure");
        programs_.run({.words = install}, "create a private server");
        words.insert(words.end(), {"--skip-grant-tables", "--skip-networking", "--skip-log-bin",
                                   "--socket=" + socket_, "--log-error=" + folder_ / "log",
                                   "--character-set-server=utf8mb4", "--max-connections=500",
                                   "--innodb-flush-log-at-trx-commit=0", "--innodb-doublewrite=0"});
        server_ = programs_.start({.words = words},
                                  [&] { return ServerSocket::to_path(socket_).has_value(); });
    }

    std::string dump_original() override {
        if (!has_original_) return {};
        Child::Command login = {.words = {"--protocol=tcp", "--host=127.0.0.1",
                                          fmt::format("--port={}", original_.port)}};
        if (!original_.user.empty()) login.words.push_back("--user=" + original_.user);
        // Other users can see arguments.
        if (!original_.password.empty()) login.environment["MYSQL_PWD"] = original_.password;
        return dump_of(login, "read " + original_.url_at(original_.port));
    }
    std::string dump() override { return dump_of(own_login(), "read the private copy"); }

    void load(const std::string& dump) override {
        run(own_login(),
            fmt::format("drop database if exists `{0}`; create database `{0}`; use `{0}`;\n{1}",
                        original_.database, dump),
            "fill the private copy");
    }

    /// No setting keeps triggers from firing.
    bool restore(const Contents& tables) override {
        return query("select 1 from information_schema.triggers where trigger_schema = database();")
                   .empty() &&
               SqlStore::restore(tables);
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
                          }});
    }

    std::vector<Mount> mounts() const override {
        return hiding_sockets(
            {"/run/mysqld/mysqld.sock", "/var/lib/mysql/mysql.sock", "/tmp/mysql.sock"});
    }

private:
    /// The arguments and variables with which a client program reaches a server.
    using Login = Child::Command;

    Login own_login() const {
        return {.words = {"--protocol=socket", "--host=localhost", "--socket=" + socket_}};
    }

    std::string query(const std::string& statements) override {
        return run(own_login(), fmt::format("use `{}`;\n{}", original_.database, statements),
                   "read the private copy");
    }

    std::string run(Login command, const std::string& statements, std::string_view task) const {
        command.words.insert(
            command.words.begin(),
            {"/bin/sh", "-c", R"(exec "$@" <"$0")", folder_.write("statements.sql", statements),
             client_, "--no-defaults", "--batch", "--skip-column-names", "--binary-mode",
             "--default-character-set=utf8mb4"});
        return programs_.run(std::move(command), task);
    }

    std::string dump_of(Login command, const std::string& task) const {
        programs_.check_size(std::stoull(
            run(command, fmt::format("use `{}`;{}", original_.database, mysql_size), task)));
        command.words.insert(
            command.words.begin(),
            {programs_.find({"mariadb-dump", "mysqldump"}), "--no-defaults", "--single-transaction",
             "--routines", "--hex-blob", "--no-tablespaces"});
        command.words.push_back(original_.database);
        return programs_.run(std::move(command), task);
    }

    StorePrograms programs_;
    bool has_original_;
    StoreAddress original_;
    std::string client_;
    PrivateFolder folder_;
    std::string socket_ = folder_ / "mysql.sock";
    std::unique_ptr<Child> server_;
};

}  // namespace

std::unique_ptr<Store> mysql_store(const std::string& url, const Attend& attend) {
    return std::make_unique<MysqlStore>(url, attend);
}

}  // namespace redeliver::tester
