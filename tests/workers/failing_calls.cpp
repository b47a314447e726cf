// Preloaded into redeliver by test_own_failures.py, to stand for a bug at any point of a run.
//
// FAILING_CALL is `ppoll`, or `open` with O_EXCL, which starts each output file. The calls from
// number FAILING_FROM to FAILING_TO throw.
// At exit, the number of calls is written to the file FAILING_COUNT.

#include <dlfcn.h>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <stdexcept>
#include <string>
#include <string_view>

namespace {

std::string variable(const char* name) {
    const char* const value = std::getenv(name);
    return value != nullptr ? value : "";
}

class Calls {
public:
    Calls() = default;
    Calls(const Calls&) = delete;
    Calls(Calls&&) = delete;
    Calls& operator=(const Calls&) = delete;
    Calls& operator=(Calls&&) = delete;
    ~Calls() {
        if (count_ > 0 && ::getpid() == process_)
            std::ofstream(variable("FAILING_COUNT")) << count_;
    }

    void count(std::string_view name) {
        if (!is_redeliver_ || name != name_) return;
        if (count_ == 0) process_ = ::getpid();
        const long number = ++count_;
        if (number >= from_ && number <= to_) throw std::out_of_range("planted bug");
    }

private:
    bool is_redeliver_ = std::string_view(program_invocation_short_name) == "redeliver";
    std::string name_ = variable("FAILING_CALL");
    long from_ = std::stol("0" + variable("FAILING_FROM"));
    long to_ = std::stol("0" + variable("FAILING_TO"));
    std::atomic<long> count_ = 0;
    std::atomic<pid_t> process_ = 0;
};

template <typename Function>
Function* next(const char* name) {
    return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

Calls calls;

}  // namespace

int failing_ppoll(const pollfd* sockets, nfds_t count, const timespec* timeout,
                  const sigset_t* mask) asm("ppoll");
int failing_open(const char* path, int flags, mode_t mode) asm("open");

int failing_ppoll(const pollfd* sockets, nfds_t count, const timespec* timeout,
                  const sigset_t* mask) {
    calls.count("ppoll");
    return next<decltype(failing_ppoll)>("ppoll")(sockets, count, timeout, mask);
}

int failing_open(const char* path, int flags, mode_t mode) {
    if ((flags & O_EXCL) != 0) calls.count("open");
    return next<decltype(failing_open)>("open")(path, flags, mode);
}
