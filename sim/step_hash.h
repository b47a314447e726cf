#pragma once

#include <array>
#include <cstdint>

#include "sim/choices.h"
#include "sim/step.h"

namespace redeliver::sim {

/// The bytes of a step, as they are hashed.
using StepWords = std::array<std::uint64_t, sizeof(Step) / sizeof(std::uint64_t)>;

/// XXH3_64bits_withSeed of these 64 bytes, with xxHash's default secret. It is written out here so
/// that the words stay in registers, and the compiler can fold the words that are always zero for a
/// kind of step. A test compares it with the library.
[[gnu::always_inline]] inline std::uint64_t step_hash(const StepWords& words, std::uint64_t seed) {
    std::uint64_t sum = sizeof words * 0x9e37'79b1'85eb'ca87;
    sum += folded_product(words[0] ^ (0xbe4b'a423'396c'feb8 + seed),
                          words[1] ^ (0x1cad'21f7'2c81'017c - seed));
    sum += folded_product(words[2] ^ (0x78e5'c0cc'4ee6'79cb + seed),
                          words[3] ^ (0x2172'ffcc'7dd0'5a82 - seed));
    sum += folded_product(words[4] ^ (0x8e24'43f7'7446'08b8 + seed),
                          words[5] ^ (0x4c26'3a81'e690'35e0 - seed));
    sum += folded_product(words[6] ^ (0xdb97'9083'e96d'd4de + seed),
                          words[7] ^ (0x1f67'b3b7'a4a4'4072 - seed));
    sum = (sum ^ sum >> 37) * 0x1656'6791'9e37'79f9;
    return sum ^ sum >> 32;
}

}  // namespace redeliver::sim
