#include "sim/process_pool.h"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "sim/arena.h"
#include "sim/world.h"

namespace redeliver::sim {

ProcessPool::ProcessPool(World& world, StackPool& stacks) : world_(world), stacks_(stacks) {
    constexpr std::size_t typical_count = 32;
    processes_.reserve(typical_count);
}

void ProcessPool::reserve(std::size_t count) {
    while (processes_.size() < count) add_process();
    // Processes are taken from the back, and must get the same indexes as without this call.
    std::ranges::reverse(free_);
}

void ProcessPool::add_process() {
    const auto index = static_cast<std::uint32_t>(processes_.size());
    free_.push_back(processes_.emplace_back(std::make_unique<Process>(world_, index)).get());
}

Process& ProcessPool::spawn(Node& node, Body body) {
    if (free_.empty()) add_process();
    Process& process = *free_.back();
    free_.pop_back();
    ensure(process.is_over_, "only a process that is over is used again");
    process.node_ = node.id;
    process.actor_ = &node;
    process.body_ = std::move(body);
    process.last_step_ = world_.cause();
    process.polled_at_ = Instant::min();
    process.refusals_ = 0;
    process.heeds_end_ = process.returns_once_ = process.has_alarm_ = false;
    process.is_background_ = false;
    process.is_over_ = process.dying_ = process.is_doing_ = process.may_close_ = false;
    process.fiber_.start(stacks_, &Process::run_body, &process);
    node.processes.push_back(&process);
    schedule_wake(process, world_.now());
    return process;
}

void ProcessPool::schedule_wake(Process& process, Instant instant) {
    constexpr Duration soon = std::chrono::milliseconds{200};
    const Agenda::Event event =
        make_event(instant, EventKind::wake, process.index_, ++process.wait_generation_);
    if (instant - world_.now() <= soon) return world_.loop().post(event);
    world_.loop().schedule(event);
}

Agenda::Ticket ProcessPool::begin_wait(Process& process) {
    ++process.wait_generation_;
    return world_.loop().agenda().take_ticket();
}

Agenda::Handle ProcessPool::schedule_deadline(Process& process, Instant instant,
                                              Agenda::Ticket ticket) {
    return world_.loop().agenda().schedule(
        make_event(instant, EventKind::deadline, process.index_, process.wait_generation_), ticket);
}

void ProcessPool::signal(Process& process) {
    world_.loop().post(
        make_event(world_.now(), EventKind::signal, process.index_, process.wait_generation_));
}

void ProcessPool::wake(const Agenda::Event& event) {
    if (is_stale(event)) return;
    resume(*processes_[event.index],
           kind_of(event) == EventKind::signal ? Process::Wake::signal : Process::Wake::timer);
}

void ProcessPool::resume(Process& process, Process::Wake how) {
    process.woken_by_ = how;
    process.end_waiting();
    process.go_on();
    if (process.is_over_ || process.must_continue_) [[unlikely]]
        follow_up(process);
}

void ProcessPool::follow_up(Process& process) {
    Node& node = world_.at(process.node_);
    while (!process.is_over_) {
        if (!std::exchange(process.must_continue_, false)) return;
        world_.injector().apply_pending();
        if (process.is_over_) return;  // The fault has killed the process, and released it.
        if (node.is_paused) {
            node.deferred.push_back(make_event(world_.now(), EventKind::wake, process.index_,
                                               ++process.wait_generation_));
            return;
        }
        world_.set_cause(process.last_step_);
        process.go_on();
    }
    std::erase(node.processes, &process);
    if (const std::exception_ptr failure = release(process)) std::rethrow_exception(failure);
}

std::exception_ptr ProcessPool::release(Process& process) {
    ++process.wait_generation_;
    process.body_ = nullptr;
    free_.push_back(&process);
    return std::exchange(process.failure_, nullptr);
}

void ProcessPool::close_idle(Node& node) {
    // Letting an idle process return is cheaper than killing it, which throws an exception.
    const std::vector<Process*> all = node.processes;
    for (Process* const process : all | std::views::reverse) {
        if (!process->may_close_ && !process->heeds_end_) continue;
        process->dying_ = process->returns_once_ = process->heeds_end_;
        resume(*process, Process::Wake::closing);
    }
}

std::exception_ptr ProcessPool::kill_all(Node& node) {
    const std::vector<Process*> all = std::exchange(node.processes, {});
    std::exception_ptr first_failure;
    // The newest dies first, because it may use objects on the stack of the one that spawned it.
    for (Process* const process : all | std::views::reverse) {
        kill(*process);
        const std::exception_ptr failure = release(*process);
        if (!first_failure) first_failure = failure;
    }
    return first_failure;
}

void ProcessPool::kill(Process& process) {
    process.dying_ = true;
    const StepNumber cause = world_.cause();
    if (Arena::current() == nullptr) {
        process.go_on();
    } else {
        // Unwinding the stack is slow, and the arena frees the memory anyway.
        process.fiber_.abandon();
        process.is_over_ = true;
    }
    world_.set_cause(cause);
    ensure(process.is_over_, "a process that was killed does not block again");
}

std::vector<Sleeper> ProcessPool::sleepers() const {
    std::vector<Sleeper> all;
    world_.loop().agenda().for_each([&](const Agenda::Event& event) {
        const EventKind kind = kind_of(event);
        if ((kind != EventKind::wake && kind != EventKind::deadline) || is_stale(event)) return;
        const Process& process = owner_of(event);
        if (process.is_background_ || (kind == EventKind::deadline && !process.has_alarm_)) return;
        const bool is_working = process.is_doing_ && process.doing_phase_ == CutAt::working;
        all.push_back(
            {event.at, process.polled_at_, is_working ? process.work_began_ : Instant::max()});
    });
    return all;
}

Turn ProcessPool::turn_of(const Agenda::Event& event) const {
    if (is_stale(event)) return {.order = Turn::Order::moot};
    // The highest bit keeps these numbers apart from those of the network's sessions.
    return {Turn::Order::free, owner_of(event).node_, (std::uint64_t{1} << 63) | event.index};
}

std::vector<std::span<std::byte>> ProcessPool::stacks_in_use() const {
    std::vector<std::span<std::byte>> stacks;
    stacks.reserve(processes_.size());
    for (const auto& process : processes_)
        if (process->fiber_.is_started()) stacks.push_back(process->fiber_.stack_in_use());
    return stacks;
}

}  // namespace redeliver::sim
