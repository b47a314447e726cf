#pragma once

#include <boost/context/detail/fcontext.hpp>
#include <boost/context/stack_context.hpp>
#include <cstddef>
#include <span>
#include <vector>

namespace redeliver::sim {

/// Stacks for fibers, kept between trials: the first use of a stack costs microseconds of page
/// faults, its reuse almost nothing. Not shared between threads.
///
/// Below every stack lies a megabyte that may not be touched, in every build: an overflow ends the
/// program instead of faking a verdict, also where one local array is larger than a page.
class StackPool {
public:
    StackPool() = default;
    StackPool(const StackPool&) = delete;
    StackPool& operator=(const StackPool&) = delete;
    ~StackPool();

    /// Throws std::bad_alloc when the machine has no more memory or mappings.
    boost::context::stack_context take();
    void give_back(const boost::context::stack_context& stack);

    /// Bytes that one stack may grow to, without what guards it.
    static std::size_t usable_bytes();

    /// Which stacks nobody has, of how many.
    struct Stock {
        std::vector<boost::context::stack_context> free;
        std::size_t made = 0;
    };
    Stock stock() const { return {free_, all_.size()}; }
    /// Those are free that were then, and all that were made since.
    void restore(const Stock& stock);

private:
    std::vector<boost::context::stack_context> all_;
    std::vector<boost::context::stack_context> free_;
};

/// What the C++ runtime knows of the exceptions of a thread, as the C++ ABI for Itanium lays it out
/// (2.2.2).
struct ThreadExceptions {
    void* caught = nullptr;
    unsigned int uncaught = 0;
};

/// A stackful coroutine, which stays on the thread that started it. Only this class switches
/// stacks, so that one place tells the sanitizers.
///
/// Must have finished before it is destroyed: the owner ends it by making its body return.
class Fiber {
public:
    using Body = void (*)(void* argument);

    Fiber() = default;
    Fiber(const Fiber&) = delete;
    Fiber& operator=(const Fiber&) = delete;
    ~Fiber();

    /// Prepares to run `body(argument)`, which must not let an exception out. Runs nothing yet.
    void start(StackPool& stacks, Body body, void* argument);

    /// From the main stack: runs the body until it suspends or returns.
    void resume();

    /// From within the body: goes back to whoever resumed it.
    void suspend();

    /// Ends it where it is suspended: nothing on its stack is destroyed.
    void abandon();

    bool is_started() const { return self_ != nullptr; }

    /// Of one that is suspended: its frames and its registers.
    std::span<std::byte> stack_in_use() const {
        return {static_cast<std::byte*>(self_), static_cast<std::byte*>(stack_.sp)};
    }

    /// Whether this address is in what guards its stack: then somebody needed more of it.
    bool is_past_stack(const void* address) const;

private:
    static void run(boost::context::detail::transfer_t from) noexcept;
    /// Whether a switch has nothing to take care of: no exception, and no sanitizer.
    bool is_plain() const;
    void switch_in();
    void switch_out();
    [[gnu::noinline]] void resume_with_care();
    [[gnu::noinline]] void suspend_with_care();
    [[gnu::noinline]] void release_stack();

    // Boost's bare contexts, which are stack pointers: its `fiber` hides them, and always unwinds.
    boost::context::detail::fcontext_t self_ = nullptr;
    boost::context::detail::fcontext_t caller_ = nullptr;
    Body body_ = nullptr;
    void* argument_ = nullptr;
    StackPool* stacks_ = nullptr;
    boost::context::stack_context stack_;
    ThreadExceptions* exceptions_ = nullptr;
    unsigned int sanitizers_ = 0;
    // What AddressSanitizer and ThreadSanitizer need to follow a switch; unused otherwise.
    void* own_fake_stack_ = nullptr;
    void* caller_fake_stack_ = nullptr;
    const void* caller_bottom_ = nullptr;
    std::size_t caller_size_ = 0;
};

}  // namespace redeliver::sim
