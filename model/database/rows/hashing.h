#pragma once

#include <cstddef>
#include <cstdint>

#include "model/database/rows/value.h"

namespace redeliver::model::database {

/// XXH3 of bytes: the same on every machine, and quick for short keys.
std::uint64_t hash_bytes(const void* bytes, std::size_t size, std::uint64_t seed);

/// Spreads all 64 bits over all 64 bits, one to one (the finalizer of splitmix64).
constexpr std::uint64_t mix(std::uint64_t bits) {
    bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9ULL;
    bits = (bits ^ (bits >> 27)) * 0x94d049bb133111ebULL;
    return bits ^ (bits >> 31);
}

/// A digest of a value with its kind: null, 0 and '' all differ.
inline std::uint64_t hash(const Value& value, std::uint64_t seed) {
    const std::uint64_t kind_seed = mix(seed + static_cast<std::uint64_t>(value.kind()) + 1);
    if (value.is_null()) return kind_seed;
    if (value.is_integer())
        return mix(kind_seed ^ mix(static_cast<std::uint64_t>(value.integer())));
    const std::string_view text = value.text();
    return hash_bytes(text.data(), text.size(), kind_seed);
}

/// For indexes, whose order nobody sees: quicker for numbers, and free to change.
inline std::uint64_t index_hash(const Value& value, std::uint64_t seed) {
    return value.is_integer() ? mix(seed + static_cast<std::uint64_t>(value.integer()))
                              : hash(value, seed);
}

}  // namespace redeliver::model::database
