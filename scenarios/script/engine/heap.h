#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <vector>

namespace redeliver::script {

/// All memory of one interpreter. It can be saved once and restored many times, which is far faster
/// than starting an interpreter. Nothing needs to be freed before that.
class Heap {
public:
    static constexpr std::size_t limit = std::size_t{32} << 20;

    /// Returns null if the heap would exceed its limit.
    void* allocate(std::size_t size);
    void release(void* block);
    /// The usable size of a block.
    static std::size_t size_of(const void* block);

    void save();
    void restore();

private:
    struct Chunk {
        std::unique_ptr<std::byte[]> bytes;
        std::size_t size = 0;
        std::vector<std::byte> saved = {};
    };
    /// Sizes up to 512 bytes have a class for each multiple of 16, and larger ones for each power
    /// of two.
    static constexpr std::size_t size_classes = 64;
    struct State {
        std::array<void*, size_classes> free_blocks{};
        std::size_t chunks = 0;
        std::size_t used_of_last = 0;
        std::size_t reserved = 0;
    };

    bool add_chunk(std::size_t least);

    std::vector<Chunk> chunks_;
    State state_;
    State saved_;
};

}  // namespace redeliver::script
