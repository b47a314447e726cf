// Replaces the global `operator new` and `operator delete`, so that they use the current Arena.
// This file is not part of any library, so that users' programs keep their own allocator.

#include <cstdlib>
#include <new>

#include "sim/arena.h"

using redeliver::sim::Arena;

namespace {

[[gnu::noinline]] void* from_heap(std::size_t bytes) {
    if (void* const memory = std::malloc(bytes == 0 ? 1 : bytes)) return memory;
    throw std::bad_alloc{};
}

thread_local int statics_being_made = 0;
thread_local Arena* left_for_statics = nullptr;

void end_of_static() {
    if (--statics_being_made == 0) Arena::enter(left_for_statics);
}

}  // namespace

[[gnu::noinline]] void* operator new(std::size_t bytes) {
    Arena* const arena = Arena::current();
    return arena != nullptr ? arena->allocate(bytes) : from_heap(bytes);
}
void* operator new(std::size_t bytes, const std::nothrow_t&) noexcept {
    try {
        return operator new(bytes);
    } catch (const std::bad_alloc&) {
        return nullptr;
    }
}
void* operator new[](std::size_t bytes) { return operator new(bytes); }

[[gnu::noinline]] void operator delete(void* memory, std::size_t bytes) noexcept {
    if (Arena* const arena = Arena::current()) return arena->release(memory, bytes);
    std::free(memory);
}
void operator delete(void* memory) noexcept { operator delete (memory, std::size_t{0}); }
void operator delete[](void* memory) noexcept { operator delete(memory); }
void operator delete[](void* memory, std::size_t bytes) noexcept { operator delete(memory, bytes); }

// A function-local static outlives the trial that initializes it, so it must allocate from the heap
// and not from the arena. The compiler calls these guard functions around the initialization
// (Itanium C++ ABI, 3.3.3), and the linker's --wrap option redirects the calls here.
// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
extern "C" {

int __real___cxa_guard_acquire(void* guard);
void __real___cxa_guard_release(void* guard);
void __real___cxa_guard_abort(void* guard);

[[gnu::used]] int __wrap___cxa_guard_acquire(void* guard) {
    const int is_to_be_made = __real___cxa_guard_acquire(guard);
    if (is_to_be_made != 0 && statics_being_made++ == 0) left_for_statics = Arena::enter(nullptr);
    return is_to_be_made;
}
[[gnu::used]] void __wrap___cxa_guard_release(void* guard) {
    end_of_static();
    __real___cxa_guard_release(guard);
}
[[gnu::used]] void __wrap___cxa_guard_abort(void* guard) {
    end_of_static();
    __real___cxa_guard_abort(guard);
}
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)
