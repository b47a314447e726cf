#include "tester/compose/command.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace redeliver::tester::compose {
namespace {

/// Where a path of the container is on this machine. Later mounts hide earlier ones.
std::optional<Path> local_path(const Container& container, const Path& inside) {
    std::optional<Path> found;
    for (const Mount& mount : container.stage.mounts) {
        const Path below = normal(inside).lexically_relative(mount.inside);
        if (below.empty() || *below.begin() == "..") continue;
        const Path local = normal(mount.local / below);
        if (is_file(local) || is_folder(local)) found = local;
    }
    return found;
}

Path working_folder(const Container& container, const Project& project) {
    if (const auto folder = local_path(container, container.stage.workdir)) return *folder;
    return container.build ? container.build->context : project.folder;
}

std::string with_dot(const Path& path) {
    const bool is_clear = path.is_absolute() || *path.begin() == "." || *path.begin() == "..";
    return is_clear ? path.string() : "./" + path.string();
}

/// `./main.py` for `/app/main.py`. Nothing if the word is no path of a copied or mounted file.
std::optional<Text> localised(const Text& word, const Container& container, const Path& folder) {
    const std::string text = word.value();
    if (!word.is_literal() || text == "/" || text.find_first_of("./") == std::string::npos)
        return {};
    const auto local = local_path(container, container.stage.workdir / text);
    if (!local || *local == normal(folder / text)) return {};
    return Text(with_dot(normal(absolute(*local)).lexically_relative(normal(absolute(folder)))));
}

/// The variables of redeliver that would mislead the service. For example, it would listen on
/// `PORT`, while other services call its default port.
std::vector<std::string> misleading_variables(const Container& container, const Project& project) {
    if (container.has_role(Image::Role::server)) return {};
    std::vector<std::string> names = {"PORT"};
    if (project.has_server("postgres")) names.insert(names.end(), {"DATABASE_URL", "PGDATABASE"});
    if (project.has_server("mysql")) names.emplace_back("MYSQL_DATABASE");
    std::erase_if(names, [&](const std::string& name) {
        return project.variable(container, name).has_value();
    });
    return names;
}

/// Leaves out paths that exist only in the image, such as `PATH=/opt/venv/bin`.
std::map<std::string, Text> image_variables(const Container& container, const Path& folder,
                                            Command& command) {
    std::map<std::string, Text> variables;
    std::vector<std::string> left_out;
    for (const auto& [name, value] : container.stage.environment) {
        if (name == "PATH" || container.environment.contains(name)) continue;
        const bool is_image_path =
            value.starts_with('/') && !localised(Text(value), container, folder);
        if (is_image_path || container.stage.from_arguments.contains(name))
            left_out.push_back(name);
        else
            variables[name] = Text(value);
    }
    if (!left_out.empty())
        command.checks.push_back(fmt::format(
            "The Dockerfile also sets {}, from build arguments or to paths in the image.",
            fmt::join(left_out, ", ")));
    return variables;
}

void add_env_file(const EnvFile& file, const Container& container, const Project& project,
                  std::map<std::string, Text>& variables, Command& command) {
    std::vector<std::string> replaced;
    for (const auto& [name, value] : file.values) {
        variables.erase(name);
        if (must_be_copied(name))
            variables[name] = Text(value);
        else if (is_set_by_test(name) && !container.environment.contains(name))
            replaced.push_back(name);
    }
    const bool is_shared = project.env_file && project.env_file->path == file.path;
    const bool is_first = &file == &container.env_files.front();
    if (is_shared && is_first && replaced.empty() && !file.needs_compose) return;
    if (file.suits_shell)
        command.text += fmt::format("set -a && . {} && ", path_word(file.path));
    else if (!is_shared)
        command.checks.push_back(
            fmt::format("It lacks the variables of {}, which a shell cannot read. Quote the "
                        "values, save the file with LF line ends, and draft again.",
                        file.path.string()));
    else if (!replaced.empty())
        command.checks.push_back(fmt::format(
            "It gets redeliver's {}, which leads to the database 'app', and not that of {}.",
            fmt::join(replaced, ", "), file.path.string()));
}

bool reloads(const Text& word) {
    return std::ranges::any_of(fields_of(word.value(), " "), [](const std::string& each) {
        return each == "--reload" || each == "--watch" || each == "nodemon";
    });
}

}  // namespace

std::string path_word(const Path& path) { return Text(with_dot(path)).word(); }

Command environment_of(const Container& container, const Project& project, const Path& folder) {
    Command command;
    std::map<std::string, Text> variables = image_variables(container, folder, command);
    for (const EnvFile& file : container.env_files)
        add_env_file(file, container, project, variables, command);
    for (const auto& [name, value] : container.environment) variables[name] = value;
    if (folder != ".") command.text += fmt::format("cd {} && ", path_word(folder));
    // Unlike the shell, `env` takes names such as `spring.profiles.active`.
    command.text += "env ";
    for (const std::string& name : misleading_variables(container, project))
        command.text += fmt::format("-u {} ", name);
    for (const auto& [name, value] : variables) {
        if (value.escaped() == "${" + name + "}") continue;  // The process inherits it.
        // `API_PREFIX=/app` is no path, even if the code is in /app.
        const bool is_path = value.value().starts_with('/') &&
                             name.find("PREFIX") == std::string::npos &&
                             name.find("URL") == std::string::npos;
        const auto local = is_path ? localised(value, container, folder) : std::nullopt;
        if (local)
            command.checks.push_back(
                fmt::format("{} is {} in the container.", name, value.shown()));
        command.text += fmt::format("{}={} ", Text(name).word(), local.value_or(value).word());
    }
    return command;
}

Command command_of(const Container& container, const Project& project) {
    const Path folder = working_folder(container, project);
    Command command = environment_of(container, project, folder);
    std::vector<Text> process = container.stage.entrypoint;
    process.insert(process.end(), container.stage.command.begin(), container.stage.command.end());
    std::vector<std::string> words;
    if (process.empty() || process.front().value().starts_with('-')) {
        words.emplace_back(missing_command);
        command.checks.emplace_back("Write its command, which only its image knows.");
    } else {
        command.checks.emplace_back(
            "The command must work on this machine, so build the service and install its "
            "packages.");
    }
    if (!container.build && container.known == nullptr)
        command.checks.emplace_back("Add its folder and any entry point of its image.");
    for (const Text& word : process)
        words.push_back(localised(word, container, folder).value_or(word).word());
    if (std::ranges::any_of(process, reloads))
        command.checks.emplace_back(
            "Turn off its reloader, which slows the test and hides crashes.");
    command.text += fmt::to_string(fmt::join(words, " "));
    command.checks.insert(command.checks.end(), container.checks.begin(), container.checks.end());
    return command;
}

}  // namespace redeliver::tester::compose
