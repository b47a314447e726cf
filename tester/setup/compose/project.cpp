#include "tester/setup/compose/project.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/setup/compose/container.h"
#include "tester/setup/compose/keys.h"

namespace redeliver::tester::compose {
namespace {

bool is_active(const Node& service, Merged& merged) {
    const std::vector<Node>& profiles = service["profiles"].items();
    if (profiles.empty()) return true;
    const std::string* const chosen = merged.scopes.front().variables.find("COMPOSE_PROFILES");
    if (chosen == nullptr) return false;
    for (const std::string& name : fields_of(*chosen, ", "))
        for (const Node& profile : profiles)
            if (name == "*" || name == merged.value_of(profile)) return true;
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

/// Only `service_completed_successfully` says so for certain.
bool seems_to_run_once(const Container& container, const std::vector<Container>& all) {
    const auto is_published = [](const Port& port) { return port.published != 0; };
    if (!container.is_service() || std::ranges::any_of(container.ports, is_published)) return false;
    static const std::set<std::string> words = {"bootstrap", "init",       "migrate",
                                                "migration", "migrations", "migrator",
                                                "prestart",  "seed",       "setup"};
    if (std::ranges::any_of(fields_of(container.name, "-_."),
                            [](const std::string& word) { return words.contains(word); }))
        return true;
    return container.never_restarts && container.ports.empty() &&
           std::ranges::any_of(all, [&](const Container& other) {
               return std::ranges::count(other.depends_on, container.name) > 0;
           });
}

}  // namespace

bool Project::has_server(std::string_view server) const {
    return std::ranges::any_of(containers,
                               [&](const Container& each) { return each.is_server(server); });
}

std::optional<Text> Container::variable(const std::string& key) const {
    if (environment.contains(key)) return environment.at(key);
    if (stage.environment.contains(key)) return Text(stage.environment.at(key));
    return {};
}

std::optional<std::uint16_t> small_number(std::string_view text) {
    std::uint16_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return {};
    return number;
}

std::vector<std::string> chosen_files(const Values& shell, const Path& folder) {
    Variables variables(shell);
    try {
        if (is_file(folder / ".env")) variables.read_dot_env({folder / ".env"});
    } catch (const scenarios::BadInput&) {
        // The file may be meant for another program. If there is a project, reading it says why.
        variables = Variables(shell);
    }
    const std::string* const list = variables.find("COMPOSE_FILE");
    if (list == nullptr || list->empty()) return default_files(folder);
    const std::string* const set = variables.find("COMPOSE_PATH_SEPARATOR");
    const std::string separator = set == nullptr || set->empty() ? ":" : *set;
    std::vector<std::string> files;
    for (std::size_t start = 0; start < list->size();) {
        const std::size_t end = std::min(list->find(separator, start), list->size());
        if (end > start) files.push_back(normal(folder / list->substr(start, end - start)));
        start = end + separator.size();
    }
    return files;
}

Project read_project(const std::vector<std::string>& files, const Values& shell,
                     const Path& first_dot_env) {
    Merged merged = read_merged(files, shell, first_dot_env);
    const Node& root = merged.root;
    const Variables& variables = merged.scopes.front().variables;
    Project project = {.folder = merged.scopes.front().folder, .checks = merged.checks};

    std::set<std::string> awaited;
    for (const Node& service : root["services"].members()) {
        if (!is_active(service, merged)) {
            project.inactive.push_back(service.key);
            continue;
        }
        project.containers.push_back(read_container(service, merged));
        for (const Node& other : service["depends_on"].members())
            if (other["condition"].scalar() == "service_completed_successfully")
                awaited.insert(other.key);
    }
    for (Container& container : project.containers) {
        const bool is_guess =
            !awaited.contains(container.name) && seems_to_run_once(container, project.containers);
        container.runs_once = is_guess || awaited.contains(container.name);
        if (is_guess)
            container.checks.emplace_back(
                "It seems to run once. If it keeps running, make it a service.");
    }
    sort_by_dependencies(project.containers);
    project.copies = variables.copies();

    if (const std::vector<std::string> keys = unused_top_keys(root); !keys.empty())
        project.checks.push_back(
            fmt::format("These keys are not used: {}.", fmt::join(keys, ", ")));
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
