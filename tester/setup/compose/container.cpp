#include "tester/setup/compose/container.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/setup/compose/keys.h"

namespace redeliver::tester::compose {
namespace {

struct ContainerReader {
    const Node& service;
    Merged& merged;
    Container& container;
    const Node& services = merged.root["services"];

    Text text_of(const Node& node) const { return merged.text_of(node); }
    std::string value_of(const Node& node) const { return merged.value_of(node); }

    void read_names() const {
        std::vector<std::string>& names = container.host_names;
        names = {service.key, value_of(service["container_name"]), value_of(service["hostname"])};
        for (const Node& network : service["networks"].members())
            for (const Node& alias : network["aliases"].items()) names.push_back(value_of(alias));
        for (const Node& other : services.members())
            for (const Node& link : other["links"].items())
                if (link.scalar().starts_with(service.key + ":"))
                    names.push_back(value_of(link).substr(service.key.size() + 1));
        std::erase(names, "");
    }

    /// Several services often share the image that one of them builds.
    const Node& build_node() const {
        if (service["build"].is_null() && !service["image"].is_null())
            for (const Node& other : services.members())
                if (other["image"].text == service["image"].text && !other["build"].is_null())
                    return other["build"];
        return service["build"];
    }

    void read_image() const {
        container.image = text_of(service["image"]);
        const Node& node = build_node();
        if (node.is_null()) {
            container.known = find_image(container.image.value());
            return;
        }
        Build& build = container.build.emplace();
        const Node& context = node["context"].is_null() ? node : node["context"];
        const Text folder = text_of(node["context"]);
        // The URL of a repository may hold a token.
        const bool is_local = is_folder(merged.path_in(context, folder.value()));
        build.context = merged.path_in(context, is_local ? folder.value() : folder.shown());
        build.dockerfile =
            normal(build.context /
                   (node["dockerfile"].is_null() ? "Dockerfile" : value_of(node["dockerfile"])));
        if (const Node& text = node["dockerfile_inline"]; !text.is_null()) {
            build.dockerfile = text.place.file;
            build.inline_text = value_of(text);
        }
        build.target = value_of(node["target"]);
        for (const auto& [name, value] : variables_of(node["args"]))
            if (value) build.arguments[name] = value->value();
        if (is_file(build.dockerfile))
            container.stage = read_dockerfile(build);
        else
            container.checks.push_back(fmt::format("{} is missing.", build.dockerfile.string()));
        container.known = find_image(container.stage.base_image);
        if (!container.stage.unused.empty())
            container.checks.push_back(
                fmt::format("These lines of its Dockerfile are not used: {}.",
                            fmt::join(container.stage.unused, ", ")));
    }

    std::vector<Text> command_of(const Node& node) const {
        if (node.is_map()) node.reject("a string or a list");
        if (node.kind == Node::Kind::text) {
            const auto words = text_of(node).split(Text::Escapes::compose);
            if (!words) node.reject("a command in which each quote is closed");
            return *words;
        }
        std::vector<Text> words;
        for (const Node& item : node.items()) words.push_back(text_of(item));
        return words;
    }

    void read_process() const {
        Stage& stage = container.stage;
        if (!service["entrypoint"].is_null()) {
            stage.entrypoint = command_of(service["entrypoint"]);
            stage.command.clear();
        }
        if (!service["command"].is_null()) stage.command = command_of(service["command"]);
        stage.workdir = normal(stage.workdir / value_of(service["working_dir"]));
        std::string restart = value_of(service["restart"]);
        if (const Node& policy = service["deploy"]["restart_policy"]; !policy.is_null())
            restart = policy["condition"].is_null() ? "any" : value_of(policy["condition"]);
        container.never_restarts = restart == "no" || restart == "none" || restart == "false";
        container.restarts = !restart.empty() && !container.never_restarts;
        for (const Node* const count : {&service["scale"], &service["deploy"]["replicas"]}) {
            if (count->is_null()) continue;
            const auto number = small_number(value_of(*count));
            if (!number) count->reject("a number from 0 to 65535");
            container.replicas = *number;
        }
    }

    /// A name without a value takes that of the shell or `.env`, or else stays without one.
    std::map<std::string, std::optional<Text>> variables_of(const Node& map) const {
        std::map<std::string, std::optional<Text>> all;
        for (const Node& member : map.members()) {
            if (member.key.empty() || member.key.starts_with('-') || member.key.contains('='))
                member.reject(
                    "a variable whose name is not empty, has no '=', and starts with no '-'");
            all[member.key] = member.is_null()
                                  ? merged.scopes.at(member.scope).variables.inherited(member.key)
                                  : text_of(member);
        }
        return all;
    }

    void read_environment() const {
        const auto listed = variables_of(service["environment"]);
        Values own;
        for (const auto& [name, value] : listed)
            if (value) own[name] = value->value();
        Values from_files;
        std::set<Path> files;
        for (const Node& item : service["env_file"].items()) {
            const Node& path = item.is_map() ? item["path"] : item;
            const Path file = merged.path_in(path, value_of(path));
            if (!files.insert(file).second) continue;
            const bool is_raw = item.is_map() && value_of(item["format"]) == "raw";
            // Compose reads it with the main project's variables, even in an included one.
            if (is_file(file))
                merged.scopes.front().variables.read_env_file(
                    file, is_raw ? EnvFormat::raw : EnvFormat::compose, own, from_files);
            else if (!item.is_map() || value_of(item["required"]) != "false")
                container.checks.push_back(
                    fmt::format("{} is missing. Create it, and draft again.", file.string()));
        }
        for (const auto& [name, value] : from_files)
            container.environment[name] = merged.scopes.front().variables.copy_of(name, value);
        for (const auto& [name, value] : listed) container.environment[name] = value;
    }

    /// Takes the first port of a range. An unset variable gives 0.
    static std::uint16_t port_of(const std::string& text, const Node& node) {
        if (text.empty()) return 0;
        const auto port = small_number(text.substr(0, text.find_first_of("-/")));
        if (!port) node.reject("ports up to 65535, as in 80, 8080:80 or 127.0.0.1:8080:80/tcp");
        return *port;
    }

    void read_ports() const {
        for (const char* const key : {"ports", "expose"})
            for (const Node& item : service[key].items()) {
                const std::string text =
                    item.is_map()
                        ? fmt::format("::{}:{}/{}", value_of(item["published"]),
                                      value_of(item["target"]), value_of(item["protocol"]))
                        : "::" + value_of(item);
                const std::string outside = text.substr(0, text.rfind(':'));
                const Port port = {port_of(text.substr(outside.size() + 1), item),
                                   port_of(outside.substr(outside.rfind(':') + 1), item)};
                if (port.inside != 0 && !text.ends_with("/udp")) container.ports.push_back(port);
            }
        for (const std::string& text : container.stage.exposed)
            if (const auto port = small_number(text.substr(0, text.find("/tcp"))))
                container.ports.push_back({*port});
    }

    /// A later volume replaces an earlier one with the same target.
    void read_volumes() const {
        std::vector<Mount>& binds = container.binds;
        for (const Node& item : service["volumes"].items()) {
            const std::vector<std::string> parts =
                item.is_map() ? std::vector{value_of(item["source"]), value_of(item["target"])}
                              : fields_of(value_of(item), ":");
            if (parts.empty()) continue;
            const Path target = normal(parts.at(parts.size() == 1 ? 0 : 1));
            std::erase_if(binds, [&](const Mount& each) { return each.inside == target; });
            const bool is_bind = item.is_map()
                                     ? value_of(item["type"]) == "bind"
                                     : parts.size() > 1 && parts[0].find_first_of("./") == 0;
            if (is_bind)
                binds.push_back({merged.path_in(item, parts[0]), target});
            else
                container.volumes.push_back(target);
        }
        std::vector<Mount>& mounts = container.stage.mounts;
        mounts.insert(mounts.end(), binds.begin(), binds.end());
    }

    void note_unused_keys() const {
        if (const std::vector<std::string> keys = unused_service_keys(service); !keys.empty())
            container.checks.push_back(
                fmt::format("These keys are not used: {}.", fmt::join(keys, ", ")));
    }
};

}  // namespace

Container read_container(const Node& service, Merged& merged) {
    if (service["image"].is_null() && service["build"].is_null())
        service.reject("a service with the key 'image' or 'build'");
    Container container = {.name = service.key};
    const ContainerReader reader = {service, merged, container};
    reader.read_names();
    reader.read_image();
    reader.read_process();
    reader.read_environment();
    reader.read_ports();
    reader.read_volumes();
    reader.note_unused_keys();
    for (const Node& other : service["depends_on"].members())
        container.depends_on.push_back(other.key);
    return container;
}

}  // namespace redeliver::tester::compose
