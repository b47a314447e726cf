#include "sim/process.h"

#ifndef __wasm__
#include <cxxabi.h>
#include <execinfo.h>
#include <unwind.h>
#endif

#include <array>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "sim/ensure.h"
#include "sim/world.h"

namespace redeliver::sim {

namespace {

/// Where a std::exception_ptr lets go of what it holds: from there nothing can be thrown.
extern "C" void release_exception_ptr() asm("_ZNSt15__exception_ptr13exception_ptr10_M_releaseEv");

/// Calls after its death that a process may make before it counts as one that will not die.
constexpr std::uint32_t most_refusals = 1'000;

/// There is no way back out of code that swallows everything, so this is the end of the program.
[[noreturn]] void give_up(const Process& who) {
    std::fprintf(stderr, "%.*s was killed and goes on: %u calls were refused since. It is here:\n",
                 static_cast<int>(who.name().size()), who.name().data(), most_refusals);

#ifndef __wasm__
    std::array<void*, 12> frames{};
    const int count = backtrace(frames.data(), static_cast<int>(frames.size()));
    backtrace_symbols_fd(frames.data(), count, fileno(stderr));
#endif
    std::_Exit(70);
}

}  // namespace

Killed::~Killed() noexcept(false) {
    // Only users' C++ can swallow it, and that does not run in a browser.
#ifndef __wasm__
    if (who_ == nullptr || std::uncaught_exceptions() > 0) return;
    void* const caller = __builtin_return_address(0);
    if (_Unwind_FindEnclosingFunction(caller) == reinterpret_cast<void*>(&release_exception_ptr))
        return;
    Process& who = *who_;
    abi::__cxa_free_exception(this);  // Whoever destroys it does not come back to do so.
    throw Killed{who};
#endif
}

std::string_view Process::name() const { return world_.node(node_).spec.name; }

Instant Process::now() const { return world_.now(); }

WallTime Process::wall_now() const { return world_.wall_now(node_); }

void Process::sleep_for(Duration duration) { sleep_until(now() + duration); }

[[gnu::flatten]] void Process::sleep_until(Instant instant) {
    if (is_refused()) return;
    world_.processes().schedule_wake(*this, std::max(instant, now()));
    if (!world_.fast_path().finish_sleep(*this)) give_way();
}

bool Process::wait_for_signal() {
    polled_at_ = now();
    ++wait_generation_;
    may_close_ = true;
    const Wake woken = park();
    may_close_ = false;
    return woken == Wake::signal;
}

bool Process::wait_for_signal_until(Instant deadline) {
    polled_at_ = now();
    const Agenda::Handle handle = deadline_at(deadline);
    has_alarm_ = true;
    const bool was_signalled = park() == Wake::signal;
    has_alarm_ = false;
    if (was_signalled) world_.loop().agenda().cancel(handle);
    return was_signalled;
}

void Process::wait_until_signalled() {
    polled_at_ = now();
    ++wait_generation_;
    park();
}

void Process::work(OperationKind operation, Subject subject, Duration duration) {
    if (is_refused()) return;
    const Address address{operation, subject, world_.count(subject, operation)};
    doing_ = address;
    is_doing_ = true;
    doing_phase_ = CutAt::working;
    work_began_ = now();
    const Node& node = world_.node(node_);
    const bool is_aimed_at = world_.injector().table().aims_at(address);
    if (is_aimed_at) world_.injector().inject_in_process(*this, address, Point::start);
    if (node.slow_percent != 100) world_.injector().effects().stall(*this, node.trouble);
    sleep_for(world_.injector().effects().slowed(node_, duration / 2));
    if (is_aimed_at) world_.injector().inject_in_process(*this, address, Point::middle);
    sleep_for(world_.injector().effects().slowed(node_, duration - duration / 2));
    if (is_aimed_at) world_.injector().inject_in_process(*this, address, Point::end);
    is_doing_ = false;
}

void Process::die(const Crash& how) {
    world_.injector().crash_soon(node_, how);
    must_continue_ = true;
    park();
    ensure(false, "a process that crashes its node does not go on");
    throw Killed{*this};
}

void Process::spawn(Body body) {
    if (is_refused()) return;
    world_.spawn(node_, std::move(body));
}

void Process::go_on() {
    Process* const outer = std::exchange(current_, this);
    fiber_.resume();
    current_ = outer;
}

void Process::begin_waiting() {
    ensure(current_ == this, "only the process itself waits, and no std::thread that it started");
    last_step_ = world_.cause();
}

void Process::end_waiting() {
    ++wait_generation_;
    world_.set_cause(last_step_);
}

Process::Wake Process::park() {
    if (is_refused()) return Wake::closing;
    begin_waiting();
    return give_way();
}

Process::Wake Process::give_way() {
    fiber_.suspend();
    if (dying_ && !std::exchange(returns_once_, false)) throw Killed{*this};
    return woken_by_;
}

bool Process::refuse() {
    if (++refusals_ > most_refusals) give_up(*this);
    if (std::uncaught_exceptions() == 0) throw Killed{*this};
    return true;
}

Agenda::Handle Process::deadline_at(Instant instant) {
    if (dying_) return {};
    return world_.processes().schedule_deadline(*this, std::max(instant, now()),
                                                world_.processes().begin_wait(*this));
}

void Process::run_body(void* argument) {
    Process& self = *static_cast<Process*>(argument);
    try {
        if (!self.dying_) self.body_(self);
    } catch (const Killed& death) {
        death.who_ = nullptr;  // As it should.
    } catch (...) {
        self.failure_ = std::current_exception();
    }
    self.is_over_ = true;
}

}  // namespace redeliver::sim
