#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "sim/arena.h"
#include "sim/fiber.h"
#include "sim/world.h"

namespace redeliver::sim {

/// A world between two events, to come back to any number of times: the bytes of its arena and of
/// its processes' stacks. They go back to where they were, so every pointer in them holds.
///
/// It lies outside the arena, and serves only the thread that saved it.
class Checkpoint {
public:
    /// The world lies in the arena, and has the pool to itself.
    void save(const Arena& arena, const StackPool& stacks, const World& world);
    /// Whatever is in the arena now is gone, without a destructor.
    void restore(StackPool& stacks) const;

private:
    std::vector<std::span<std::byte>> places_;
    std::vector<std::byte> bytes_;  // Of one place after the other.
    StackPool::Stock stock_;
};

}  // namespace redeliver::sim
