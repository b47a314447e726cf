#include "tester/setup/compose/paths.h"

#include <algorithm>
#include <fstream>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace redeliver::tester::compose {
namespace {

bool is_there(const Path& path) {
    std::error_code error;
    return exists(path, error);
}

std::string with_dot(const Path& path) {
    const bool is_clear = path.is_absolute() || *path.begin() == "." || *path.begin() == "..";
    return is_clear ? path.string() : "./" + path.string();
}

/// The absolute paths in a command or a script. The slashes of a URL start none.
std::vector<std::string_view> absolute_paths_in(std::string_view text, bool is_start) {
    constexpr std::string_view before = " \t\n='\"(,;&|<>";
    std::vector<std::string_view> paths;
    for (std::size_t at = text.find('/'); at != std::string_view::npos;
         at = text.find('/', at + 1)) {
        if (at == 0 ? !is_start : !before.contains(text[at - 1])) continue;
        const std::string_view path =
            text.substr(at, text.find_first_of(" \t\n'\"),;&|<>:$", at) - at);
        if (path.size() > 1 && path[1] != '/') paths.push_back(path);
        at += path.size() - 1;
    }
    return paths;
}

/// Empty for a file that cannot be read.
std::string start_of(const Path& file) {
    constexpr std::size_t most = 65'536;
    std::string text(most, '\0');
    std::ifstream in(file, std::ios::binary);
    text.resize(static_cast<std::size_t>(in.read(text.data(), most).gcount()));
    return text;
}

}  // namespace

std::string path_word(const Path& path) { return Text(with_dot(path)).word(); }

Path LocalPaths::working_folder(const Container& container, const Project& project) {
    const Stage& stage = container.stage;
    if (const auto folder = mounted_path(stage.mounts, stage.workdir); folder && is_folder(*folder))
        return *folder;
    // With `./src/shop` at `/code/shop`, the folder `/code` is `./src`.
    for (const Mount& mount : stage.mounts | std::views::reverse) {
        Path local = mount.local;
        Path inside = mount.inside;
        if (!is_folder(local) || entries_of(local).empty()) continue;
        while (inside != stage.workdir && inside.has_filename() &&
               inside.filename() == local.filename()) {
            inside = inside.parent_path();
            local = local.parent_path();
        }
        if (inside == stage.workdir && inside != "/") return normal(local);
    }
    return container.build ? container.build->context : project.folder;
}

std::optional<Path> LocalPaths::local_path(const std::string& path) const {
    if (auto local = mounted_path(container_.stage.mounts, path)) return local;
    const Path& workdir = container_.stage.workdir;
    if (workdir == "/") return {};
    return mounted_path({{folder_, workdir}}, path);
}

std::string LocalPaths::relative(const Path& local) const {
    return with_dot(normal(absolute(local)).lexically_relative(normal(absolute(folder_))));
}

Text LocalPaths::translated_path(const std::string& path, bool changes_folder) {
    const std::optional<Path> local = local_path(path);
    if (!local) {
        if (!is_there(path) && !path.starts_with("/dev/")) unknown_.insert(path);
        return Text(path);
    }
    const std::string text = relative(*local) + (path.ends_with('/') ? "/" : "");
    if (!is_there(*local)) missing_.insert(text);
    return changes_folder ? Text::reference("${PWD}", ".").append("/" + text) : Text(text);
}

Text LocalPaths::translated_literal(std::string_view text, bool is_start) {
    const bool changes_folder = std::ranges::count(fields_of(text, " \n;("), "cd") > 0;
    Text result;
    std::size_t done = 0;
    for (const std::string_view path : absolute_paths_in(text, is_start)) {
        const auto at = static_cast<std::size_t>(path.data() - text.data());
        result.append(text.substr(done, at - done))
            .append(translated_path(std::string(path), changes_folder));
        done = at + path.size();
    }
    return result.append(text.substr(done));
}

Text LocalPaths::translated(const Text& text) {
    const std::string word = text.value();
    // A mount may have put the file of a relative path elsewhere.
    if (text.is_literal() && !word.starts_with('/') &&
        word.find_first_of("./") != std::string::npos)
        if (const auto local =
                mounted_path(container_.stage.mounts, container_.stage.workdir / word);
            local && is_there(*local) && *local != normal(folder_ / word))
            return Text(relative(*local));
    return text.with_literals(
        [&](std::string_view part, bool is_start) { return translated_literal(part, is_start); });
}

Text LocalPaths::program(const Text& word) {
    const Path path = word.value();
    if (!word.is_literal()) return word;
    if (!path.has_parent_path())
        for (const Mount& mount : container_.stage.mounts)
            if (mount.inside.filename() == path && mount.inside.parent_path().filename() == "bin")
                return Text(relative(mount.local));
    const auto local = mounted_path(container_.stage.mounts, path);
    const bool is_installed = path.is_absolute() && path.parent_path().filename() == "bin" &&
                              !is_there(local.value_or(path));
    if (!is_installed) return translated(word);
    checks_.push_back(fmt::format("It runs {} from your PATH in place of {}.",
                                  path.filename().string(), path.string()));
    return Text(path.filename().string());
}

bool LocalPaths::is_script(const Text& word) const {
    const Path file = normal(folder_ / word.value());
    return word.is_literal() && !word.value().starts_with('/') && is_file(file) &&
           (file.extension() == ".sh" || start_of(file).starts_with("#!"));
}

std::string LocalPaths::look_at_script(const Text& word) {
    if (!is_script(word)) return {};
    const Path file = normal(folder_ / word.value());
    const std::string text = start_of(file);
    const bool has_interpreter = text.starts_with("#!");

    std::set<std::string> paths;
    for (const std::string_view path : absolute_paths_in(text, true))
        if (is_mounted(std::string(path))) paths.emplace(path);
    if (!paths.empty())
        checks_.push_back(fmt::format("{} uses paths of the container: {}.", word.value(),
                                      fmt::join(paths | std::views::take(5), ", ")));

    using std::filesystem::perms;
    std::error_code error;
    if ((status(file, error).permissions() & perms::owner_exec) != perms::none) return {};
    std::vector<std::string> words = fields_of(text.substr(0, text.find('\n')), "#! \t\r");
    std::erase_if(words, [](const std::string& each) {
        return each.ends_with("/env") || each.starts_with('-');
    });
    return has_interpreter && !words.empty() ? Path(words.front()).filename().string() : "sh";
}

std::vector<Text> LocalPaths::process() {
    std::vector<Text> result;
    // An entry point that is a script usually ends by running the command.
    bool runs_command = true;
    for (const std::vector<Text>* const part :
         {&container_.stage.entrypoint, &container_.stage.command})
        for (const Text& word : *part) {
            const bool is_program = &word == &part->front() && runs_command;
            Text local = is_program ? program(word) : translated(word);
            const std::string interpreter = look_at_script(local);
            if (is_program && !interpreter.empty()) result.emplace_back(interpreter);
            if (is_program) runs_command = is_script(local);
            result.push_back(std::move(local));
        }
    return result;
}

std::vector<std::string> LocalPaths::checks() const {
    std::vector<std::string> all = checks_;
    if (!missing_.empty())
        all.push_back(fmt::format("These paths do not exist yet: {}.", fmt::join(missing_, ", ")));
    if (!unknown_.empty())
        all.push_back(fmt::format("If these are paths of the container, replace them: {}.",
                                  fmt::join(unknown_, ", ")));
    return all;
}

}  // namespace redeliver::tester::compose
