#include "cli/io/interruption.h"

#include <array>
#include <atomic>
#include <csignal>
#include <ctime>

#include "explore/trial/trial.h"

namespace redeliver::cli {

namespace {

constexpr std::array ending_signals = {SIGINT, SIGTERM, SIGHUP};

/// The first signal received, or 0. A lock-free atomic, so that the signal handler can write it
/// while trial threads read it.
std::atomic<int> signal_come = 0;
static_assert(std::atomic<int>::is_always_lock_free);

std::atomic<long> first_signal_ms = 0;

void note_signal(int signal) {
    ::timespec now{};
    ::clock_gettime(CLOCK_MONOTONIC, &now);
    const long ms = now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
    if (signal_come == 0) {
        first_signal_ms = ms;
        signal_come = signal;
    } else if (ms - first_signal_ms > 1000) {
        std::signal(signal, SIG_DFL);
        std::raise(signal);
    }
}

void replace(int signal, void (*old_handler)(int), void (*handler)(int)) {
    struct ::sigaction now {};
    if (::sigaction(signal, nullptr, &now) != 0 || now.sa_handler != old_handler) return;
    now.sa_handler = handler;
    now.sa_flags = SA_RESTART;
    ::sigaction(signal, &now, nullptr);
}

}  // namespace

Interruption::Interruption(Hangup hangup) {
    for (const int signal : ending_signals)
        if (signal != SIGHUP || hangup == Hangup::handled) replace(signal, SIG_DFL, note_signal);
}

Interruption::~Interruption() {
    for (const int signal : ending_signals) replace(signal, note_signal, SIG_DFL);
}

bool Interruption::has_come() { return signal_come != 0; }

void Interruption::check() {
    if (has_come()) throw explore::Interrupted();
}

ExitCode Interruption::exit_code() {
    if (signal_come == SIGHUP) return ExitCode::hung_up;
    return signal_come == SIGTERM ? ExitCode::terminated : ExitCode::interrupted;
}

}  // namespace redeliver::cli
