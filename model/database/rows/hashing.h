#pragma once

#include <cstddef>
#include <cstdint>

#include "model/database/rows/value.h"

namespace redeliver::model::database {

/// XXH3 of bytes: the same on every machine, and quick for short keys.
[[gnu::noinline]] std::uint64_t hash_bytes(const void* bytes, std::size_t size, std::uint64_t seed);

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

/// For indexes, whose order nobody sees: quicker, and free to change.
inline std::uint32_t index_hash(const Value& value, std::uint32_t seed) {
    constexpr std::uint64_t golden = 0x9e3779b97f4a7c15ULL;
    std::uint64_t bits = value.words()[0] + (value.words()[1] + seed) * golden;
    if (value.is_large()) [[unlikely]]
        bits = hash_bytes(value.text().data(), value.text().size(), seed);
    bits = (bits ^ (bits >> 32)) * golden;
    return static_cast<std::uint32_t>(bits ^ (bits >> 32));
}

}  // namespace redeliver::model::database
