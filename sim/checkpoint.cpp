#include "sim/checkpoint.h"

#include <algorithm>

namespace redeliver::sim {

void Checkpoint::save(const Arena& arena, const StackPool& stacks, const World& world) {
    const Arena::Scope outside(nullptr);
    places_ = world.processes().stacks_in_use();
    places_.push_back(arena.used());
    bytes_.clear();
    for (const auto place : places_) bytes_.insert(bytes_.end(), place.begin(), place.end());
    stock_ = stacks.stock();
}

void Checkpoint::restore(StackPool& stacks) const {
    // Copy in small pieces. For larger ones the C library uses `rep movsb`, which valgrind counts
    // as one instruction per byte.
    constexpr std::size_t piece = 2048;
    const std::byte* next = bytes_.data();
    for (const auto place : places_) {
        for (std::size_t at = 0; at < place.size(); at += piece)
            std::copy_n(next + at, std::min(piece, place.size() - at), place.data() + at);
        next += place.size();
    }
    stacks.restore(stock_);
}

}  // namespace redeliver::sim
