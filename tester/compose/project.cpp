#include "tester/compose/project.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/compose/container.h"
#include "tester/compose/merge.h"

namespace redeliver::tester::compose {
namespace {

bool is_active(const Node& service, Variables& variables) {
    const std::vector<Node>& profiles = service["profiles"].items();
    if (profiles.empty()) return true;
    const std::string* const chosen = variables.find("COMPOSE_PROFILES");
    if (chosen == nullptr) return false;
    for (const std::string& name : fields_of(*chosen, ", "))
        for (const Node& profile : profiles)
            if (name == "*" ||
                name == variables.interpolate(profile.scalar(), profile.place).value())
                return true;
    return false;
}

/// Keeps the file's order where `depends_on` allows it, and in a circle.
void sort_by_dependencies(std::vector<Container>& containers) {
    for (auto next = containers.begin(); next != containers.end(); ++next) {
        const auto is_waiting = [&](const std::string& name) {
            return std::ranges::count(next, containers.end(), name, &Container::name) > 0;
        };
        const auto ready = std::find_if(next, containers.end(), [&](const Container& container) {
            return std::ranges::none_of(container.depends_on, is_waiting);
        });
        if (ready != containers.end()) std::rotate(next, ready, ready + 1);
    }
}

/// Every service gets the variables of this file. So if there are several files, each service's
/// shell reads its own, unless a shell cannot.
std::optional<EnvFile> shared_env_file(const Project& project, const Variables& variables) {
    if (const EnvFile* const file = variables.used_dot_env()) return *file;
    std::map<Path, EnvFile> files;
    for (const Container& container : project.containers)
        for (const EnvFile& file : container.env_files) {
            if (!file.suits_shell && !container.has_role(Image::Role::server)) return file;
            files[file.path] = file;
        }
    if (files.size() == 1) return files.begin()->second;
    return {};
}

}  // namespace

bool Project::has_server(std::string_view server) const {
    return std::ranges::any_of(containers,
                               [&](const Container& each) { return each.is_server(server); });
}

std::optional<Text> Project::variable(const Container& container, const std::string& name) const {
    if (container.environment.contains(name)) return container.environment.at(name);
    std::optional<Text> found;
    if (container.stage.environment.contains(name))
        found = Text(container.stage.environment.at(name));
    for (const EnvFile& file : container.env_files) {
        if (!file.values.contains(name)) continue;
        const bool can_refer = env_file && env_file->path == file.path && !must_be_copied(name);
        found = can_refer ? Text::reference("${" + name + "}", file.values.at(name))
                          : Text(file.values.at(name));
    }
    return found;
}

std::optional<std::uint16_t> small_number(std::string_view text) {
    std::uint16_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return {};
    return number;
}

Project read_project(const std::vector<std::string>& files, const Values& shell) {
    const Node root = read_merged(files);
    Project project = {.folder = normal(Path(files.front()).parent_path())};
    Variables variables(shell);
    if (const Path file = normal(project.folder / ".env"); is_file(file))
        variables.read_dot_env(file);
    std::set<std::string> awaited;
    for (const Node& service : root["services"].members()) {
        if (!is_active(service, variables)) {
            project.inactive.push_back(service.key);
            continue;
        }
        project.containers.push_back(
            read_container(service, root["services"], project.folder, variables));
        for (const Node& other : service["depends_on"].members())
            if (other["condition"].scalar() == "service_completed_successfully")
                awaited.insert(other.key);
    }
    for (Container& container : project.containers)
        container.runs_once = awaited.contains(container.name);
    sort_by_dependencies(project.containers);
    project.env_file = shared_env_file(project, variables);
    if (!root["include"].is_null())
        project.checks.emplace_back(
            "The files under 'include' were not read. Name each file with --compose.");
    if (!variables.unset().empty())
        project.checks.push_back(fmt::format("These variables are not set, and count as empty: {}.",
                                             fmt::join(variables.unset(), ", ")));
    for (const std::string& name : variables.replaced())
        project.checks.push_back(fmt::format(
            "In the test, ${{{}}} is redeliver's own URL, which leads to the database 'app'.",
            name));
    return project;
}

}  // namespace redeliver::tester::compose
