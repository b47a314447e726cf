#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "sim/arena.h"
#include "sim/fiber.h"
#include "sim/world.h"

namespace redeliver::sim {

/// A snapshot of a world between two events, which can be restored any number of times. It holds
/// the bytes of the arena and of the processes' stacks. They are restored to the same addresses, so
/// all pointers in them stay valid.
///
/// A Checkpoint must live outside the arena. Only the thread that saved it may restore it.
class Checkpoint {
public:
    /// `world` must be allocated in `arena`, and must be the only user of `stacks`.
    void save(const Arena& arena, const StackPool& stacks, const World& world);
    /// Overwrites the current contents of the arena, without running any destructors.
    void restore(StackPool& stacks) const;

private:
    std::vector<std::span<std::byte>> places_;
    std::vector<std::byte> bytes_;  // The saved contents of all `places_`, concatenated.
    StackPool::Stock stock_;
};

}  // namespace redeliver::sim
