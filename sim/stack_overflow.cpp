#include "sim/stack_overflow.h"

#include <csignal>
#include <cstdio>
#include <memory>

#include "sim/arena.h"
#include "sim/process.h"

namespace redeliver::sim {

namespace {

struct sigaction before {};

/// Reports a stack overflow, and restores the previous handler. The faulting instruction then runs
/// again and kills the program as usual. Calling fprintf here is acceptable: the program is about
/// to die anyway.
// NOLINTNEXTLINE(misc-const-correctness): the type of a handler.
void name_whose_stack_it_was(int signal, siginfo_t* info, void*) {
    const Process* const who = Process::on_stack();
    if (who != nullptr && who->is_past_stack(info->si_addr))
        std::fprintf(stderr,
                     "%.*s overflowed its stack of %zu KiB at %lld us of simulated time: a large "
                     "local array, or endless recursion?\n",
                     static_cast<int>(who->name().size()), who->name().data(),
                     StackPool::usable_bytes() / 1024,
                     static_cast<long long>(who->now().time_since_epoch().count()));
    sigaction(signal, &before, nullptr);
}

bool handle_signal() {
    sigaction(SIGSEGV, nullptr, &before);
    if (before.sa_handler != SIG_DFL) return false;
    struct sigaction handler {};
    handler.sa_sigaction = name_whose_stack_it_was;
    handler.sa_flags = SA_SIGINFO | SA_ONSTACK;
    return sigaction(SIGSEGV, &handler, nullptr) == 0;
}

/// An alternate stack for the signal handler, which cannot run on the stack that has overflowed.
class SignalStack {
public:
    SignalStack() {
        const stack_t own{.ss_sp = memory_.get(), .ss_flags = 0, .ss_size = bytes};
        sigaltstack(&own, nullptr);
    }
    SignalStack(const SignalStack&) = delete;
    SignalStack& operator=(const SignalStack&) = delete;
    ~SignalStack() {
        const stack_t none{.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0};
        sigaltstack(&none, nullptr);
    }

private:
    static constexpr std::size_t bytes = 65'536;
    std::unique_ptr<char[]> memory_ = std::make_unique<char[]>(bytes);
};

}  // namespace

void name_stack_overflows() {
    static const bool is_ours = handle_signal();
    if (is_ours) {
        const Arena::Scope outside(nullptr);
        [[maybe_unused]] static thread_local const SignalStack stack;
    }
}

}  // namespace redeliver::sim
