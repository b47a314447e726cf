#include "tester/setup/hosts.h"

#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "bridge/cryptography.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"
#include "sim/ascii.h"
#include "tester/world/servers/database_address.h"

namespace redeliver::tester {
namespace {

struct ServerWord {
    std::string_view word;
    std::string_view server;
    std::vector<std::uint16_t> ports;
    /// What adds the server to a test that lacks it.
    std::string_view option;
};

const std::vector<ServerWord>& server_words() {
    static const std::vector<ServerWord> words = {
        {"redis", "Redis", {6379, 6380}, "--broker redis"},
        {"kafka", "Kafka", {9092, 9093, 9094, 9096, 29092}, "--broker kafka"},
        {"rabbitmq", "RabbitMQ", {5671, 5672}, "--broker rabbitmq"},
        {"sqs", "SQS", {4566, 9324}, "--broker sqs"},
        {"postgres", "PostgreSQL", {5432}, "--postgres"},
        {"mysql", "MySQL", {3306}, "--mysql"},
        {"mongodb", "MongoDB", {27017}, "--mongodb"},
        {"smtp", "SMTP", {25, 465, 587, 1025, 2525}, "--smtp"},
        {"http", "HTTP", {80, 443}, ""},
        {"schema-registry", "schema registry", {8081}, "--broker kafka"}};
    return words;
}

/// Nothing if it is no host name. An address is none, because only names are looked up.
std::optional<std::string> host_name_of(std::string_view text) {
    constexpr std::size_t longest_name = 253;
    const std::string name = sim::lower_case(text);
    const bool is_name =
        name.size() <= longest_name && !name.starts_with('.') && !name.ends_with('.') &&
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string::npos &&
        name.find_first_not_of("0123456789.") != std::string::npos;
    return is_name ? std::optional(name) : std::nullopt;
}

/// `kafka:9092`, `broker:19092=kafka`, `video-storage:80=storage`
Host host_of(const std::string& text, const Topology& topology) {
    const auto refuse = [&](const std::string& why) {
        throw std::invalid_argument(
            fmt::format("--host: found '{}'{}", scenarios::printable(text, 80), why));
    };
    const std::size_t equals = std::min(text.find('='), text.size());
    const std::size_t colon = text.find(':');
    const auto name = host_name_of(text.substr(0, colon));
    if (colon >= equals || !name)
        refuse(", expected NAME:PORT or NAME:PORT=SERVER, such as kafka:9092");
    Host host = {.name = name.value(),
                 .port = static_cast<std::uint16_t>(scenarios::json::option_number(
                     "--host", text.substr(colon + 1, equals - colon - 1), 1, UINT16_MAX))};
    const std::string target = text.substr(std::min(equals + 1, text.size()));
    const auto has_server = [&](std::string_view server) {
        return std::ranges::count(topology.servers, server, &ServerSpec::name) > 0;
    };
    std::vector<std::string_view> targets;
    for (const Service& service : topology.services) {
        if (service.is_request || service.name.empty()) continue;
        targets.push_back(service.name);
        if (service.name == target || (target.empty() && host_name_of(service.name) == name))
            host.service = service.name;
    }
    if (!host.service.empty()) return host;
    host.server = fmt::format("port {}", host.port);
    if (target.empty() && has_server(host.server)) return host;
    for (const ServerWord& each : server_words()) {
        targets.push_back(each.word);
        if (target.empty() ? std::ranges::count(each.ports, host.port) == 0 : each.word != target)
            continue;
        host.server = each.server;
        if (!has_server(host.server))
            refuse(fmt::format(", but the test has no {}: add {}", each.server, each.option));
        return host;
    }
    refuse(target.empty()
               ? fmt::format(", whose port does not tell the server: add = and one of {}",
                             fmt::join(targets, ", "))
               : scenarios::json::advice(target, targets));
    return host;
}

}  // namespace

std::vector<Host> hosts_of(const Options& options, const Topology& topology) {
    constexpr std::size_t most_hosts = 100;
    if (options.setup.hosts.size() > most_hosts)
        throw std::invalid_argument(fmt::format("--host: found {} hosts, expected at most {}",
                                                options.setup.hosts.size(), most_hosts));
    std::vector<Host> hosts;
    const auto add = [&](const Host& host) {
        const bool is_new = std::ranges::none_of(hosts, [&](const Host& other) {
            return other.name == host.name && other.port == host.port;
        });
        if (is_new) hosts.push_back(host);
        return is_new;
    };
    for (const std::string& text : options.setup.hosts)
        if (const Host host = host_of(text, topology); !add(host))
            throw std::invalid_argument(
                fmt::format("--host: found {}:{} twice, expected it once", host.name, host.port));
    for (const StubAnswer& answer : options.answers)
        if (const auto name = host_name_of(answer.host); name && name != "localhost")
            for (const char* const port : {":80=http", ":443=http"})
                add(host_of(*name + port, {.servers = topology.servers}));
    return hosts;
}

std::vector<std::string> merged_hosts(std::vector<std::string> of_file,
                                      const std::vector<std::string>& typed) {
    const auto address_in = [](const std::string& host) {
        return sim::lower_case(host.substr(0, host.find('=')));
    };
    std::erase_if(of_file, [&](const std::string& host) {
        return std::ranges::count(typed, address_in(host), address_in) > 0;
    });
    of_file.insert(of_file.end(), typed.begin(), typed.end());
    return of_file;
}

void check_network(Options& options, const ReadFile& read_file) {
    Setup& setup = options.setup;
    if (setup.answers)
        options.answers = read_stub_answers(read_file(*setup.answers), *setup.answers);
    try {
        if (setup.postgres && setup.postgres != "empty")
            setup.has_tls |= DatabaseAddress(*setup.postgres).asks_for_tls();
    } catch (const std::invalid_argument& error) {
        throw std::invalid_argument(fmt::format("--postgres: {}", error.what()));
    }
    if (setup.refuses_tls && (setup.has_tls || !setup.ca_files.empty()))
        throw std::invalid_argument(
            "--no-tls: this option cannot be combined with --tls, --ca-file or a --postgres URL "
            "that asks for TLS");
    if (setup.has_tls && bridge::cryptography == nullptr)
        throw std::invalid_argument("--tls: this program was built without OpenSSL");
    for (const std::string& file : setup.ca_files)
        if (std::error_code error; !std::filesystem::is_regular_file(file, error))
            throw std::invalid_argument(
                fmt::format("--ca-file: found '{}', expected a file that exists; it may be empty",
                            scenarios::printable(file, 200)));
    if (!setup.has_sandbox() && (!setup.hosts.empty() || !setup.ca_files.empty()))
        throw std::invalid_argument(
            fmt::format("{}: this option cannot be combined with --no-isolation, because it works "
                        "only in the workers' own network",
                        setup.hosts.empty() ? "--ca-file" : "--host"));
}

}  // namespace redeliver::tester
