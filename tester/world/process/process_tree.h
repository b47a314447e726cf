#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tester/world/process/descriptor.h"
#include "tester/world/process/system_call.h"

/// What /proc shows of the processes that redeliver has started.
namespace redeliver::tester {

std::vector<pid_t> descendants_of(pid_t pid);

struct ThreadState {
    enum class Doing : std::uint8_t {
        running,
        sleeping,           ///< for a time of its own choosing
        awaiting_a_socket,  ///< exactly one
        awaiting_a_child,   ///< like a shell that has started the worker
        waiting             ///< for anything else, or for something unknown
    };
    pid_t id = 0;
    Doing doing = Doing::waiting;
};

/// Without the thread that the preloaded clock adds.
std::vector<ThreadState> threads_of(const std::vector<pid_t>& processes);

bool has_ended(pid_t process);
bool is_shell(pid_t process);

std::vector<pid_t> children_of(pid_t process, pid_t thread);
/// Whether a thread with this line in its file `syscall` waits for a timeout, for another machine
/// or for a lock that any program may hold.
bool may_end_by_itself(std::string_view system_call);
/// The threads that sleep in a system call which may time out.
std::map<pid_t, SystemCall> timed_waits_of(pid_t process);
bool has_armed_timerfd(pid_t process);
/// Whether a thread is in a blocking read of a socket. Its timeout cannot be seen here.
bool is_reading_socket(pid_t process);
std::vector<pid_t> thread_ids_of(pid_t process);
/// The address of each thread's next instruction. Nothing until all threads have stopped.
std::optional<std::vector<std::uint64_t>> instructions_of_stopped(pid_t process);

struct Mapping {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
};
/// The first range of the process's memory that has this text in its name.
std::optional<Mapping> mapping_of(pid_t process, std::string_view name);

/// What each descriptor leads to: a path, `socket:[1234]` and so on.
std::map<int, std::string> open_files_of(pid_t process);
/// The same open file. It is closed if the system does not allow that.
Descriptor copy_descriptor(pid_t process, int number);
/// The folder with the socket tables of the processes' network namespace.
std::string network_of(const std::vector<pid_t>& processes);

struct TcpSocket {
    /// As `open_files_of` shows it.
    std::string name;
    std::optional<std::chrono::milliseconds> next_keepalive = {};
};
/// The client's end of a loopback connection.
std::optional<TcpSocket> find_tcp_socket(const std::string& network, std::uint16_t client_port,
                                         std::uint16_t server_port);
/// Whether one of the processes has the client's end of a loopback connection. Nothing if that
/// cannot be told.
std::optional<bool> has_connection(const std::vector<pid_t>& processes, std::uint16_t client_port,
                                   std::uint16_t server_port);

}  // namespace redeliver::tester
