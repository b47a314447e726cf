// Prints the services of compose files as redeliver resolves them, for compare.py. Commands and
// variables are words for a shell, as in a draft.
//
//   resolved_project [FILE...]

#include <iostream>
#include <string_view>

#include <unistd.h>
#include <nlohmann/json.hpp>

#include "tester/setup/compose/project.h"

namespace {

namespace compose = redeliver::tester::compose;
using nlohmann::json;

std::string full_path(const compose::Path& path) { return compose::normal(absolute(path)); }

json words_of(const std::vector<compose::Text>& words) {
    json list = json::array();
    for (const compose::Text& word : words) list.push_back(word.word());
    return list;
}

json service_of(const compose::Container& container) {
    json service = {{"image", container.image.value()},
                    {"command", words_of(container.stage.command)},
                    {"entrypoint", words_of(container.stage.entrypoint)},
                    {"working_dir", container.stage.workdir.string()},
                    {"depends_on", container.depends_on},
                    {"host_names", container.host_names},
                    {"replicas", container.replicas},
                    {"restarts", container.restarts},
                    {"environment", json::object()},
                    {"ports", json::array()},
                    {"binds", json::object()},
                    {"build", nullptr}};
    for (const auto& [name, value] : container.environment)
        service["environment"][name] = value ? json(value->word()) : json();
    for (const compose::Port& port : container.ports)
        service["ports"].push_back({port.inside, port.published});
    for (const compose::Mount& mount : container.binds)
        service["binds"][mount.inside.string()] = full_path(mount.local);
    if (container.build)
        service["build"] = {{"context", full_path(container.build->context)},
                            {"target", container.build->target},
                            {"args", container.build->arguments}};
    return service;
}

}  // namespace

int main(int count, char** arguments) try {
    compose::Values shell;
    for (char* const* entry = environ; *entry != nullptr; ++entry) {
        const std::string_view text = *entry;
        shell.emplace(text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
    }
    std::vector<std::string> files(arguments + 1, arguments + count);
    if (files.empty()) files = compose::default_files();
    const compose::Project project = compose::read_project(files, shell);
    json services = json::object();
    for (const compose::Container& container : project.containers)
        services[container.name] = service_of(container);
    std::cout << json{{"services", services}, {"copies", project.copies}} << '\n';
    return 0;
} catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
}
