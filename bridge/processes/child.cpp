#include "bridge/processes/child.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <sstream>
#include <system_error>
#include <utility>

#include <fmt/format.h>

namespace redeliver::bridge {
namespace {

std::vector<char*> addresses(std::vector<std::string>& texts) {
    std::vector<char*> all;
    all.reserve(texts.size() + 1);
    for (std::string& text : texts) all.push_back(text.data());
    all.push_back(nullptr);
    return all;
}

/// The environment of this process with some variables set otherwise.
std::vector<std::string> environment_with(const std::map<std::string, std::string>& changes) {
    std::vector<std::string> variables;
    for (const char* const* each = environ; *each != nullptr; ++each) {
        const std::string variable = *each;
        if (!changes.contains(variable.substr(0, variable.find('='))))
            variables.push_back(variable);
    }
    for (const auto& [name, value] : changes)
        variables.push_back(fmt::format("{}={}", name, value));
    return variables;
}

/// Takes what a process says, behind what is there.
class OpenFile {
public:
    explicit OpenFile(const std::filesystem::path& path)
        : number_(::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644)) {
        if (number_ < 0)
            throw CannotStart(fmt::format("cannot write {}: {}", path.string(),
                                          std::generic_category().message(errno)));
    }
    ~OpenFile() { ::close(number_); }
    OpenFile(const OpenFile&) = delete;
    OpenFile& operator=(const OpenFile&) = delete;

    int number() const { return number_; }

private:
    int number_;
};

/// What happens in the new process until it is another program. Only calls that are allowed between
/// fork and exec.
[[noreturn]] void become(char* const* words, char* const* variables, int output, int errors,
                         int trouble, pid_t parent) {
    ::setpgid(0, 0);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) ::_exit(1);
    const int nothing = ::open("/dev/null", O_RDONLY);
    ::dup2(nothing, STDIN_FILENO);
    ::dup2(output, STDOUT_FILENO);
    ::dup2(errors, STDERR_FILENO);
    // What this program ignores or blocks is not for others to inherit.
    for (const int each : {SIGPIPE, SIGINT, SIGTERM, SIGHUP}) ::signal(each, SIG_DFL);
    environ = const_cast<char**>(variables);
    ::execvp(words[0], words);
    const int reason = errno;
    [[maybe_unused]] const ::ssize_t told = ::write(trouble, &reason, sizeof reason);
    constexpr int not_found = 127;
    ::_exit(not_found);
}

std::string first_line_of(const std::filesystem::path& path) {
    std::ifstream file(path);
    std::string line;
    std::getline(file, line);
    return line;
}

std::vector<pid_t> numbers_in(const std::string& line) {
    std::istringstream words(line);
    std::vector<pid_t> numbers;
    for (pid_t number = 0; words >> number;) numbers.push_back(number);
    return numbers;
}

std::vector<std::filesystem::path> threads_of(pid_t pid) {
    std::vector<std::filesystem::path> threads;
    std::error_code gone;
    for (std::filesystem::directory_iterator each(fmt::format("/proc/{}/task", pid), gone), end;
         !gone && each != end; each.increment(gone))
        threads.push_back(each->path());
    return threads;
}

/// The process and all that it has started, itself first.
std::vector<pid_t> family_of(pid_t pid) {
    std::vector<pid_t> family = {pid};
    for (std::size_t i = 0; i < family.size(); ++i)
        for (const auto& thread : threads_of(family[i]))
            for (const pid_t child : numbers_in(first_line_of(thread / "children")))
                family.push_back(child);
    return family;
}

bool is_busy_thread(const std::filesystem::path& thread) {
    const std::string line = first_line_of(thread / "stat");
    const auto name_end = line.rfind(')');
    if (name_end == std::string::npos || name_end + 2 >= line.size()) return false;
    const char state = line[name_end + 2];
    if (state == 'R' || state == 'D') return true;
    return first_line_of(thread / "wchan").find("nanosleep") != std::string::npos;
}

/// Of threads that sleep in `poll`, how many connections that is for; `7 0x7ffd… 0x1 0x4e20 …`, the
/// number of the call and its arguments.
bool polls_one(const std::filesystem::path& thread) {
    std::istringstream words(first_line_of(thread / "syscall"));
    std::string number;
    std::string connections;
    std::string count;
    words >> number >> connections >> count;
    return count == "0x1";
}

bool awaits_answer(const std::filesystem::path& thread, const std::string& place) {
    // Which of them a kernel names depends on what its compiler has inlined.
    for (const char* const in_poll : {"poll_schedule_timeout", "do_poll", "do_sys_poll"})
        if (place.starts_with(in_poll)) return polls_one(thread);
    return place == "wait_woken" || place == "sk_wait_data";
}

}  // namespace

Child::Child(const Command& command) {
    std::vector<std::string> words = command.words;
    std::vector<std::string> variables = environment_with(command.environment);
    const std::vector<char*> word_list = addresses(words);
    const std::vector<char*> variable_list = addresses(variables);
    const OpenFile output(command.output);
    const OpenFile errors(command.errors.empty() ? command.output : command.errors);
    std::array<int, 2> trouble{};
    if (::pipe2(trouble.data(), O_CLOEXEC) != 0)
        throw CannotStart("cannot open a pipe: " + std::generic_category().message(errno));
    const pid_t parent = ::getpid();
    pid_ = ::fork();
    if (pid_ == 0)
        become(word_list.data(), variable_list.data(), output.number(), errors.number(), trouble[1],
               parent);
    int reason = pid_ < 0 ? errno : 0;
    ::close(trouble[1]);
    if (pid_ > 0) {
        ::setpgid(pid_, pid_);  // Here too, so that it is done whoever comes first.
        while (::read(trouble[0], &reason, sizeof reason) < 0 && errno == EINTR) {}
    }
    ::close(trouble[0]);
    if (reason == 0) return;
    if (pid_ > 0) kill();
    throw CannotStart(fmt::format("cannot start {}: {}", command.words.front(),
                                  std::generic_category().message(reason)));
}

Child::~Child() { kill(); }

void Child::signal(int number) const {
    if (end_) return;
    const std::vector<pid_t> family = family_of(pid_);
    ::kill(-pid_, number);
    for (const pid_t each : family)
        if (::getpgid(each) != pid_) ::kill(each, number);
}

std::optional<Child::End> Child::end() {
    if (end_) return end_;
    ::siginfo_t ended{};
    // It is left a zombie at first: its number and that of its group stay its own.
    if (::waitid(P_PID, static_cast<::id_t>(pid_), &ended, WEXITED | WNOHANG | WNOWAIT) != 0 ||
        ended.si_pid != pid_)
        return {};
    const bool by_itself = ended.si_code == CLD_EXITED;
    kill();
    end_ = by_itself ? End{.code = ended.si_status} : End{.signal = ended.si_status};
    return end_;
}

void Child::kill() {
    if (end_) return;
    const std::vector<pid_t> family = family_of(pid_);
    ::kill(-pid_, SIGKILL);
    for (const pid_t each : family) ::kill(each, SIGKILL);
    // The others are children of their own parents, and of this program once those are gone.
    for (const pid_t each : family) {
        int status = 0;
        while (::waitpid(each, &status, 0) < 0 && errno == EINTR) {}
    }
    end_ = End{.signal = SIGKILL};
}

bool Child::is_busy() const {
    if (end_) return false;
    for (const pid_t each : family_of(pid_))
        for (const auto& thread : threads_of(each))
            if (is_busy_thread(thread)) return true;
    return false;
}

bool Child::waits_for_one_answer() const {
    if (end_) return false;
    int waiting = 0;
    for (const pid_t each : family_of(pid_))
        for (const auto& thread : threads_of(each)) {
            const std::string place = first_line_of(thread / "wchan");
            if (place == "do_wait") continue;  // A shell, for the worker that it has started.
            if (!awaits_answer(thread, place)) return false;
            ++waiting;
        }
    return waiting == 1;
}

std::string text(const Child::End& end) {
    if (end.signal == 0) return fmt::format("exit code {}", end.code);
    return fmt::format("signal {} ({})", end.signal, ::strsignal(end.signal));
}

std::vector<std::string> last_lines(const std::filesystem::path& output, std::size_t most) {
    constexpr std::streamoff most_bytes = 16'384;
    std::ifstream file(output, std::ios::binary);
    file.seekg(0, std::ios::end);
    const std::streamoff size = file.tellg();
    file.seekg(std::max<std::streamoff>(size - most_bytes, 0));
    std::vector<std::string> lines;
    for (std::string line; std::getline(file, line);)
        if (line.find_first_not_of(" \t\r") != std::string::npos &&
            (lines.empty() || lines.back() != line))
            lines.push_back(line);
    if (lines.size() > most) lines.erase(lines.begin(), lines.end() - static_cast<long>(most));
    return lines;
}

void adopt_orphans() { ::prctl(PR_SET_CHILD_SUBREAPER, 1); }

}  // namespace redeliver::bridge
