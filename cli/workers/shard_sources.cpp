#include "cli/workers/shard_sources.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>
#include <sstream>
#include <utility>

#include "cli/io/checksum.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "cli/results/shard.h"
#include "cli/results/shard_folder.h"
#include "cli/workers/test_shard.h"
#include "scenarios/json/printable.h"

namespace redeliver::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view sources_heading = "redeliver shard, started ";

bool is_among(const fs::path& name, std::initializer_list<std::string_view> names) {
    return std::ranges::count(names, name.native()) > 0;
}

bool is_compiled_source(const fs::path& file) {
    return is_among(file.extension(), {".go", ".rs", ".java", ".kt", ".scala", ".cs", ".ts", ".tsx",
                                       ".mts", ".cts", ".c", ".cc", ".cpp", ".h", ".hpp"});
}

bool is_source(const fs::path& file) {
    return is_compiled_source(file) ||
           is_among(file.extension(), {".py", ".js", ".mjs", ".cjs", ".jsx", ".rb", ".php", ".lua",
                                       ".pl", ".ex", ".exs", ".clj", ".sql"}) ||
           is_among(file.filename(), {"requirements.txt", "pyproject.toml", "package.json",
                                      "go.mod", "Cargo.toml", "pom.xml", "Gemfile"});
}

/// Whether the folder holds installed packages or redeliver's copies, which differ between
/// machines.
bool is_installed(const fs::path& folder) {
    const std::string name = folder.filename().string();
    std::error_code ignored;
    return (name.starts_with('.') && name != "." && name != "..") ||
           is_among(name, {"node_modules", "site-packages", changed_files_folder}) ||
           fs::exists(folder / "pyvenv.cfg", ignored);
}

bool is_in_installed_folder(const fs::path& file) {
    for (fs::path folder = file.parent_path(); folder.has_relative_path();
         folder = folder.parent_path())
        if (is_installed(folder)) return true;
    return false;
}

/// Returns the files below the current folder that git does not ignore, and the folders of
/// submodules. Empty without git, and outside a repository.
std::vector<fs::path> files_of_checkout() {
    const char* const command = "git ls-files -z --cached --others --exclude-standard 2>/dev/null";
    // NOLINTNEXTLINE(bugprone-command-processor): the command is a constant.
    std::FILE* const git = ::popen(command, "re");
    if (git == nullptr) return {};
    std::vector<fs::path> files;
    std::string name;
    for (int c = 0; (c = std::fgetc(git)) != EOF;)
        if (c == '\0')
            files.emplace_back(std::exchange(name, {}));
        else
            name += static_cast<char>(c);
    ::pclose(git);
    return files;
}

/// Adds the source files below `folder`, except those in the usual folders of build results.
void add_sources_below(const fs::path& folder, std::set<fs::path>& sources) {
    // The test may run in a home folder.
    constexpr std::size_t most_entries = 50'000;
    std::size_t entries = 0;
    std::error_code error;
    for (fs::recursive_directory_iterator
             each(folder, fs::directory_options::skip_permission_denied, error),
         end;
         !error && each != end && ++entries <= most_entries; each.increment(error)) {
        const fs::path path = each->path().lexically_normal();
        if (std::error_code ignored; !each->is_directory(ignored)) {
            if (is_source(path)) sources.insert(path);
        } else if (is_installed(path) ||
                   is_among(path.filename(), {"build", "dist", "target", "obj", "out"})) {
            each.disable_recursion_pending();
        }
    }
}

/// Returns the words of the test's commands that are the paths of files.
std::set<fs::path> files_in_commands(const TestOptions& options) {
    const tester::Setup& setup = options.setup;
    std::vector<std::string> lines = {setup.publish.value_or(""), setup.prepare.value_or(""),
                                      setup.set_up.value_or("")};
    for (const auto* const list :
         {&options.command, &setup.services, &setup.requests, &setup.flows})
        lines.insert(lines.end(), list->begin(), list->end());
    std::vector<std::string> words = options.command;
    for (std::string& line : lines) {
        std::ranges::replace_if(
            line, [](char c) { return std::string_view("'\"();&|<>=").contains(c); }, ' ');
        std::istringstream in(line);
        for (std::string word; in >> word;) words.push_back(word);
    }
    std::set<fs::path> files;
    for (const std::string& word : words)
        if (std::error_code ignored; fs::is_regular_file(word, ignored))
            files.insert(fs::path(word).lexically_normal());
    return files;
}

/// Returns the files that make up the tested program, and that every checkout of it has alike.
std::set<fs::path> sources_of_program(const TestOptions& options) {
    std::set<fs::path> sources;
    std::error_code ignored;
    const std::vector<fs::path> checkout = files_of_checkout();
    if (checkout.empty()) add_sources_below(".", sources);
    for (const fs::path& path : checkout)
        if (is_source(path) && !is_in_installed_folder(path))
            sources.insert(path);
        else if (fs::is_directory(fs::symlink_status(path, ignored)))
            add_sources_below(path, sources);
    // Two builds of the same sources often differ, as a JAR does in its timestamps. So the results
    // of a build count only if its sources are not here.
    const bool has_build = std::ranges::any_of(sources, is_compiled_source);
    for (const fs::path& file : files_in_commands(options)) {
        const fs::path local = fs::proximate(file, ignored);
        if (local.empty() || *local.begin() == "..") {
            // An interpreter, such as /usr/bin/python3, is no part of the checkout.
            if (is_source(file) && !is_in_installed_folder(file)) sources.insert(file);
        } else if (!is_in_installed_folder(local)) {
            const bool is_program = is_source(local) || local.extension() == ".jar" ||
                                    ::access(local.c_str(), X_OK) == 0;
            if (local.extension() == ".sh" || (is_program && !has_build)) sources.insert(local);
        }
    }
    return sources;
}

}  // namespace

void write_shard_sources(const TestOptions& options) {
    std::string text = fmt::format("{}{}\n", sources_heading, present_time());
    for (const fs::path& path : sources_of_program(options))
        if (std::error_code ignored; fs::is_regular_file(path, ignored))
            if (const auto checksum = checksum_of_file(path))
                text += fmt::format("{:08x} {}\n", *checksum, scenarios::printable(path.string()));
    write_output(fs::path(results_folder(options)) / shard_sources_name, text);
}

void check_shard_sources(const std::vector<fs::path>& folders, Streams& streams) {
    struct Version {
        std::string checksum;
        std::size_t shard;
    };
    // A file that only some shards have is no difference: a machine may have generated it.
    std::map<std::string, Version> versions;
    std::string difference;
    for (std::size_t shard = 1; shard <= folders.size(); ++shard) {
        const fs::path file = folders[shard - 1] / shard_sources_name;
        if (!is_own_file(file))
            throw UsageError(fmt::format(
                "{} is missing or damaged; copy the whole folder of shard {}/{}, or run it again",
                file.string(), shard, folders.size()));
        std::istringstream lines(read_file(file));
        std::string line;
        std::getline(lines, line);
        tell_of_shard_start(shard, folders.size(), line.substr(sources_heading.size()), streams);
        for (std::string checksum; lines >> checksum && std::getline(lines.ignore(), line);) {
            const Version& first =
                versions.try_emplace(line, Version{checksum, shard}).first->second;
            if (first.checksum != checksum && difference.empty())
                difference = fmt::format(
                    "shards {0}/{2} and {1}/{2} tested different versions of {3}; run every shard "
                    "on the same version of your program",
                    first.shard, shard, folders.size(), line);
        }
    }
    if (!difference.empty()) throw UsageError(difference);
}

}  // namespace redeliver::cli
