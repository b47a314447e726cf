#include "tester/world/stores/postgres_server.h"

#include <algorithm>
#include <csignal>
#include <fstream>
#include <sstream>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include "tester/durations.h"

#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

/// The columns for ICU depend on the version.
constexpr const char* locale_query = R"(
select key || '=' || value from pg_database d, json_each_text(row_to_json(d))
where datname = current_database() and key ~ '^dat(collate|ctype|loc|icu)' and value is not null;
select 'encoding=' || current_setting('server_encoding');)";

/// What changes the results of statements. Paths, addresses, commands and sizes are not copied.
constexpr const char* settings_query = R"(
select name || '=' || setting from pg_settings
where source in ('configuration file', 'command line') and setting !~ '[\r\n]' and (name like '%.%' or name in (
    'array_nulls', 'backslash_quote', 'bytea_output', 'DateStyle', 'default_text_search_config',
    'default_transaction_deferrable', 'default_transaction_isolation', 'extra_float_digits',
    'idle_in_transaction_session_timeout', 'IntervalStyle', 'lc_monetary', 'lc_numeric', 'lc_time',
    'lo_compat_privileges', 'lock_timeout', 'max_locks_per_transaction', 'max_prepared_transactions',
    'max_replication_slots', 'max_worker_processes', 'search_path', 'session_preload_libraries',
    'shared_preload_libraries', 'standard_conforming_strings', 'statement_timeout', 'TimeZone',
    'track_commit_timestamp', 'transform_null_equals', 'xmloption')
    or (name, setting) = ('wal_level', 'logical'));
select 'hidden=' where not exists (select from pg_settings where name = 'shared_preload_libraries')
    and exists (select from pg_extension where extname <> 'plpgsql');)";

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

}  // namespace

PostgresServer::PostgresServer(const StorePrograms& programs)
    : programs_(programs),
      folder_(folder_in(programs.sandbox(), "pg", server_user())),
      clock_(folder_, server_user()) {
    choose_installation();
}

/// After SIGKILL, the server would leave its shared memory behind.
PostgresServer::~PostgresServer() {
    if (!process_) return;
    process_->signal(SIGQUIT);
    const Moment deadline = real_now() + timing::store_shutdown;
    while (!process_->end() && real_now() < deadline)
        std::this_thread::sleep_for(timing::store_poll);
}

void PostgresServer::choose_installation() {
    const std::vector<std::string> debian = program_folders();
    bin_ = std::filesystem::canonical(programs_.find({"initdb"}, debian)).parent_path();
    if (debian.empty() || std::ranges::count(debian, bin_.string()) > 0 ||
        programs_.succeeds(command("postgres", {"--version"})))
        return;
    notes_.push_back(fmt::format("the private PostgreSQL is from {}, because {} cannot run {}",
                                 debian.front(), server_user() ? "the user nobody" : "redeliver",
                                 program("postgres")));
    bin_ = debian.front();
}

Child::Command PostgresServer::command(const char* name, std::vector<std::string> arguments,
                                       const Settings& settings) const {
    arguments.insert(arguments.begin(), program(name));
    for (const auto& [key, value] : settings)
        arguments.push_back(fmt::format("--{}={}", key, value));
    return programs_.confined({.words = std::move(arguments), .user = server_user()});
}

/// An original in a container often has a locale that this machine lacks. ICU has them all.
void PostgresServer::create(Settings locale) {
    const std::string& encoding = locale["encoding"];
    Settings exact = {{"encoding", encoding},
                      {"lc-collate", locale["datcollate"]},
                      {"lc-ctype", locale["datctype"]}};
    std::string name = locale["datlocale"] + locale["daticulocale"];
    const std::string provider = locale["datlocprovider"] == "b" ? "builtin" : "icu";
    if (!name.empty()) exact.insert({{"locale-provider", provider}, {provider + "-locale", name}});
    if (locale.contains("daticurules")) exact["icu-rules"] = locale["daticurules"];
    if (name.empty()) name = locale["datcollate"];
    const Settings unicode = {
        {"encoding", "UTF8"}, {"lc-collate", "C.UTF-8"}, {"lc-ctype", "C.UTF-8"}};
    const std::string language = name.substr(0, name.find('.'));
    Settings icu = unicode;
    icu.insert({{"locale-provider", "icu"}, {"icu-locale", language}});

    const auto initdb = [&](const Settings& options) {
        return command(
            "initdb",
            {"--no-sync", "--auth=trust", "--no-locale", "-U", administrator, "-D", data_},
            options);
    };
    if (programs_.succeeds(initdb(exact))) return;
    const std::string used = language != "C" && programs_.succeeds(initdb(icu))
                                 ? "ICU's " + language
                             : programs_.succeeds(initdb(unicode)) ? "C.UTF-8"
                                                                   : "C";
    if (used == "C") programs_.run(initdb({{"encoding", "UTF8"}}), "create a private server");
    notes_.push_back(
        fmt::format("the private PostgreSQL has {} in place of the locale {}, which is not "
                    "installed, so text may sort and match differently",
                    used, name));
}

void PostgresServer::start(std::uint16_t port, const Query& original) {
    create(
        original
            ? settings_in(original(locale_query), '=')
            : Settings{{"encoding", "UTF8"}, {"datcollate", "C.UTF-8"}, {"datctype", "C.UTF-8"}});
    std::ofstream(data_ + "/postgresql.conf", std::ios::app)
        << "listen_addresses = ''\nfsync = off\nautovacuum = off\njit = off\n"
           "max_connections = 500\nshared_buffers = 32MB\ndynamic_shared_memory_type = mmap\n"
           "logging_collector = on\nfull_page_writes = off\nmax_wal_size = 256MB\n"
           // With tables this small, planning a poll anew takes longer than running it.
           "plan_cache_mode = force_generic_plan\n";
    Settings settings = original ? settings_in(original(settings_query), '=') : Settings();
    if (settings.erase("hidden") > 0)
        notes_.emplace_back(
            "the private PostgreSQL preloads no extension, because the user of --postgres lacks "
            "the role pg_read_all_settings");
    if (!settings.empty() && !accepts(settings)) {
        std::vector<std::string> missing;
        for (const auto& setting : std::exchange(settings, {}))
            if (accepts({setting}))
                settings.insert(setting);
            else
                missing.push_back(setting.first + "=" + setting.second);
        notes_.push_back(fmt::format("the private PostgreSQL cannot take over these settings: {}",
                                     fmt::join(missing, ", ")));
    }
    start_with(port, settings);
}

/// Without input, a single backend loads its libraries and exits.
bool PostgresServer::accepts(const Settings& settings) const {
    Child::Command single = command("postgres", {"--single", "-D", data_}, settings);
    single.words.emplace_back("template1");
    return programs_.succeeds(std::move(single));
}

void PostgresServer::start_with(std::uint16_t port, const Settings& settings) {
    Child::Command server = command(
        "postgres", {"-D", data_, "-k", folder_.path(), "-p", std::to_string(port)}, settings);
    server.environment = clock_.environment();
    // Otherwise the process of each new connection looks up the same symbols again.
    server.environment["LD_BIND_NOW"] = "1";
    process_ = programs_.start(server, [&] {
        std::ifstream file(data_ + "/postmaster.pid");
        return std::string(std::istreambuf_iterator<char>(file), {}).contains("\nready");
    });
}

}  // namespace redeliver::tester
