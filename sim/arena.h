#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>

namespace redeliver::sim {

/// One stretch of memory for all that a trial allocates. So a trial can be copied as bytes and put
/// back (see Checkpoint), and needs no destructor when it is over.
///
/// It serves in programs that link `arena_new.cpp`, whose `operator new` asks it. Code that runs in
/// an arena may read what lies outside, but changes nothing there, and nothing outside points in.
class Arena {
public:
    Arena();
    Arena(const Arena&) = delete;
    Arena& operator=(const Arena&) = delete;
    ~Arena();

    /// While it lives, this thread allocates from the arena; from the heap for null.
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
    /// Returns the one before.
    static Arena* enter(Arena* arena) { return std::exchange(current_, arena); }

    /// False where `operator new` is another, or the machine has not given the addresses.
    bool serves() const { return serves_; }

    /// Throws std::bad_alloc when it is full.
    void* allocate(std::size_t bytes) {
        if (bytes - 1 >= largest_reused) return take_unused(bytes);
        Free*& first = head_->free[(bytes - 1) / grain];
        return first != nullptr ? std::exchange(first, first->next) : take_unused(bytes);
    }
    /// What is large, or of unknown size (0), is not used again.
    void release(void* memory, std::size_t bytes) {
        if (!holds(memory)) return refuse(memory);
        if (bytes - 1 >= largest_reused) return;
        auto* const block = static_cast<Free*>(memory);
        block->next = std::exchange(head_->free[(bytes - 1) / grain], block);
    }

    /// All that it holds and knows.
    std::span<std::byte> used() const { return {reinterpret_cast<std::byte*>(head_), head_->used}; }

private:
    static constexpr std::size_t capacity = std::size_t{256} << 20;  // Addresses, not memory.
    static constexpr std::size_t grain = alignof(std::max_align_t);
    static constexpr std::size_t largest_reused = 2048;

    struct Free {
        Free* next;
    };
    /// Lies at the beginning of the memory, so that it is put back with it.
    struct alignas(grain) Head {
        std::array<Free*, largest_reused / grain> free{};  // By size.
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
