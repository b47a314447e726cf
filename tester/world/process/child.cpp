#include "tester/world/process/child.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <termios.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <system_error>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/world/process/keeper.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/process_tree.h"

namespace redeliver::tester {
namespace {

constexpr int one_mebibyte = 1 << 20;

std::vector<char*> addresses(std::vector<std::string>& texts) {
    std::vector<char*> all;
    all.reserve(texts.size() + 1);
    for (std::string& text : texts) all.push_back(text.data());
    all.push_back(nullptr);
    return all;
}

std::vector<std::string> environment_with(const std::map<std::string, std::string>& changes,
                                          const std::string& removed_prefix) {
    std::vector<std::string> variables;
    for (const char* const* each = environ; *each != nullptr; ++each) {
        const std::string variable = *each;
        if (!removed_prefix.empty() && variable.starts_with(removed_prefix)) continue;
        if (!changes.contains(variable.substr(0, variable.find('='))))
            variables.push_back(variable);
    }
    for (const auto& [name, value] : changes)
        variables.push_back(fmt::format("{}={}", name, value));
    return variables;
}

std::string read_available(const Descriptor& reader) {
    std::string bytes;
    std::array<char, 65'536> block;
    while (reader.is_open() && bytes.size() < one_mebibyte) {
        const ::ssize_t size = ::read(reader.get(), block.data(), block.size());
        if (size <= 0) break;
        bytes.append(block.data(), static_cast<std::size_t>(size));
    }
    return bytes;
}

}  // namespace

Child::Channel Child::open_pipe() {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0)
        throw NotTestable("cannot open a pipe: " + system_error_text());
    ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
    return {Descriptor(ends[0]), Descriptor(ends[1])};
}

Child::Channel Child::open_terminal() {
    Descriptor master(::posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK));
    std::array<char, 64> name{};
    const bool is_open = master.is_open() && ::unlockpt(master.get()) == 0 &&
                         ::ptsname_r(master.get(), name.data(), name.size()) == 0;
    Descriptor slave(is_open ? ::open(name.data(), O_RDWR | O_NOCTTY | O_CLOEXEC) : -1);
    if (!slave.is_open())
        throw NotTestable("cannot open a pseudo-terminal: " + system_error_text());
    ::termios settings{};
    ::tcgetattr(slave.get(), &settings);
    ::cfmakeraw(&settings);
    ::tcsetattr(slave.get(), TCSANOW, &settings);
    // Loggers that wrap their lines must not separate a key from the rest.
    const ::winsize size = {.ws_row = 50, .ws_col = 1000, .ws_xpixel = 0, .ws_ypixel = 0};
    ::ioctl(slave.get(), TIOCSWINSZ, &size);
    return {std::move(master), std::move(slave)};
}

Child::Child(const Command& command)
    : output_(command.output == Output::terminal ? open_terminal() : open_pipe()),
      errors_(command.output == Output::two_pipes ? open_pipe() : Channel()) {
    sim::ensure(!command.confinement || command.fence,
                "a program in a sandbox has no real network");
    std::vector<std::string> words = command.words;
    std::vector<std::string> variables =
        environment_with(command.environment, command.without_variables);
    const std::vector<char*> word_list = addresses(words);
    const std::vector<char*> variable_list = addresses(variables);
    const Channel& errors = errors_.writer.is_open() ? errors_ : output_;
    std::array<int, 2> ends = {-1, -1};
    const bool has_socket =
        ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) == 0;
    control_ = Descriptor(ends[0]);
    keeper_ = has_socket ? ::fork() : -1;
    if (keeper_ == 0)
        become_keeper(word_list.data(), variable_list.data(), output_.writer.get(),
                      errors.writer.get(), ends[1], command);
    KeeperReport report = {.status = keeper_ < 0 ? errno : EIO};
    ::close(ends[1]);
    while (keeper_ > 0 && ::recv(control_.get(), &report, sizeof report, 0) < 0 && errno == EINTR) {
    }
    program_ = report.pid;
    threads_ = ThreadWatch(keeper_);
    if (report.status == 0) return;
    kill();
    throw NotTestable(fmt::format("cannot start {}: {}", command.words.front(),
                                  std::generic_category().message(report.status)));
}

Child::~Child() { kill(); }

std::string Child::read_output() const { return read_available(output_.reader); }

std::string Child::read_errors() const { return read_available(errors_.reader); }

std::vector<int> Child::descriptors() const {
    return {output_.reader.get(), errors_.reader.get(), end_ ? -1 : control_.get()};
}

std::vector<pid_t> Child::processes() const {
    return keeper_ > 0 ? descendants_of(keeper_) : std::vector<pid_t>();
}

void Child::signal(int number) {
    threads_.forget_sleep();
    const std::vector<pid_t> family = processes();
    if (family.empty()) return;
    // One call for the whole group gives no process the time to notice that another has died.
    if (program_ > 0) ::kill(-program_, number);
    for (const pid_t each : family)
        if (::getpgid(each) != program_) ::kill(each, number);
}

std::optional<Child::End> Child::end() {
    if (end_) return end_;
    KeeperReport report;
    const ::ssize_t size = ::recv(control_.get(), &report, sizeof report, MSG_DONTWAIT);
    if (size < 0) return {};
    // Without a report the keeper was killed, and the program with it.
    end_ = size == 0                  ? End{.signal = SIGKILL}
           : WIFEXITED(report.status) ? End{.code = WEXITSTATUS(report.status)}
                                      : End{.signal = WTERMSIG(report.status)};
    return end_;
}

bool Child::kill() {
    if (keeper_ <= 0) return true;
    if (!end()) {
        signal(SIGSTOP);
        signal(SIGKILL);
        end_ = End{.signal = SIGKILL};
    }
    ::shutdown(control_.get(), SHUT_WR);
    // The keeper exits once it has reaped every descendant.
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{3};
    bool has_exited = false;
    while (!has_exited && std::chrono::steady_clock::now() < deadline) {
        ::pollfd event = {control_.get(), POLLIN, 0};
        constexpr int slice_ms = 100;
        KeeperReport ignored;
        has_exited = ::poll(&event, 1, slice_ms) > 0 &&
                     ::recv(control_.get(), &ignored, sizeof ignored, 0) <= 0;
    }
    ::waitpid(std::exchange(keeper_, 0), nullptr, has_exited ? 0 : WNOHANG);
    return has_exited;
}

Activity Child::activity() const {
    using Doing = ThreadState::Doing;
    Activity activity;
    bool awaits_socket = false;
    for (const auto& [id, doing] : threads_of(processes())) {
        activity.runs |= doing == Doing::running;
        activity.sleeps |= doing == Doing::sleeping && !background_threads_.contains(id);
        activity.threads += doing == Doing::awaiting_a_child ? 0 : 1;
        awaits_socket |= doing == Doing::awaiting_a_socket;
    }
    activity.awaits_one_reply = awaits_socket && activity.threads == 1;
    return activity;
}

void Child::mark_sleepers_as_background() {
    for (const auto& [id, doing] : threads_of(processes()))
        if (doing == ThreadState::Doing::sleeping) background_threads_.insert(id);
}

std::string text(const Child::End& end) {
    if (end.signal == 0) return fmt::format("exit code {}", end.code);
    return fmt::format("signal {} ({})", end.signal, ::strsignal(end.signal));
}

std::string system_error_text() { return std::generic_category().message(errno); }

}  // namespace redeliver::tester
