#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>

namespace redeliver::sim {

/// One contiguous block of memory for everything that a trial allocates. So a trial can be saved
/// and restored as raw bytes (see Checkpoint), and needs no destructors when it ends.
///
/// An arena works only in programs that link `arena_new.cpp`, whose `operator new` allocates from
/// it. Code that runs in an arena may read memory outside it, but must not change that memory.
/// Nothing outside may keep a pointer to what a trial allocates, because a restore overwrites it.
class Arena {
public:
    Arena();
    Arena(const Arena&) = delete;
    Arena& operator=(const Arena&) = delete;
    ~Arena();

    /// Makes this thread allocate from `arena` until the scope ends. Null selects the normal heap.
    class Scope {
    public:
        explicit Scope(Arena* arena) : outer_(enter(arena)) {}
        Scope(const Scope&) = delete;
        Scope& operator=(const Scope&) = delete;
        ~Scope() { enter(outer_); }

    private:
        Arena* outer_;
    };
    static Arena* current() { return current_; }
    /// Makes `arena` the current arena of this thread, and returns the previous one.
    static Arena* enter(Arena* arena) { return std::exchange(current_, arena); }

    /// Whether the arena is usable. False if the program has a different `operator new`, or if the
    /// address space could not be reserved.
    bool serves() const { return serves_; }

    /// Throws std::bad_alloc if the arena is full.
    void* allocate(std::size_t bytes) {
        if (bytes - 1 >= largest_reused) return take_unused(bytes);
        Free*& first = head_->free[(bytes - 1) / grain];
        return first != nullptr ? std::exchange(first, first->next) : take_unused(bytes);
    }
    /// Puts a block on its free list. Large blocks, and those of unknown size (0), are not reused.
    void release(void* memory, std::size_t bytes) {
        if (!holds(memory)) return refuse(memory);
        if (bytes - 1 >= largest_reused) return;
        auto* const block = static_cast<Free*>(memory);
        block->next = std::exchange(head_->free[(bytes - 1) / grain], block);
    }

    /// The bytes in use, including the arena's own bookkeeping.
    std::span<std::byte> used() const { return {reinterpret_cast<std::byte*>(head_), head_->used}; }

private:
    static constexpr std::size_t capacity = std::size_t{256} << 20;  // Reserved address space only.
    static constexpr std::size_t grain = alignof(std::max_align_t);
    static constexpr std::size_t largest_reused = 2048;

    struct Free {
        Free* next;
    };
    /// The allocator's state. It is stored at the start of the arena, so that a checkpoint restores
    /// it too.
    struct alignas(grain) Head {
        std::array<Free*, largest_reused / grain> free{};  // One free list per block size.
        std::size_t used = sizeof(Head);
    };

    bool holds(const void* memory) const {
        return reinterpret_cast<std::uintptr_t>(memory) - reinterpret_cast<std::uintptr_t>(head_) <
               capacity;
    }
    void* take_unused(std::size_t bytes) {
        if (bytes >= capacity - head_->used) overflow();
        const std::size_t whole = bytes == 0 ? grain : (bytes + grain - 1) / grain * grain;
        return reinterpret_cast<std::byte*>(head_) +
               std::exchange(head_->used, head_->used + whole);
    }
    [[noreturn]] static void overflow();
    static void refuse(const void* memory) noexcept;

    Head* head_ = nullptr;
    bool serves_ = false;

    static inline thread_local Arena* current_ = nullptr;
};

}  // namespace redeliver::sim
