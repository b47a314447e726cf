#include "tester/world/stores/programs.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include "tester/durations.h"

#include "tester/world/process/not_testable.h"
#include "tester/world/process/shell_command.h"
#include "tester/world/stores/store.h"

namespace redeliver::tester {
namespace {

/// Programs often print warnings first.
std::string telling_line(const std::string& errors) {
    std::istringstream lines(errors);
    std::string last;
    for (std::string line; std::getline(lines, line);) {
        for (const char* const word : {"ERROR", "FATAL", "error", "Error"})
            if (line.contains(word)) return line;
        if (!line.empty()) last = line;
    }
    return last;
}

}  // namespace

std::string StorePrograms::find(const std::vector<std::string>& names,
                                const std::vector<std::string>& folders) const {
    const char* const path = std::getenv("PATH");
    std::istringstream list(
        fmt::format("{}:/usr/sbin:{}", path == nullptr ? "" : path, fmt::join(folders, ":")));
    for (std::string folder; std::getline(list, folder, ':');)
        for (const std::string& name : names)
            if (std::string file = fmt::format("{}/{}", folder, name);
                !folder.empty() && ::access(file.c_str(), X_OK) == 0)
                return file;
    fail(fmt::format("a private copy needs the program {}: install {}", names.front(), packages_));
}

std::string StorePrograms::run(Child::Command command, std::string_view task) const {
    const std::string name = std::filesystem::path(command.words.front()).filename();
    Printed printed = run_program(std::move(command), name, timing::store_timeout, attend_);
    check_exit(printed, task);
    return std::move(printed.text);
}

void StorePrograms::check_exit(const Printed& printed, std::string_view task) const {
    if (printed.exit_code != 0)
        fail(fmt::format("cannot {}: {}", task,
                         telling_line(printed.errors + printed.text.substr(0, 4096))));
}

void StorePrograms::append_dump(Child::Command command, const PrivateFolder& folder,
                                std::string_view task, std::string& dump) const {
    // Bytes take two digits each, and a server may store its data compressed.
    constexpr std::size_t most_dump_bytes = 3 * most_logged_bytes;
    const std::string name = std::filesystem::path(command.words.front()).filename();
    const std::string path = folder.write("dump.sql", "");
    command.words.insert(command.words.begin(), {"/bin/sh", "-c", R"(exec "$@" >"$0")", path});
    const std::size_t start = dump.size();
    const auto size = [&] { return start + std::filesystem::file_size(path); };
    const auto watch_size = [&] {
        attend_();
        if (size() > most_dump_bytes) check_size(size(), most_logged_bytes);
    };
    check_exit(run_program(std::move(command), name, timing::store_dump_timeout, watch_size), task);
    dump.resize(size());
    if (!std::ifstream(path).read(&dump[start], static_cast<std::streamsize>(dump.size() - start)))
        fail(fmt::format("cannot {}: {}", task, system_error_text()));
    std::filesystem::remove(path);
}

void StorePrograms::load_dump(Child::Command command, const PrivateFolder& folder,
                              const std::string& dump) const {
    const std::string name = std::filesystem::path(command.words.front()).filename();
    const std::string path = folder.write("dump.sql", dump);
    command.words.insert(command.words.begin(),
                         {"/bin/sh", "-c", R"(exec "$@" <"$0" >/dev/null)", path});
    check_exit(run_program(std::move(command), name, timing::store_dump_timeout, attend_),
               "fill the private copy");
    std::filesystem::remove(path);
}

bool StorePrograms::succeeds(Child::Command command) const try {
    run(std::move(command), "");
    return true;
} catch (const NotTestable&) {
    return false;
}

Child::Command StorePrograms::confined(Child::Command command) const {
    if (sandbox_) sandbox_->admit(command, "the private server of " + option_);
    return command;
}

std::unique_ptr<Child> StorePrograms::start(const Child::Command& command,
                                            const std::function<bool()>& is_ready) const {
    auto server = std::make_unique<Child>(command);
    const auto deadline = real_now() + timing::store_timeout;
    std::string output;
    while (!is_ready()) {
        const bool has_ended = server->end().has_value();
        output += server->read_output();
        if (has_ended || real_now() > deadline)
            fail("the private server did not start: " + telling_line(output));
        attend_();
        std::this_thread::sleep_for(timing::store_poll);
    }
    return server;
}

void StorePrograms::check_size(std::size_t bytes, std::size_t limit) const {
    if (bytes > limit)
        fail(fmt::format(
            "found {} MiB of data, expected at most {} MiB: name a smaller database, or fill an "
            "empty one with --set-up",
            (bytes >> 20U) + 1, limit >> 20U));
}

void StorePrograms::fail(const std::string& why) const {
    throw NotTestable(fmt::format("{}: {}", option_, why));
}

std::map<std::string, std::string> settings_in(const std::string& lines, char separator) {
    std::map<std::string, std::string> settings;
    std::istringstream text(lines);
    for (std::string line; std::getline(text, line);)
        if (const std::size_t at = line.find(separator); at != std::string::npos)
            settings[line.substr(0, at)] = line.substr(at + 1);
    return settings;
}

std::set<std::string> socket_paths(const std::string& name,
                                   const std::vector<std::string>& folders) {
    std::set<std::string> paths = bound_socket_paths();
    std::erase_if(paths, [&](const std::string& path) { return !path.ends_with("/" + name); });
    for (const std::string& folder : folders)
        if (folder.starts_with('/')) paths.insert(fmt::format("{}/{}", folder, name));
    return paths;
}

}  // namespace redeliver::tester
