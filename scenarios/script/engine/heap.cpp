#include "scenarios/script/engine/heap.h"

#include <algorithm>
#include <bit>
#include <cstring>

namespace redeliver::script {

namespace {

/// Each block follows a header that holds its size. QuickJS needs an alignment of eight bytes.
constexpr std::size_t header_bytes = 8;
constexpr std::size_t chunk_bytes = std::size_t{512} << 10;
constexpr std::size_t largest_small = 512;
constexpr std::size_t small_step = 16;

std::size_t class_of(std::size_t size) {
    return size <= largest_small
               ? size / small_step
               : largest_small / small_step + static_cast<std::size_t>(std::bit_width(size));
}

}  // namespace

std::size_t Heap::size_of(const void* block) {
    std::size_t size = 0;
    if (block != nullptr)
        std::memcpy(&size, static_cast<const std::byte*>(block) - header_bytes, sizeof size);
    return size;
}

bool Heap::add_chunk(std::size_t least) {
    const std::size_t size = std::max(least, chunk_bytes);
    if (state_.reserved + size > limit) return false;
    chunks_.push_back({std::make_unique_for_overwrite<std::byte[]>(size), size});
    state_.chunks = chunks_.size();
    state_.reserved += size;
    state_.used_of_last = 0;
    return true;
}

void* Heap::allocate(std::size_t size) {
    if (size > limit) return nullptr;
    size = size <= largest_small
               ? (std::max(size, small_step) + small_step - 1) / small_step * small_step
               : std::bit_ceil(size);
    if (void*& first = state_.free_blocks[class_of(size)]; first != nullptr) {
        void* const block = first;
        first = *static_cast<void**>(block);
        return block;
    }
    const std::size_t needed = header_bytes + size;
    if ((chunks_.empty() || state_.used_of_last + needed > chunks_.back().size) &&
        !add_chunk(needed))
        return nullptr;
    std::byte* const header = chunks_.back().bytes.get() + state_.used_of_last;
    state_.used_of_last += needed;
    std::memcpy(header, &size, sizeof size);
    return header + header_bytes;
}

void Heap::release(void* block) {
    if (block == nullptr) return;
    void*& first = state_.free_blocks[class_of(size_of(block))];
    *static_cast<void**>(block) = first;
    first = block;
}

void Heap::save() {
    saved_ = state_;
    for (Chunk& chunk : chunks_)
        chunk.saved.assign(
            chunk.bytes.get(),
            chunk.bytes.get() + (&chunk == &chunks_.back() ? state_.used_of_last : chunk.size));
}

void Heap::restore() {
    state_ = saved_;
    chunks_.resize(state_.chunks);
    for (Chunk& chunk : chunks_) std::ranges::copy(chunk.saved, chunk.bytes.get());
}

}  // namespace redeliver::script
