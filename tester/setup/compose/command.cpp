#include "tester/setup/compose/command.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/setup/compose/assignments.h"
#include "tester/setup/compose/paths.h"
#include "tester/setup/compose/reloaders.h"

namespace redeliver::tester::compose {
namespace {

/// The variables of redeliver that would mislead the service. For example, it would listen on
/// `PORT`, while other services call its default port.
std::vector<std::string> misleading_variables(const Container& container, const Project& project) {
    if (container.has_role(Image::Role::server)) return {};
    std::vector<std::string> names = {"PORT"};
    if (project.has_server("postgres")) names.insert(names.end(), {"DATABASE_URL", "PGDATABASE"});
    if (project.has_server("mysql")) names.emplace_back("MYSQL_DATABASE");
    std::erase_if(names, [&](const std::string& name) {
        return container.environment.contains(name) || container.variable(name).has_value();
    });
    return names;
}

/// Leaves out paths that exist only in the image, such as `PATH=/opt/venv/bin`.
std::map<std::string, std::optional<Text>> variables_of(const Container& container,
                                                        const LocalPaths& paths, Command& command) {
    std::map<std::string, std::optional<Text>> variables = container.environment;
    std::vector<std::string> left_out;
    for (const auto& [name, value] : container.stage.environment) {
        if (name == "PATH" || variables.contains(name)) continue;
        if (value.starts_with('/') && !paths.is_mounted(value))
            left_out.push_back(name);
        else
            variables[name] = Text(value);
    }
    if (!left_out.empty())
        command.checks.push_back(fmt::format("The Dockerfile also sets {} to paths in the image.",
                                             fmt::join(left_out, ", ")));
    return variables;
}

/// Translates the paths of the container in a variable. Its checks never show the value.
Text local_value(const std::string& name, const Text& value, const Container& container,
                 const Path& folder, Command& command) {
    LocalPaths paths(container, folder);
    // `API_PREFIX=/app` is no path, even if the code is in /app.
    const std::string plain = value.value();
    const bool is_path =
        plain.starts_with('/') && !name.contains("PREFIX") && !name.contains("URL");
    Text local = !is_path ? value : paths.translated(paths.is_mounted(plain) ? Text(plain) : value);
    if (local.value() != plain)
        command.checks.push_back(
            fmt::format("{} has a local path in place of the container's.", name));
    if (!paths.checks().empty())
        command.checks.push_back(
            fmt::format("If {} is a path, it does not exist on this machine.", name));
    for (const Path& volume : container.volumes)
        if ((local.value() + "/").contains(volume.string() + "/"))
            command.checks.push_back(
                fmt::format("{} names the volume at {}. Replace that with a local folder.", name,
                            volume.string()));
    if (plain.starts_with("sqlite:"))
        command.checks.push_back(fmt::format(R"(Name the file of {} with "sqlite".)", name));
    return local;
}

/// For a program that runs in `folder`.
Command environment_in(const Path& folder, const Container& container, const Project& project,
                       SavedValues& values) {
    Command command;
    const auto variables = variables_of(container, LocalPaths(container, folder), command);
    // Unlike the shell, `env` takes names such as `spring.profiles.active`.
    command.text = "env ";
    std::vector<std::string> unset = misleading_variables(container, project);
    for (const auto& [name, value] : variables)
        if (!value) unset.push_back(name);
    for (const std::string& name : unset) command.text += fmt::format("-u {} ", Text(name).word());
    for (const auto& [name, value] : variables) {
        // The process inherits that one.
        if (!value || value->escaped() == "${" + name + "}") continue;
        const Text local = local_value(name, *value, container, folder, command);
        if (turns_on_reloader(name, value->value()))
            command.checks.push_back(fmt::format("Remove {}, which turns on a reloader.", name));
        command.text += fmt::format("{}={} ", Text(name).word(), values.save(name, local).word());
    }
    return command;
}

std::string change_to(const Path& folder) {
    return folder == "." ? "" : fmt::format("cd {} && ", path_word(folder));
}

}  // namespace

Command environment_of(const Container& container, const Project& project, SavedValues& values) {
    return environment_in(".", container, project, values);
}

std::string context_of(const Container& container, const Project& project, SavedValues& values) {
    const Path folder = LocalPaths::working_folder(container, project);
    return change_to(folder) + environment_in(folder, container, project, values).text;
}

Command command_of(const Container& container, const Project& project, SavedValues& values) {
    const Path folder = LocalPaths::working_folder(container, project);
    LocalPaths paths(container, folder);
    Command command = environment_in(folder, container, project, values);
    command.text.insert(0, change_to(folder));

    const std::vector<Text> process = paths.process();
    const bool lacks_command = process.empty() || process.front().value().starts_with('-');
    if (lacks_command) {
        command.text += fmt::format("{}{}", missing_command, process.empty() ? "" : " ");
        command.checks.emplace_back(
            "Write its command, which only its image knows, or remove the service.");
    }
    if (!container.build && container.known == nullptr)
        command.checks.emplace_back("Add its folder and any entry point of its image.");
    for (std::string& check : paths.checks()) command.checks.push_back(std::move(check));
    const Command plain = without_reloaders(process);
    command.text += save_assignments(plain.text, values);
    command.checks.insert(command.checks.end(), plain.checks.begin(), plain.checks.end());
    command.checks.insert(command.checks.end(), container.checks.begin(), container.checks.end());
    // Every service gets this one, so it must not hide the others.
    if (!lacks_command) command.checks.emplace_back("Build it, and install its packages here.");
    return command;
}

}  // namespace redeliver::tester::compose
