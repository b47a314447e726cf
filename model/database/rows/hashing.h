#pragma once

#include <cstddef>
#include <cstdint>

#include "model/database/rows/value.h"

namespace redeliver::model::database {

/// Hashes bytes with XXH3, which gives the same result on every machine and is fast for short keys.
[[gnu::noinline]] std::uint64_t hash_bytes(const void* bytes, std::size_t size, std::uint64_t seed);

/// Scrambles 64 bits so that each input bit affects all output bits. This is the finalizer of
/// splitmix64, and it is a bijection.
constexpr std::uint64_t mix(std::uint64_t bits) {
    bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9ULL;
    bits = (bits ^ (bits >> 27)) * 0x94d049bb133111ebULL;
    return bits ^ (bits >> 31);
}

/// Hashes a value together with its type, so that null, 0 and '' get different hashes.
inline std::uint64_t hash(const Value& value, std::uint64_t seed) {
    const std::uint64_t kind_seed = mix(seed + static_cast<std::uint64_t>(value.kind()) + 1);
    if (value.is_null()) return kind_seed;
    if (value.is_integer())
        return mix(kind_seed ^ mix(static_cast<std::uint64_t>(value.integer())));
    const std::string_view text = value.text();
    return hash_bytes(text.data(), text.size(), kind_seed);
}

/// A faster hash for indexes. It is safe to change, because no result depends on the order of an
/// index's entries.
inline std::uint32_t index_hash(const Value& value, std::uint32_t seed) {
    constexpr std::uint64_t golden = 0x9e3779b97f4a7c15ULL;
    std::uint64_t bits = value.words()[0] + (value.words()[1] + seed) * golden;
    if (value.is_large()) [[unlikely]]
        bits = hash_bytes(value.text().data(), value.text().size(), seed);
    bits = (bits ^ (bits >> 32)) * golden;
    return static_cast<std::uint32_t>(bits ^ (bits >> 32));
}

}  // namespace redeliver::model::database
