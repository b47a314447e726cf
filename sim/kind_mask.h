#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "sim/step.h"

namespace redeliver::sim {

/// A set of kinds of step, with one bit for each kind.
struct KindMask {
    std::array<std::uint64_t, kind_limit / 64> words = {};

    constexpr KindMask() = default;
    // NOLINTNEXTLINE(google-explicit-constructor): programs write 0 for the empty set.
    constexpr KindMask(std::uint64_t lowest) : words{lowest} {}

    static constexpr KindMask of(StepKind kind) {
        KindMask mask;
        mask.words[kind / 64U] = std::uint64_t{1} << (kind % 64U);
        return mask;
    }

    constexpr KindMask& operator|=(const KindMask& other) {
        for (std::size_t i = 0; i < words.size(); ++i) words[i] |= other.words[i];
        return *this;
    }
    friend constexpr KindMask operator|(KindMask one, const KindMask& other) {
        return one |= other;
    }
    friend constexpr KindMask operator&(KindMask one, const KindMask& other) {
        for (std::size_t i = 0; i < one.words.size(); ++i) one.words[i] &= other.words[i];
        return one;
    }
    friend constexpr KindMask operator~(KindMask mask) {
        for (std::uint64_t& word : mask.words) word = ~word;
        return mask;
    }
    friend constexpr bool operator==(const KindMask&, const KindMask&) = default;
};

inline constexpr KindMask every_kind = ~KindMask{};
template <Payload... P>
inline constexpr KindMask kinds_of = (KindMask::of(P::kind) | ... | KindMask{});

constexpr bool contains(const KindMask& kinds, StepKind kind) {
    return ((kinds.words[kind / 64U] >> (kind % 64U)) & 1U) != 0;
}

}  // namespace redeliver::sim
