#include "tester/setup/compose/addresses.h"

#include <algorithm>

#include <fmt/format.h>

#include "sim/ascii.h"

namespace redeliver::tester::compose {
namespace {

/// Skips what --host would refuse, such as an IP address.
void add_address(std::string host, std::uint16_t port, std::vector<std::string>& addresses) {
    host = sim::lower_case(host);
    if (port == 0 || host.starts_with('.') || host.ends_with('.')) return;
    if (host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") != std::string::npos)
        return;
    if (host.find_first_not_of("0123456789.") == std::string::npos) return;
    addresses.push_back(fmt::format("{}:{}", host, port));
}

/// Kafka's advertised listeners, such as `INTERNAL://kafka:29092`.
std::vector<std::string> listeners_of(const Container& container) {
    for (const char* const name : {"KAFKA_ADVERTISED_LISTENERS", "KAFKA_CFG_ADVERTISED_LISTENERS"})
        if (const auto text = container.variable(name)) return fields_of(text->value(), ", \n");
    return {};
}

/// The image's port, and any other that a variable or `--port` names.
std::set<std::uint16_t> server_ports(const Container& container) {
    std::set<std::uint16_t> ports = {container.known->port};
    const auto add = [&](const std::string& text) {
        if (const auto port = small_number(text)) ports.insert(*port);
    };
    const auto add_variable = [&](const char* server, const char* name) {
        if (container.is_server(server)) add(container.variable(name).value_or(Text()).value());
    };
    add_variable("postgres", "PGPORT");
    add_variable("postgres", "LISTEN_PORT");
    add_variable("mysql", "MYSQL_TCP_PORT");
    add_variable("rabbitmq", "RABBITMQ_NODE_PORT");
    std::string previous;
    for (const Text& word : container.stage.command)
        for (const std::string& field : fields_of(word.value(), " =")) {
            if (previous == "--port" || previous == "-p") add(field);
            if (previous == "--kafka-addr")
                for (const std::string& part : fields_of(field, ":,")) add(part);
            previous = field;
        }
    return ports;
}

/// The services that listen on a port. An entry for `localhost` with that port would take it in
/// every service's network, and they could not bind it.
std::set<std::string> services_on(std::uint16_t port, const Project& project) {
    std::set<std::string> names;
    for (const Container& each : project.containers)
        if (each.is_service() && std::ranges::count(each.ports, port, &Port::inside) > 0)
            names.insert(each.name);
    return names;
}

}  // namespace

std::vector<std::string> server_addresses(const Container& container, const Project& project) {
    std::vector<std::string> addresses;
    std::set<std::uint16_t> ports = server_ports(container);
    for (const std::string& listener : listeners_of(container)) {
        const std::vector<std::string> parts = fields_of(listener, ":/");
        const auto port = parts.empty() ? std::nullopt : small_number(parts.back());
        if (!port || !container.is_server("kafka")) continue;
        ports.insert(*port);
        if (parts.size() == 3 && parts[1] != "localhost") add_address(parts[1], *port, addresses);
    }
    for (const std::string& host : container.host_names)
        for (const std::uint16_t port : ports) add_address(host, port, addresses);
    for (const Port& port : container.ports)
        if (ports.contains(port.inside) && services_on(port.published, project).empty())
            add_address("localhost", port.published, addresses);
    return addresses;
}

std::vector<std::string> service_addresses(const Container& container, const std::string& name,
                                           const Project& project) {
    std::vector<std::string> addresses;
    for (const Port& port : container.ports) {
        if (services_on(port.published, project).empty())
            add_address("localhost", port.published, addresses);
        for (const std::string& host : container.host_names)
            if (host != name) add_address(host, port.inside, addresses);
    }
    return addresses;
}

std::vector<std::string> port_checks(const Container& container, const Project& project) {
    std::vector<std::string> checks;
    for (const Port& port : container.ports) {
        std::set<std::string> others = services_on(port.published, project);
        others.erase(container.name);
        if (!others.empty())
            checks.push_back(fmt::format("Call it at {}:{}, because localhost:{} may lead to {}.",
                                         container.name, port.inside, port.published,
                                         *others.begin()));
    }
    return checks;
}

}  // namespace redeliver::tester::compose
