#include "sim/fiber.h"

#include <cxxabi.h>
#include <sys/mman.h>

#include <cstdint>
#include <memory>
#include <new>
#include <utility>

#include "sim/arena.h"
#include "sim/ensure.h"
#include "sim/large_stack.h"

// They are there in a program that is built with AddressSanitizer, and only there: a user's program
// may be, while this library is not.
extern "C" {
[[gnu::weak]] void __sanitizer_start_switch_fiber(void** save, const void* bottom,
                                                  std::size_t size);
[[gnu::weak]] void __sanitizer_finish_switch_fiber(void* saved, const void** bottom,
                                                   std::size_t* size);
[[gnu::weak]] void __asan_unpoison_memory_region(const volatile void* begin, std::size_t size);
}

namespace redeliver::sim {

namespace {

bool is_sanitized() { return __sanitizer_start_switch_fiber != nullptr; }

/// The stack that is being left keeps its own fake stack in `*save`, or gives it up for good when
/// `save` is null.
void leave_for(void** save, const void* bottom, std::size_t size) {
    if (is_sanitized()) [[unlikely]]
        __sanitizer_start_switch_fiber(save, bottom, size);
}

void arrive_on(void* saved, const void** bottom, std::size_t* size) {
    if (is_sanitized()) [[unlikely]]
        __sanitizer_finish_switch_fiber(saved, bottom, size);
}

/// Addresses, not memory. The odd page keeps the tops of the stacks, where they are busy, apart in
/// the processor's caches.
constexpr std::size_t guard_bytes = (1024 + 4) * 1024;

using boost::context::detail::jump_fcontext;

struct LargeStackCall {
    void (*body)(void*);
    void* argument;
};

void enter_large_stack(boost::context::detail::transfer_t from) {
    const void* bottom = nullptr;
    std::size_t size = 0;
    arrive_on(nullptr, &bottom, &size);
    const auto& call = *static_cast<const LargeStackCall*>(from.data);
    call.body(call.argument);
    leave_for(nullptr, bottom, size);
    jump_fcontext(from.fctx, nullptr);
}

}  // namespace

std::size_t large_stack_bytes() { return std::size_t{2} << 20; }

void run_on_large_stack(void (*body)(void*), void* argument) {
    const std::size_t size = large_stack_bytes();
    thread_local const auto stack = std::make_unique_for_overwrite<std::byte[]>(size);
    LargeStackCall call{body, argument};
    void* fake_stack = nullptr;
    leave_for(&fake_stack, stack.get(), size);
    jump_fcontext(
        boost::context::detail::make_fcontext(stack.get() + size, size, &enter_large_stack), &call);
    arrive_on(fake_stack, nullptr, nullptr);
}

std::size_t StackPool::usable_bytes() {
    // Reserved, not used: a sleeping process touches two or three pages of it. Instrumented frames
    // are several times as large.
    return (is_sanitized() ? 1024 : 256) * 1024;
}

StackPool::~StackPool() {
    for (const auto& stack : all_) munmap(static_cast<char*>(stack.sp) - stack.size, stack.size);
}

boost::context::stack_context StackPool::take() {
    if (!free_.empty()) {
        const auto stack = free_.back();
        free_.pop_back();
        return stack;
    }
    boost::context::stack_context stack;
    stack.size = usable_bytes() + guard_bytes;
    void* const memory =
        mmap(nullptr, stack.size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) throw std::bad_alloc{};
    if (mprotect(memory, guard_bytes, PROT_NONE) != 0) {
        munmap(memory, stack.size);
        throw std::bad_alloc{};
    }
    stack.sp = static_cast<char*>(memory) + stack.size;
    const Arena::Scope outside(nullptr);
    all_.push_back(stack);
    free_.reserve(all_.capacity());  // So that nothing else here allocates.
    return stack;
}

void StackPool::restore(const Stock& stock) {
    free_.assign(all_.rbegin(), all_.rend() - static_cast<std::ptrdiff_t>(stock.made));
    free_.insert(free_.end(), stock.free.begin(), stock.free.end());
}

void StackPool::give_back(const boost::context::stack_context& stack) {
    // What an exception went past may still be marked as somebody's frames.
    if (is_sanitized()) [[unlikely]]
        __asan_unpoison_memory_region(static_cast<char*>(stack.sp) - usable_bytes(),
                                      usable_bytes());
    free_.push_back(stack);
}

Fiber::~Fiber() { release_stack(); }

void Fiber::start(StackPool& stacks, Body body, void* argument) {
    ensure(!self_, "a fiber is started once until its body returns");
    stacks_ = &stacks;
    stack_ = stacks.take();
    exceptions_ = reinterpret_cast<ThreadExceptions*>(abi::__cxa_get_globals());
    sanitizers_ = is_sanitized() ? 1 : 0;
    body_ = body;
    argument_ = argument;
    self_ = boost::context::detail::make_fcontext(stack_.sp, stack_.size, &Fiber::run);
}

// A switch hands over the fiber, and the last one null.
void Fiber::run(boost::context::detail::transfer_t from) noexcept {
    Fiber& self = *static_cast<Fiber*>(from.data);
    arrive_on(nullptr, &self.caller_bottom_, &self.caller_size_);
    self.caller_ = from.fctx;
    self.body_(self.argument_);
    leave_for(nullptr, self.caller_bottom_, self.caller_size_);
    jump_fcontext(self.caller_, nullptr);
}

void Fiber::abandon() {
    self_ = nullptr;
    release_stack();
}

bool Fiber::is_plain() const {
    return (reinterpret_cast<std::uintptr_t>(exceptions_->caught) |
            (exceptions_->uncaught | sanitizers_)) == 0;
}

void Fiber::resume() {
    ensure(static_cast<bool>(self_), "only a started fiber is resumed");
    is_plain() ? switch_in() : resume_with_care();
    if (self_ == nullptr) [[unlikely]]
        release_stack();
}

void Fiber::suspend() { is_plain() ? switch_out() : suspend_with_care(); }

void Fiber::switch_in() {
    const auto back = jump_fcontext(std::exchange(self_, nullptr), this);
    if (back.data != nullptr) self_ = back.fctx;
}

void Fiber::switch_out() { caller_ = jump_fcontext(caller_, this).fctx; }

// C++ keeps exceptions that are caught or fly per thread, so that two fibers which sleep in a
// `catch` would rethrow each other's. So whoever leaves a stack takes its own away meanwhile.
void Fiber::resume_with_care() {
    const ThreadExceptions outer = std::exchange(*exceptions_, {});
    leave_for(&caller_fake_stack_, static_cast<const char*>(stack_.sp) - stack_.size, stack_.size);
    switch_in();
    arrive_on(caller_fake_stack_, nullptr, nullptr);
    *exceptions_ = outer;
}

void Fiber::suspend_with_care() {
    const ThreadExceptions own = std::exchange(*exceptions_, {});
    leave_for(&own_fake_stack_, caller_bottom_, caller_size_);
    switch_out();
    arrive_on(own_fake_stack_, &caller_bottom_, &caller_size_);
    *exceptions_ = own;
}

bool Fiber::is_past_stack(const void* address) const {
    const char* const end = static_cast<const char*>(stack_.sp) - StackPool::usable_bytes();
    const char* const at = static_cast<const char*>(address);
    return stacks_ != nullptr && at < end && at >= end - guard_bytes;
}

void Fiber::release_stack() {
    if (stacks_ == nullptr) return;
    stacks_->give_back(stack_);
    stacks_ = nullptr;
}

}  // namespace redeliver::sim
