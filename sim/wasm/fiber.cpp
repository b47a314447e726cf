// Fibers in WebAssembly, which cannot switch stacks. This file replaces sim/fiber.cpp and
// sim/stack_overflow.cpp.
//
// Binaryen's Asyncify pass rewrites the linked module, so that a call stack can be saved to memory
// (unwound) and entered again (rewound). Only the fiber's own frames are saved: an unwind stops at
// switch_in(). Asyncify cannot save a frame that is in a `catch` or in the cleanup for an
// exception. No built-in system waits there, and suspend() checks that.

#include <cstdint>
#include <cstdlib>
#include <new>
#include <utility>

#include "sim/ensure.h"
#include "sim/fiber.h"
#include "sim/large_stack.h"
#include "sim/stack_overflow.h"

extern "C" {
// libc++abi has this function, but its header does not declare it.
redeliver::sim::ThreadExceptions* thread_exceptions() asm("__cxa_get_globals");
[[clang::import_module("asyncify"), clang::import_name("start_unwind")]] void start_unwind(void*);
[[clang::import_module("asyncify"), clang::import_name("stop_unwind")]] void stop_unwind();
[[clang::import_module("asyncify"), clang::import_name("start_rewind")]] void start_rewind(void*);
[[clang::import_module("asyncify"), clang::import_name("stop_rewind")]] void stop_rewind();
// Declared here, so that the linter can read this file without Emscripten.
std::uintptr_t emscripten_stack_get_current();
// NOLINTNEXTLINE(bugprone-reserved-identifier): Emscripten's name.
void _emscripten_stack_restore(std::uintptr_t pointer);
}

namespace redeliver::sim {

namespace {

constexpr std::uint32_t intact = 0x5ac4'f1be;

/// The low end of a fiber's memory. Its C++ stack grows down towards this.
struct SavedFrames {
    // Asyncify reads these two.
    std::byte* next = bytes;
    std::byte* end = bytes + sizeof bytes;

    std::uintptr_t stack_pointer = 0;
    bool is_suspended = false;
    std::byte bytes[16 * 1024];
    /// There are no guard pages, so an overflow shows only at the next switch.
    std::uint32_t canary = intact;
};

}  // namespace

void name_stack_overflows() {}

// This stack holds only the variables whose address is taken. The rest of each frame is on the
// browser's own stack, which no code can measure. So this one must be small enough to fill first.
// It holds about 530 plain calls of a script, or 260 async ones. With 320 KiB, a worker of Chromium
// overflows first. That still happens with deeply nested JSON, and page/worker.js reports it.
std::size_t large_stack_bytes() { return std::size_t{256} * 1024; }

[[gnu::noinline]] void run_on_large_stack(void (*body)(void*), void* argument) {
    // NOLINTNEXTLINE(misc-const-correctness): the fiber writes to its stack.
    static void* const stack = std::aligned_alloc(16, large_stack_bytes());
    const std::uintptr_t outer = emscripten_stack_get_current();
    _emscripten_stack_restore(reinterpret_cast<std::uintptr_t>(stack) + large_stack_bytes());
    body(argument);
    _emscripten_stack_restore(outer);
}

std::size_t StackPool::usable_bytes() { return std::size_t{128} * 1024; }

StackPool::~StackPool() {
    for (const auto& stack : all_) std::free(static_cast<char*>(stack.sp) - stack.size);
}

boost::context::stack_context StackPool::take() {
    if (!free_.empty()) {
        const auto stack = free_.back();
        free_.pop_back();
        return stack;
    }
    boost::context::stack_context stack;
    stack.size = usable_bytes();
    void* const memory = std::aligned_alloc(16, stack.size);
    if (memory == nullptr) throw std::bad_alloc{};
    stack.sp = static_cast<char*>(memory) + stack.size;
    all_.push_back(stack);
    free_.reserve(all_.capacity());  // So that give_back() does not allocate.
    return stack;
}

// NOLINTNEXTLINE(readability-convert-member-functions-to-static): fiber.cpp uses the members.
void StackPool::restore(const Stock&) { ensure(false, "checkpoints need an arena"); }

void StackPool::give_back(const boost::context::stack_context& stack) { free_.push_back(stack); }

Fiber::~Fiber() { release_stack(); }

void Fiber::start(StackPool& stacks, Body body, void* argument) {
    ensure(self_ == nullptr, "a fiber is started once until its body returns");
    stack_ = stacks.take();
    stacks_ = &stacks;
    body_ = body;
    argument_ = argument;
    auto* const saved = new (static_cast<char*>(stack_.sp) - stack_.size) SavedFrames;
    saved->stack_pointer = reinterpret_cast<std::uintptr_t>(stack_.sp);
    self_ = saved;
}

void Fiber::resume() {
    ensure(self_ != nullptr, "only a started fiber is resumed");
    const ThreadExceptions outer = std::exchange(*thread_exceptions(), {});
    switch_in();
    *thread_exceptions() = outer;
    const auto& saved = *static_cast<SavedFrames*>(self_);
    if (saved.canary != intact) std::abort();
    if (!saved.is_suspended) abandon();
}

// Asyncify does not instrument a function that calls its imports, so switch_in() and suspend() must
// not be inlined into their callers.
[[gnu::noinline]] void Fiber::switch_in() {
    auto& saved = *static_cast<SavedFrames*>(self_);
    const std::uintptr_t outer = emscripten_stack_get_current();
    _emscripten_stack_restore(saved.stack_pointer);
    if (saved.is_suspended) start_rewind(&saved);
    body_(argument_);
    if (saved.is_suspended) stop_unwind();
    _emscripten_stack_restore(outer);
}

// suspend() runs twice for each wait: once to start the unwind, and once at the end of the rewind.
[[gnu::noinline]] void Fiber::suspend() {
    auto& saved = *static_cast<SavedFrames*>(self_);
    saved.is_suspended = !saved.is_suspended;
    if (!saved.is_suspended) return stop_rewind();
    const ThreadExceptions& exceptions = *thread_exceptions();
    if (exceptions.caught != nullptr || exceptions.uncaught > 0) std::abort();
    saved.stack_pointer = emscripten_stack_get_current();
    start_unwind(&saved);
}

void Fiber::abandon() {
    self_ = nullptr;
    release_stack();
}

void Fiber::release_stack() {
    if (stacks_ == nullptr) return;
    stacks_->give_back(stack_);
    stacks_ = nullptr;
}

}  // namespace redeliver::sim
