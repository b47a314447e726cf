#include "tester/setup/application.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <stdexcept>

#include <fmt/format.h>

#include "scenarios/json/as_saved.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"
#include "sim/ascii.h"
#include "tester/evidence/server_faults.h"
#include "tester/world/sandbox/view_plan.h"
#include "tester/world/servers/database_address.h"
#include "tester/world/servers/relay.h"
#include "tester/world/servers/smtp_stub.h"
#include "tester/world/stores/store.h"
#include "tester/world/stores/store_address.h"

namespace redeliver::tester {
namespace {

constexpr std::size_t most_services = 20;
constexpr std::uint64_t highest_port = 65'535;

/// `api: python3 api.py`
Service service_of(std::string_view line) {
    constexpr std::size_t longest_name = 40;
    const std::size_t colon = std::min(line.find(':'), line.size());
    const std::string name(sim::trimmed(line.substr(0, colon)));
    const std::string command(sim::trimmed(line.substr(std::min(colon + 1, line.size()))));
    const auto is_plain = [](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
    };
    if (name.empty() || name.size() > longest_name || !std::ranges::all_of(name, is_plain) ||
        command.empty())
        throw std::invalid_argument(fmt::format(
            "found '{}', expected a name of letters, digits, _ and -, a colon and a command, such "
            "as 'api: python3 api.py'",
            scenarios::printable(line, 60)));
    return {.name = name, .command = {"/bin/sh", "-c", command}};
}

void set_replicas(const std::string& entry, std::vector<Service>& services) {
    const std::size_t equals = entry.find('=');
    if (equals == std::string::npos)
        throw std::invalid_argument(
            fmt::format("--replicas: found '{}', expected NAME=N, such as billing=2", entry));
    const std::string name = entry.substr(0, equals);
    const auto service = std::ranges::find(services, name, &Service::name);
    std::vector<std::string_view> names;
    names.reserve(services.size());
    for (const Service& each : services) names.push_back(each.name);
    if (service == services.end())
        throw std::invalid_argument(
            fmt::format("--replicas: found '{}'{}", name, scenarios::json::advice(name, names)));
    service->replicas = static_cast<std::uint32_t>(
        scenarios::json::option_number("--replicas", entry.substr(equals + 1), 0, most_workers));
}

bool is_in_path(std::string_view program) {
    const char* const path = std::getenv("PATH");
    std::istringstream folders(path == nullptr ? "" : path);
    for (std::string folder; std::getline(folders, folder, ':');)
        if (::access(fmt::format("{}/{}", folder, program).c_str(), X_OK) == 0) return true;
    return false;
}

/// The ports of the databases that are copied.
std::vector<std::uint16_t> original_ports(const Setup& setup) {
    std::vector<std::uint16_t> ports;
    const auto add = [&](const char* option, const std::optional<std::string>& url,
                         const auto& port_of) {
        try {
            if (url && url != empty_store) ports.push_back(port_of(*url));
        } catch (const std::invalid_argument& error) {
            throw std::invalid_argument(fmt::format("{}: {}", option, error.what()));
        }
    };
    add("--postgres", setup.postgres, [](const auto& url) { return DatabaseAddress(url).port(); });
    add("--mysql", setup.mysql, [](const auto& url) { return StoreAddress::of_mysql(url).port; });
    add("--mongodb", setup.mongodb,
        [](const auto& url) { return StoreAddress::of_mongodb(url).port; });
    return ports;
}

void refuse_combinations(const Options& options) {
    const Setup& setup = options.setup;
    const auto refuse = [](bool is_given, std::string_view option, std::string_view why) {
        if (is_given)
            throw std::invalid_argument(fmt::format(
                "{}: this option does not work in the test of an application: {}", option, why));
    };
    refuse(setup.publish.has_value(), "--publish", "give it its work with --request");
    refuse(setup.poison || !setup.inputs.empty(), setup.poison ? "--poison" : "--input",
           "each trial has a single request or message");
    refuse(setup.messages != 1 && setup.messages != Setup().messages, "--messages",
           "each trial has a single request or message");
    refuse(options.has_starts, "--at-start",
           "redeliver cannot tell where a service's start-up ends");
    refuse(setup.effects && (setup.mysql || setup.mongodb) && !setup.has_sandbox(),
           "--no-isolation",
           "--effects would read the original database, and not the private copy");
    refuse(!setup.checks.empty() && !setup.has_sandbox(), "--no-isolation",
           "--check could read the original database, and not the private copy");
    refuse(!setup.compared_files.empty() && !setup.has_sandbox(), "--no-isolation",
           "--compare-file needs private files");
    if (!setup.compared_files.empty() && !setup.compares_data())
        throw std::invalid_argument(
            "--compare-file: no data is compared if an option names the effects");
    refuse(setup.sqlite && !setup.has_sandbox(), "--no-isolation",
           "the services would write to the original SQLite file");
    for (const auto* const faults : {&options.only, &options.with})
        for (const Fault fault : *faults)
            refuse(!fits_application(fault, setup), fault.name, "it needs several messages");
}

void check_flows(const Options& options) {
    const Setup& setup = options.setup;
    if (!setup.has_flows() && !options.operations.empty())
        throw std::invalid_argument("--operation: this option needs --flow");
    for (const std::string& flow : setup.flows)
        if (sim::trimmed(flow_command(flow)).empty())
            throw std::invalid_argument(
                "--flow: found no command, expected one such as 'sh flow.sh'");
    for (const auto& [is_given, option, why] :
         {std::tuple(!setup.requests.empty(), "--request", "put that request into a flow"),
          std::tuple(setup.prepare.has_value(), "--prepare",
                     "put that command at the start of the flow"),
          std::tuple(!setup.compares_data(), "an option that names the effects",
                     "only the data shows which requests write"),
          std::tuple(!setup.has_sandbox(), "--no-isolation",
                     "only the sandbox shows the flow's requests")})
        if (is_given && setup.has_flows())
            throw std::invalid_argument(
                fmt::format("--flow: this option cannot be combined with {}: {}", option, why));
}

void check_scheduled(const Setup& setup) {
    for (const auto& [is_given, option, why] :
         {std::tuple(setup.has_request(), "--request or --flow",
                     "test the requests in a run of their own"),
          std::tuple(setup.prepare.has_value(), "--prepare", "create the data with --set-up"),
          std::tuple(!setup.compares_data(), "an option that names the effects",
                     "a scheduled run has no key"),
          std::tuple(setup.within.has_value(), "--within",
                     "a scheduled run has no request from which to measure its delay"),
          std::tuple(setup.is_real_time, "--real-time", "each trial would take hours")})
        if (is_given && setup.is_scheduled)
            throw std::invalid_argument(fmt::format(
                "--scheduled: this option cannot be combined with {}: {}", option, why));
}

void check_allowed_paths(const Setup& setup) {
    for (const std::string& path : setup.allowed_paths) {
        const auto refuse_if = [&](bool is_wrong, std::string_view expected) {
            if (is_wrong)
                throw std::invalid_argument(
                    fmt::format("--allow-path: found '{}', expected {}", path, expected));
        };
        std::error_code error;
        refuse_if(!std::filesystem::exists(path, error), "a file, folder or socket that exists");
        const std::string real = canonical_path(path);
        refuse_if(real == "/", "less than the whole file system");
        refuse_if(setup.sqlite && is_within(canonical_path(*setup.sqlite), real),
                  "a path that does not include the original SQLite file");
        // Its journal would be private, and would be lost with the sandbox.
        std::string header;
        if (std::filesystem::is_regular_file(real, error)) {
            header.resize(std::string_view("SQLite format 3").size());
            std::ifstream(real).read(header.data(), std::ssize(header));
        }
        refuse_if(header == "SQLite format 3",
                  "its folder, because a kill corrupts an SQLite file without its journal");
    }
}

/// The text of a file as any editor saves it.
std::string read_lines(const std::string& file, const ReadFile& read_file) {
    std::string text = read_file(file);
    if (scenarios::json::is_utf16(text))
        throw scenarios::BadInput({file, 1, 0},
                                  scenarios::json::unreadable_as_a_whole(text).value());
    if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
    if (!text.contains('\n')) std::ranges::replace(text, '\r', '\n');
    return text;
}

}  // namespace

void read_procfile(Setup& setup, const ReadFile& read_file) {
    if (!setup.procfile) return;
    const std::string file = *std::exchange(setup.procfile, std::nullopt);
    // A folder of that name is a virtual environment.
    const auto beside = std::filesystem::path(file).replace_filename(".env");
    if (std::error_code error; !setup.env_file && std::filesystem::is_regular_file(beside, error))
        setup.env_file = beside;
    std::vector<std::string> services;
    std::istringstream lines(read_lines(file, read_file));
    std::uint32_t number = 0;
    for (std::string line; std::getline(lines, line);) try {
            ++number;
            line = std::string(sim::trimmed(line));
            if (line.empty() || line.starts_with('#')) continue;
            const Service service = service_of(line);
            if (service.name != "release")
                services.push_back(line);
            else  // The line break ends a comment.
                setup.set_up = setup.set_up ? fmt::format("({}\n) || exit\n{}",
                                                          service.command.back(), *setup.set_up)
                                            : service.command.back();
        } catch (const std::invalid_argument& error) {
            throw scenarios::BadInput({file, number, 0}, error.what());
        }
    if (services.empty())
        throw scenarios::BadInput(
            {file, 1, 0}, "found no service, expected a line such as 'api: python3 api.py'");
    setup.services.insert(setup.services.begin(), services.begin(), services.end());
}

void read_env_file(Options& options, const ReadFile& read_file) {
    if (const auto& file = options.setup.env_file)
        options.variables = parse_env_file(read_lines(*file, read_file));
}

std::string isolation_warning(const Setup& setup) {
    if (setup.has_sandbox()) return {};
    std::string risks;
    for (const std::optional<std::string>& url : {setup.postgres, setup.mysql, setup.mongodb})
        if (url && url != empty_store)
            risks += fmt::format("the original database {}, ", without_password(*url));
    return fmt::format(
        "with --no-isolation, {} can change or delete {}every server that {} name, the files in "
        "{}, and any other file that you may write",
        setup.is_application() ? "the application and its set-up" : "the worker and its commands",
        risks, setup.env_file ? *setup.env_file + " or its settings" : "its settings",
        canonical_path("."));
}

void check_application(Options& options) {
    Setup& setup = options.setup;
    if (!setup.relays.empty() && !setup.has_sandbox())
        throw std::invalid_argument(
            "--relay: this option cannot be combined with --no-isolation, because the relay takes "
            "the server's own port in the workers' network");
    for (const auto* const faults : {&options.only, &options.with})
        for (const Fault fault : *faults)
            if (const std::string_view option = option_needed_by(fault, setup); !option.empty())
                throw std::invalid_argument(
                    fmt::format("{}: this fault needs {}", fault.name, option));
    check_flows(options);
    check_scheduled(setup);
    if (options.has_webhooks && !setup.has_request())
        throw std::invalid_argument("--webhooks: this option needs --request or --flow");
    if (setup.requests.size() > most_requests)
        throw std::invalid_argument(fmt::format("--request: found {} requests, expected at most {}",
                                                setup.requests.size(), most_requests));
    check_allowed_paths(setup);
    const std::vector<std::uint16_t> originals = original_ports(setup);
    for (const auto& [option, ports] :
         {std::pair("--relay", &setup.relays), std::pair("--allow-port", &setup.allowed_ports)})
        for (const std::string& port : *ports)
            if (std::ranges::count(
                    originals, scenarios::json::option_number(option, port, 1, highest_port)) > 0)
                throw std::invalid_argument(fmt::format(
                    "{}: found {}, expected another port than that of the original database",
                    option, port));
    if (!setup.is_application()) {
        for (const auto& [option, is_given] :
             {std::pair("--prepare", setup.prepare.has_value()),
              std::pair("--check", !setup.checks.empty()),
              std::pair("--compare-file", !setup.compared_files.empty()),
              std::pair("--replicas", !setup.replicas.empty())})
            if (is_given)
                throw std::invalid_argument(
                    fmt::format("{}: this option needs --service or --procfile", option));
        return;
    }
    refuse_combinations(options);
    setup.messages = 1;
    setup.has_smtp = true;
    // Job libraries need commands that the built-in Redis does not have.
    if (is_in_path("redis-server") || is_in_path("valkey-server")) setup.redis = "real";
}

std::vector<Service> services_of(const Options& options) {
    const Setup& setup = options.setup;
    std::vector<Service> services;
    for (const std::string& line : setup.services) try {
            Service service = service_of(line);
            if (service.name == request_name || service.name == rival_name ||
                (setup.has_preparation() && service.name == prepare_name) ||
                std::ranges::count(services, service.name, &Service::name) > 0)
                throw std::invalid_argument(fmt::format(
                    "found the name '{}', which is taken, expected another", service.name));
            // Otherwise SIGTERM would end the shell at once, and with it the program's shutdown.
            service.command.back().insert(0, "trap exit TERM; ");
            // Unlike in foreman, a `release` line takes no port.
            constexpr std::size_t first_port = 5000;
            constexpr std::size_t port_step = 100;
            service.environment["PORT"] = std::to_string(first_port + port_step * services.size());
            services.push_back(std::move(service));
        } catch (const std::invalid_argument& error) {
            throw std::invalid_argument(fmt::format("--service: {}", error.what()));
        }
    if (services.size() > most_services)
        throw std::invalid_argument(fmt::format("--service: found {} services, expected at most {}",
                                                services.size(), most_services));
    for (const std::string& entry : setup.replicas) set_replicas(entry, services);
    std::erase_if(services, [](const Service& service) { return service.replicas == 0; });
    if (!options.command.empty() || setup.services.empty())
        services.push_back({.command = options.command, .replicas = setup.workers});
    if (services.empty())
        throw std::invalid_argument(
            "--replicas: found 0 for every service, expected one that runs");
    if (setup.has_request())
        services.push_back(
            {.name = std::string(request_name),
             .command = {"/bin/sh", "-c", setup.has_flows() ? "" : setup.requests.front()},
             .is_request = true});
    if (setup.has_preparation())
        services.push_back({.name = std::string(prepare_name),
                            .command = {"/bin/sh", "-c", setup.prepare.value_or("")},
                            .is_request = true});
    return services;
}

std::vector<ServerSpec> further_servers(const Options& options) {
    const Setup& setup = options.setup;
    std::vector<ServerSpec> servers;
    std::map<std::string, std::string> variables;
    add_unset_variables(options.variables, variables);
    std::vector<std::string> settings = setup.services;
    settings.push_back(setup.set_up.value_or(""));
    settings.insert(settings.end(), setup.requests.begin(), setup.requests.end());
    for (const auto& [name, value] : variables) settings.push_back(value);
    for (const char* const* each = environ; *each != nullptr; ++each) settings.emplace_back(*each);
    const auto add_store = [&](const char* name, const std::optional<std::string>& where, auto make,
                               std::span<const WorkerFault> faults = {}) {
        if (!where) return;
        const auto copy = [=, is_restored = setup.is_application()](const Attend& attend,
                                                                    Sandbox* sandbox) {
            return make(*where, StoreContext{attend, sandbox, settings, is_restored});
        };
        servers.push_back({.name = name, .faults = faults, .copy = copy});
    };
    add_store("PostgreSQL", setup.postgres, postgres_store,
              postgres_faults().subspan(setup.is_application() ? 0 : 1));
    add_store("MySQL", setup.mysql, mysql_store, other_database_faults());
    add_store("MongoDB", setup.mongodb, mongodb_store, other_database_faults());
    add_store("SQLite", setup.sqlite, sqlite_store);
    std::set<std::uint16_t> ports;
    for (const std::string& port : setup.relays)
        ports.insert(static_cast<std::uint16_t>(
            scenarios::json::option_number("--relay", port, 1, highest_port)));
    for (const std::uint16_t port : ports)
        servers.push_back(
            {fmt::format("port {}", port), [=](const Attend&) { return relay_to_port(port); }});
    if (setup.has_smtp)
        servers.push_back({"SMTP", [](const Attend&) { return smtp_stub(); }, smtp_stub_faults()});
    return servers;
}

}  // namespace redeliver::tester
