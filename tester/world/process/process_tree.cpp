#include "tester/world/process/process_tree.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <climits>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include <fmt/format.h>

#include "tester/world/process/descriptor.h"
#include "tester/world/process/worker_clock_page.h"

namespace redeliver::tester {
namespace {

using Doing = ThreadState::Doing;

/// The start of a file in /proc, without the last line break. Streams are too slow for this.
std::string text_of(const std::string& path) {
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    std::array<char, 4096> block;
    const ::ssize_t size = file.is_open() ? ::read(file.get(), block.data(), block.size()) : 0;
    std::string text(block.data(), static_cast<std::size_t>(std::max<::ssize_t>(size, 0)));
    if (text.ends_with('\n')) text.pop_back();
    return text;
}

/// Their paths. Empty if the process is gone or belongs to another user.
std::vector<std::string> entries_of(pid_t pid, const char* folder) {
    std::vector<std::string> entries;
    const std::string path = fmt::format("/proc/{}/{}/", pid, folder);
    ::DIR* const list = ::opendir(path.c_str());
    if (!list) return entries;
    while (const ::dirent* const entry = ::readdir(list))
        if (entry->d_name[0] != '.') entries.push_back(path + entry->d_name);
    ::closedir(list);
    return entries;
}

pid_t id_of(const std::string& thread) { return std::stoi(thread.substr(thread.rfind('/') + 1)); }

void add_children(const std::string& thread, std::vector<pid_t>& family) {
    const std::string text = text_of(thread + "/children");
    if (text.empty()) return;
    std::istringstream children(text);
    for (pid_t child = 0; children >> child;) family.push_back(child);
}

/// The letter that `ps` shows, or 0 if the thread is gone.
char state_of(const std::string& thread) {
    const std::string stat = text_of(thread + "/stat");
    const auto name_end = stat.rfind(')');
    return name_end != std::string::npos && name_end + 2 < stat.size() ? stat[name_end + 2] : '\0';
}

bool is_running(const std::string& thread) {
    const char state = state_of(thread);
    return state == 'R' || state == 'D';
}

SystemCall system_call_of(const std::string& thread) {
    return SystemCall(text_of(thread + "/syscall"));
}

Doing activity_of(const std::string& thread) {
    if (is_running(thread)) return Doing::running;
    const std::string place = text_of(thread + "/wchan");
    // It has woken up between the two reads.
    if (place == "0" && text_of(thread + "/syscall") == "running") return Doing::running;
    // The keeper is about to let its system call through.
    if (place.contains("seccomp")) return Doing::running;
    if (place.contains("nanosleep")) return Doing::sleeping;
    if (place == "do_wait") return Doing::awaiting_a_child;
    if (place == "wait_woken" || place == "sk_wait_data") return Doing::awaiting_a_socket;
    // The name of poll depends on what the kernel's compiler has inlined.
    for (const char* const in_poll : {"poll_schedule_timeout", "do_poll", "do_sys_poll"}) {
        if (!place.starts_with(in_poll)) continue;
        const SystemCall call = system_call_of(thread);
        if (call.arguments[1] == 1) return Doing::awaiting_a_socket;
        // This is how the preloaded clock sleeps.
        if (call.number == SYS_ppoll && call.arguments[1] == 0) return Doing::sleeping;
    }
    return Doing::waiting;
}

/// `socket:[1234]`, or empty if no process has the socket open.
std::string socket_name(const std::string& network, std::uint16_t client_port,
                        std::uint16_t server_port) {
    const std::optional<TcpSocket> socket = find_tcp_socket(network, client_port, server_port);
    return socket ? socket->name : "";
}

}  // namespace

std::optional<TcpSocket> find_tcp_socket(const std::string& network, std::uint16_t client_port,
                                         std::uint16_t server_port) {
    for (const char* const table : {"/tcp", "/tcp6"}) {
        std::ifstream file(network + table);
        for (std::string line; std::getline(file, line);) {
            std::istringstream row(line);
            std::vector<std::string> cells(10);
            for (std::string& cell : cells) row >> cell;
            if (!cells[1].ends_with(fmt::format(":{:04X}", client_port)) ||
                !cells[2].ends_with(fmt::format(":{:04X}", server_port)) || cells[9] == "0")
                continue;
            TcpSocket socket = {fmt::format("socket:[{}]", cells[9])};
            // The kind of timer, and the hundredths of a second that it has left.
            if (cells[5].starts_with("02:"))
                socket.next_keepalive =
                    std::chrono::milliseconds{10 * std::stoll(cells[5].substr(3), nullptr, 16)};
            return socket;
        }
    }
    return {};
}

std::string network_of(const std::vector<pid_t>& processes) {
    for (const pid_t pid : processes) {
        std::string folder = fmt::format("/proc/{}/net", pid);
        // A process that has ended has no tables.
        if (::access((folder + "/tcp").c_str(), R_OK) == 0) return folder;
    }
    return "/proc/net";
}

std::map<int, std::string> open_files_of(pid_t process) {
    std::map<int, std::string> files;
    for (const std::string& file : entries_of(process, "fd")) {
        std::array<char, PATH_MAX> target;
        const ::ssize_t size = ::readlink(file.c_str(), target.data(), target.size());
        files[id_of(file)].assign(target.data(),
                                  static_cast<std::size_t>(std::max<::ssize_t>(size, 0)));
    }
    return files;
}

Descriptor copy_descriptor(pid_t process, int number) {
    const Descriptor handle(static_cast<int>(::syscall(SYS_pidfd_open, process, 0)));
    return Descriptor(static_cast<int>(::syscall(SYS_pidfd_getfd, handle.get(), number, 0)));
}

std::vector<pid_t> descendants_of(pid_t pid) {
    std::vector<pid_t> family = {pid};
    for (std::size_t i = 0; i < family.size(); ++i)
        for (const std::string& thread : entries_of(family[i], "task"))
            add_children(thread, family);
    family.erase(family.begin());
    return family;
}

std::vector<ThreadState> threads_of(const std::vector<pid_t>& processes) {
    std::vector<ThreadState> threads;
    for (const pid_t pid : processes)
        for (const std::string& thread : entries_of(pid, "task"))
            if (id_of(thread) == pid || text_of(thread + "/comm") != ClockPage::timer_thread)
                threads.push_back({id_of(thread), activity_of(thread)});
    return threads;
}

bool is_shell(pid_t process) {
    std::error_code error;
    const std::string program =
        std::filesystem::read_symlink(fmt::format("/proc/{}/exe", process), error).filename();
    return program == "sh" || program == "dash" || program == "bash" || program == "busybox";
}

bool has_ended(pid_t process) {
    const char state = state_of(fmt::format("/proc/{}", process));
    return state == '\0' || state == 'Z' || state == 'X';
}

std::vector<pid_t> children_of(pid_t process, pid_t thread) {
    std::vector<pid_t> children;
    add_children(fmt::format("/proc/{}/task/{}", process, thread), children);
    return children;
}

bool may_end_by_itself(std::string_view system_call) {
    const SystemCall call(system_call);
    return system_call.starts_with("running") || call.may_time_out() ||
           call.number == SYS_connect || call.number == SYS_flock || call.number == SYS_fcntl;
}

std::map<pid_t, SystemCall> timed_waits_of(pid_t process) {
    std::map<pid_t, SystemCall> waits;
    for (const std::string& thread : entries_of(process, "task"))
        if (const SystemCall call = system_call_of(thread);
            call.may_time_out() && state_of(thread) == 'S')
            waits.emplace(id_of(thread), call);
    return waits;
}

bool has_armed_timerfd(pid_t process) {
    return std::ranges::any_of(open_files_of(process), [&](const auto& file) {
        if (!file.second.ends_with("[timerfd]")) return false;
        const std::string text = text_of(fmt::format("/proc/{}/fdinfo/{}", process, file.first));
        return !text.empty() && !text.contains("it_value: (0, 0)");
    });
}

bool is_reading_socket(pid_t process) {
    const std::map<int, std::string> files = open_files_of(process);
    return std::ranges::any_of(entries_of(process, "task"), [&](const std::string& thread) {
        const SystemCall call = system_call_of(thread);
        const auto file = files.find(static_cast<int>(call.arguments[0]));
        return (call.number == SYS_read || call.number == SYS_recvfrom ||
                call.number == SYS_recvmsg) &&
               file != files.end() && file->second.starts_with("socket:");
    });
}

std::vector<pid_t> thread_ids_of(pid_t process) {
    std::vector<pid_t> threads;
    for (const std::string& thread : entries_of(process, "task")) threads.push_back(id_of(thread));
    return threads;
}

std::optional<std::vector<std::uint64_t>> instructions_of_stopped(pid_t process) {
    std::vector<std::uint64_t> addresses;
    for (const std::string& thread : entries_of(process, "task")) {
        if (state_of(thread) != 'T') return {};
        const std::string call = text_of(thread + "/syscall");
        const auto last = call.rfind(" 0x");
        if (last == std::string::npos) return {};
        addresses.push_back(std::stoull(call.substr(last), nullptr, 16));
    }
    return addresses;
}

std::optional<Mapping> mapping_of(pid_t process, std::string_view name) {
    std::ifstream maps(fmt::format("/proc/{}/maps", process));
    for (std::string line; std::getline(maps, line);)
        if (line.contains(name))
            return Mapping{std::stoull(line, nullptr, 16),
                           std::stoull(line.substr(line.find('-') + 1), nullptr, 16)};
    return {};
}

std::optional<bool> has_connection(const std::vector<pid_t>& processes, std::uint16_t client_port,
                                   std::uint16_t server_port) {
    const std::string network = network_of(processes);
    const std::string socket = socket_name(network, client_port, server_port);
    if (socket.empty()) return {};
    bool has_seen_all = true;
    for (const pid_t pid : processes) {
        const std::vector<std::string> files = entries_of(pid, "fd");
        has_seen_all = has_seen_all && !files.empty();
        for (const std::string& file : files) {
            std::error_code error;
            if (std::filesystem::read_symlink(file, error) == socket) return true;
            has_seen_all = has_seen_all && !error;
        }
    }
    if (!has_seen_all || socket_name(network, client_port, server_port) != socket) return {};
    return false;
}

}  // namespace redeliver::tester
