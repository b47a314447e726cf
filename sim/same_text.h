#pragma once

#include <cstddef>
#include <cstring>
#include <string_view>

namespace redeliver::sim {

template <std::size_t bytes>
[[gnu::always_inline]] inline bool same_ends(const char* one, const char* other, std::size_t size) {
    return std::memcmp(one, other, bytes) == 0 &&
           std::memcmp(one + size - bytes, other + size - bytes, bytes) == 0;
}

/// A faster `==` for the names that every request compares. Most are at most 16 bytes long, and
/// those of 4 to 16 bytes are compared inline, without a call to memcmp.
[[gnu::always_inline]] inline bool same_text(std::string_view one, std::string_view other) {
    const std::size_t size = one.size();
    if (size != other.size()) return false;
    if (size >= 8 && size <= 16) return same_ends<8>(one.data(), other.data(), size);
    if (size >= 4 && size < 8) return same_ends<4>(one.data(), other.data(), size);
    return one == other;
}

}  // namespace redeliver::sim
