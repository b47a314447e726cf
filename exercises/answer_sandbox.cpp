#include "exercises/answer_sandbox.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <sstream>

#include "sim/ascii.h"
#include "tester/world/sandbox/view_plan.h"

namespace redeliver::exercises {

namespace {

/// Not all of /usr, because checkouts are common in /usr/src. Not all of /etc, which has passwords.
constexpr std::array system_paths = {"/bin",
                                     "/lib",
                                     "/lib64",
                                     "/usr/bin",
                                     "/usr/lib",
                                     "/usr/lib64",
                                     "/usr/libexec",
                                     "/usr/share",
                                     "/usr/local/lib",
                                     "/usr/local/lib64",
                                     "/etc/alternatives",
                                     "/etc/ld.so.cache"};

void show_if_present(const std::string& path, tester::Jail& jail) {
    if (std::error_code ignored; std::filesystem::exists(path, ignored)) jail.shown[path] = path;
}

/// Shows the shared libraries that a program loads from other places than the system's.
void show_libraries_of(const std::string& program, tester::Jail& jail) {
    // This is how `ldd` works. A static program just runs, and prints its version.
    std::istringstream lines(
        tester::run_program(
            {.words = {program, "--version"}, .environment = {{"LD_TRACE_LOADED_OBJECTS", "1"}}},
            program, std::chrono::minutes(1), {})
            .text);
    for (std::string line; std::getline(lines, line);) {
        // Such as `libstdc++.so.6 => /opt/gcc/lib/libstdc++.so.6 (0x7f7545600000)`.
        const std::size_t start = line.find('/');
        const std::size_t end = line.rfind(" (0x");
        if (end == std::string::npos || start > end) continue;
        const std::string source = line.substr(start, end - start);
        const std::string path = std::filesystem::path(source).lexically_normal();
        if (std::ranges::any_of(system_paths,
                                [&](const char* each) { return tester::is_within(path, each); }))
            continue;
        jail.shown[path] = source;
        std::string& folders = jail.environment["LD_LIBRARY_PATH"];
        if (const std::string folder = tester::parent_of(path);
            !fmt::format(":{}:", folders).contains(fmt::format(":{}:", folder)))
            folders += (folders.empty() ? "" : ":") + folder;
    }
}

}  // namespace

std::optional<AnswerSandbox> plan_sandbox(const Language& language) {
    // In a student's folder, a file such as .python-version could choose the interpreter.
    const tester::Printed found = tester::run_shell(
        {.text = fmt::format("cd / && {} {}", language.interpreter, language.prints_own_path),
         .name = std::string(language.interpreter)},
        std::chrono::minutes(1), {});
    if (found.exit_code != 0 || !found.text.starts_with('/')) return {};
    AnswerSandbox sandbox = {
        .interpreter = tester::canonical_path(std::string(sim::trimmed(found.text, "\n"))),
        .jail = {.words = {"/redeliver"}, .folder = "/answer"}};
    tester::Jail& jail = sandbox.jail;
    jail.environment = {{"PATH", "/usr/bin:/bin"}, {"HOME", jail.folder}, {"LANG", "C.UTF-8"}};

    for (const char* const path : system_paths) show_if_present(path, jail);
    const std::string redeliver = std::filesystem::read_symlink("/proc/self/exe");
    jail.shown[jail.words.front()] = redeliver;
    show_libraries_of(redeliver, jail);
    // The rest of a prefix such as ~/.local is the user's own.
    const std::filesystem::path programs = tester::parent_of(sandbox.interpreter);
    if (programs.filename() == "bin")
        for (const char* const name : {"lib", "lib64"})
            show_if_present(programs.parent_path() / name, jail);
    show_if_present(sandbox.interpreter, jail);
    show_libraries_of(sandbox.interpreter, jail);
    return sandbox;
}

std::optional<std::string> folder_that_shows(const AnswerSandbox& sandbox,
                                             const std::string& path) {
    const std::string real = tester::canonical_path(path);
    for (const auto& [inside, source] : sandbox.jail.shown)
        if (tester::is_within(real, tester::canonical_path(source))) return source;
    return {};
}

}  // namespace redeliver::exercises
