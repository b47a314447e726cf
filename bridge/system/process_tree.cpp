#include "bridge/system/process_tree.h"

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include <fmt/format.h>

namespace redeliver::bridge {
namespace {

namespace fs = std::filesystem;
using Doing = ThreadState::Doing;

std::string first_line_of(const fs::path& path) {
    std::ifstream file(path);
    std::string line;
    std::getline(file, line);
    return line;
}

/// Empty if the process is gone or belongs to another user.
std::vector<fs::path> entries_of(pid_t pid, const char* folder) {
    std::vector<fs::path> entries;
    std::error_code gone;
    for (fs::directory_iterator each(fmt::format("/proc/{}/{}", pid, folder), gone), end;
         !gone && each != end; each.increment(gone))
        entries.push_back(each->path());
    return entries;
}

Doing activity_of(const fs::path& thread) {
    const std::string stat = first_line_of(thread / "stat");
    const auto name_end = stat.rfind(')');
    if (name_end == std::string::npos || name_end + 2 >= stat.size()) return Doing::waiting;
    if (stat[name_end + 2] == 'R' || stat[name_end + 2] == 'D') return Doing::running;
    const std::string place = first_line_of(thread / "wchan");
    // It has woken up between the two reads.
    if (place == "0" && first_line_of(thread / "syscall") == "running") return Doing::running;
    if (place.find("nanosleep") != std::string::npos) return Doing::sleeping;
    if (place == "do_wait") return Doing::awaiting_a_child;
    if (place == "wait_woken" || place == "sk_wait_data") return Doing::awaiting_a_socket;
    // The name of poll depends on what the kernel's compiler has inlined.
    for (const char* const in_poll : {"poll_schedule_timeout", "do_poll", "do_sys_poll"}) {
        if (!place.starts_with(in_poll)) continue;
        // The number of the system call, and then its arguments: `7 0x7ffd0 0x1 0x4e20`.
        std::istringstream words(first_line_of(thread / "syscall"));
        std::string number;
        std::string sockets;
        std::string count;
        words >> number >> sockets >> count;
        if (count == "0x1") return Doing::awaiting_a_socket;
    }
    return Doing::waiting;
}

/// `socket:[1234]`, or empty if no process has the socket open.
std::string socket_name(std::uint16_t client_port, std::uint16_t server_port) {
    for (const char* const table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
        std::ifstream file(table);
        for (std::string line; std::getline(file, line);) {
            std::istringstream row(line);
            std::vector<std::string> cells(10);
            for (std::string& cell : cells) row >> cell;
            if (cells[1].ends_with(fmt::format(":{:04X}", client_port)) &&
                cells[2].ends_with(fmt::format(":{:04X}", server_port)) && cells[9] != "0")
                return fmt::format("socket:[{}]", cells[9]);
        }
    }
    return {};
}

}  // namespace

std::vector<pid_t> descendants_of(pid_t pid) {
    std::vector<pid_t> family = {pid};
    for (std::size_t i = 0; i < family.size(); ++i)
        for (const fs::path& thread : entries_of(family[i], "task")) {
            std::istringstream children(first_line_of(thread / "children"));
            for (pid_t child = 0; children >> child;) family.push_back(child);
        }
    family.erase(family.begin());
    return family;
}

std::vector<ThreadState> threads_of(const std::vector<pid_t>& processes) {
    std::vector<ThreadState> threads;
    for (const pid_t pid : processes)
        for (const fs::path& thread : entries_of(pid, "task"))
            threads.push_back({std::stoi(thread.filename()), activity_of(thread)});
    return threads;
}

std::optional<bool> has_connection(const std::vector<pid_t>& processes, std::uint16_t client_port,
                                   std::uint16_t server_port) {
    const std::string socket = socket_name(client_port, server_port);
    if (socket.empty()) return {};
    bool has_seen_all = true;
    for (const pid_t pid : processes) {
        const std::vector<fs::path> files = entries_of(pid, "fd");
        has_seen_all = has_seen_all && !files.empty();
        for (const fs::path& file : files) {
            std::error_code error;
            if (fs::read_symlink(file, error) == socket) return true;
            has_seen_all = has_seen_all && !error;
        }
    }
    if (!has_seen_all || socket_name(client_port, server_port) != socket) return {};
    return false;
}

}  // namespace redeliver::bridge
