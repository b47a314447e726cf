#include "cli/own/apart.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <string_view>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "explore/trial/trial.h"
#include "scenarios/format/codec.h"
#include "scenarios/own/own_kind.h"
#include "sim/process.h"

// The coverage dump and the leak check normally run at exit. The child skips exit handlers (it
// calls _Exit), so it calls these two itself if they are linked in.
// NOLINTBEGIN(bugprone-reserved-identifier)
extern "C" {
void __gcov_dump() __attribute__((weak));
int __lsan_do_recoverable_leak_check() __attribute__((weak));
}
// NOLINTEND(bugprone-reserved-identifier)

namespace redeliver::own {

namespace {

/// The exit code with which redeliver ends a faulty program after printing what went wrong.
constexpr int explained_exit = 70;

/// A fixed-size string for shared memory, which the parent can read after the child has died.
template <std::size_t size>
struct Note {
    std::uint32_t length = 0;
    std::array<char, size> letters{};

    /// Stores an empty string if `text` does not fit, because a truncated case file is useless.
    void write(std::string_view text) {
        length = 0;
        if (text.size() > size) return;
        std::ranges::copy(text, letters.begin());
        length = static_cast<std::uint32_t>(text.size());
    }
    std::string read() const { return {letters.data(), length}; }
};

/// The memory that the parent and the child share.
struct Board {
    Note<256> who;
    std::int64_t at = 0;
    std::uint64_t trials = 0;
    std::uint64_t failed_trial = 0;
    Note<(1u << 26)> wanted;  // The case file for `nth_trial`. Untouched pages cost no memory.
};

Board* board = nullptr;
std::array<struct sigaction, NSIG> handlers_before{};

void note(const sim::Process* who) {
    if (who == nullptr) return;
    board->who.write(who->name());
    board->at = who->now().time_since_epoch().count();
}

void note_whose_turn_it_is() { note(sim::Process::current()); }

/// Notes which simulated process was running, and restores the previous signal handler. After a
/// hardware fault such as SIGSEGV, the instruction runs again, and that handler then gets the
/// signal.
// NOLINTNEXTLINE(misc-const-correctness): the type of a handler.
void note_signal(int signal, siginfo_t* info, void*) {
    const sim::Process* const host = sim::Process::on_stack();
    const bool has_overflowed =
        signal == SIGSEGV && host != nullptr && host->is_past_stack(info->si_addr);
    note(has_overflowed ? host : sim::Process::current());
    sigaction(signal, &handlers_before[static_cast<std::size_t>(signal)], nullptr);
}

void note_deaths() {
    std::atexit(note_whose_turn_it_is);
    for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT}) {
        struct sigaction handler {};
        handler.sa_sigaction = note_signal;
        handler.sa_flags = SA_SIGINFO | SA_ONSTACK;
        sigaction(signal, &handler, &handlers_before[static_cast<std::size_t>(signal)]);
    }
}

void write_all(int descriptor, std::string_view text) {
    while (!text.empty()) {
        const ssize_t written = ::write(descriptor, text.data(), text.size());
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return;
        text.remove_prefix(static_cast<std::size_t>(written));
    }
}

[[noreturn]] void do_work(const std::function<std::string()>& work,
                          const std::function<bool()>& has_failed, int answer) {
    note_deaths();
    const bool is_heeded = has_failed && !has_failed();
    const auto note_failure = [&] {
        if (is_heeded && board->failed_trial == 0 && has_failed())
            board->failed_trial = board->trials;
    };
    listen_to_trials([&](const scenarios::Scenario&, const scenarios::Plan&, std::uint64_t) {
        note_failure();
        ++board->trials;
    });
    const std::string text = work();
    note_failure();
    if (__lsan_do_recoverable_leak_check != nullptr && __lsan_do_recoverable_leak_check() != 0)
        std::_Exit(explained_exit);
    write_all(answer, text);
    std::cout.flush();
    std::fflush(nullptr);
    if (__gcov_dump != nullptr) __gcov_dump();
    std::_Exit(0);
}

[[noreturn]] void write_trial(const std::function<std::string()>& work, std::uint64_t number) {
    const int nowhere = ::open("/dev/null", O_WRONLY | O_CLOEXEC);
    ::dup2(nowhere, STDOUT_FILENO);
    ::dup2(nowhere, STDERR_FILENO);
    std::uint64_t trials = 0;
    listen_to_trials(
        [&](const scenarios::Scenario& scenario, const scenarios::Plan& plan, std::uint64_t seed) {
            if (++trials < number) return;
            board->wanted.write(write_case(explore::make_case(scenario, plan, seed, {})));
            std::_Exit(0);
        });
    work();
    std::_Exit(0);
}

/// A pipe that closes both of its ends when it is destroyed.
class Pipe {
public:
    Pipe() {
        if (::pipe2(ends_.data(), O_CLOEXEC) != 0)
            throw std::system_error(errno, std::generic_category(),
                                    "cannot create a pipe for a check");
    }
    Pipe(const Pipe&) = delete;
    Pipe& operator=(const Pipe&) = delete;
    ~Pipe() {
        close_end(0);
        close_end(1);
    }
    int reading() const { return ends_[0]; }
    int writing() const { return ends_[1]; }
    void close_writing() { close_end(1); }

private:
    void close_end(std::size_t end) {
        if (ends_[end] >= 0) ::close(ends_[end]);
        ends_[end] = -1;
    }
    std::array<int, 2> ends_{-1, -1};
};

/// Reads `answer` into `text` and `errors` into `said`, until both pipes are closed. Output on
/// `errors` is also forwarded to stderr at once.
void read_all(int answer, std::string& text, int errors, std::string& said) {
    std::array<pollfd, 2> ends = {{{answer, POLLIN, 0}, {errors, POLLIN, 0}}};
    std::array<char, 65'536> buffer{};
    while (ends[0].fd >= 0 || ends[1].fd >= 0) {
        if (::poll(ends.data(), ends.size(), -1) < 0 && errno != EINTR) return;
        for (pollfd& end : ends) {
            if (end.fd < 0 || end.revents == 0) continue;
            const ssize_t size = ::read(end.fd, buffer.data(), buffer.size());
            if (size < 0 && errno == EINTR) continue;
            if (size <= 0) {
                end.fd = -1;  // poll() ignores negative descriptors.
                continue;
            }
            const std::string_view read(buffer.data(), static_cast<std::size_t>(size));
            (end.fd == answer ? text : said).append(read);
            if (end.fd == errors) write_all(STDERR_FILENO, read);
        }
    }
}

/// The last line of the child's stderr. If a sanitizer has reported a runtime error, returns the
/// line with that error instead.
std::string last_words(std::string_view text) {
    const std::size_t reason = text.rfind(": runtime error: ");
    if (reason != std::string_view::npos) text = text.substr(0, text.find('\n', reason));
    while (!text.empty() && text.back() == '\n') text.remove_suffix(1);
    const std::size_t before = text.rfind('\n');
    return std::string(before == std::string_view::npos ? text : text.substr(before + 1));
}

std::string how_it_ended(int status) {
    if (WIFEXITED(status)) return fmt::format("exit code {}", WEXITSTATUS(status));
    const char* const name = ::sigabbrev_np(WTERMSIG(status));
    return fmt::format("SIG{}", name == nullptr ? "?" : name);
}

/// Maps the shared `board` for the lifetime of this object.
class Shared {
public:
    Shared() {
        void* const memory = ::mmap(nullptr, sizeof(Board), PROT_READ | PROT_WRITE,
                                    MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
        if (memory == MAP_FAILED)
            throw std::system_error(errno, std::generic_category(),
                                    "cannot map memory for a check");
        board = static_cast<Board*>(memory);  // Zeroed memory is a valid, empty Board.
    }
    Shared(const Shared&) = delete;
    Shared& operator=(const Shared&) = delete;
    ~Shared() { ::munmap(std::exchange(board, nullptr), sizeof(Board)); }
};

/// Forks, and returns 0 in the child as fork() does. The child is killed if its parent dies.
pid_t fork_child() {
    std::fflush(nullptr);  // Else both processes would write what is buffered.
    const pid_t parent = ::getpid();
    const pid_t child = ::fork();
    if (child < 0)
        throw std::system_error(errno, std::generic_category(),
                                "cannot start a process for a check");
    if (child == 0) {
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (::getppid() != parent) std::_Exit(0);
    }
    return child;
}

int wait_for(pid_t child) {
    int status = 0;
    while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {}
    return status;
}

}  // namespace

bool can_use_subprocess() {
    std::ifstream status("/proc/self/status");
    for (std::string line; std::getline(status, line);)
        if (line.starts_with("TracerPid:") && line.find_first_of("123456789") != std::string::npos)
            return false;
    std::error_code error;
    const std::filesystem::directory_iterator threads("/proc/self/task", error);
    return !error && std::distance(begin(threads), end(threads)) == 1;
}

SubprocessResult run_in_subprocess(const std::function<std::string()>& work,
                                   const std::function<bool()>& has_failed) {
    const Shared shared;
    Pipe answer;
    Pipe errors;
    const pid_t child = fork_child();
    if (child == 0) {
        ::dup2(errors.writing(), STDERR_FILENO);
        do_work(work, has_failed, answer.writing());
    }
    answer.close_writing();
    errors.close_writing();
    SubprocessResult apart;
    std::string said;
    read_all(answer.reading(), apart.text, errors.reading(), said);
    const int status = wait_for(child);
    apart.trials = board->trials;
    apart.failed_trial = board->failed_trial;
    // Exit code 0 without a result is a death too: the code under test has called exit(0).
    if (!WIFEXITED(status) || WEXITSTATUS(status) != 0 || apart.text.empty())
        apart.death =
            Death{.how = how_it_ended(status),
                  .who = board->who.read(),
                  .at = sim::Instant{sim::Duration{board->at}},
                  .last_words = last_words(said),
                  .is_explained = WIFEXITED(status) && WEXITSTATUS(status) == explained_exit};
    return apart;
}

std::string nth_trial(const std::function<std::string()>& work, std::uint64_t number) {
    const Shared shared;
    const pid_t child = fork_child();
    if (child == 0) write_trial(work, number);
    wait_for(child);
    return board->wanted.read();
}

}  // namespace redeliver::own
