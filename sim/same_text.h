#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

namespace redeliver::sim {

/// As `==`, for names that are compared in every request: most of them are two words at most, and
/// need no call of memcmp.
[[gnu::always_inline]] inline bool same_text(std::string_view one, std::string_view other) {
    const std::size_t size = one.size();
    if (size != other.size()) return false;
    const auto same_ends = [&](auto word) {
        constexpr std::size_t bytes = sizeof word;
        return std::memcmp(one.data(), other.data(), bytes) == 0 &&
               std::memcmp(one.data() + size - bytes, other.data() + size - bytes, bytes) == 0;
    };
    if (size >= 8 && size <= 16) return same_ends(std::uint64_t{});
    if (size >= 4 && size < 8) return same_ends(std::uint32_t{});
    return one == other;
}

}  // namespace redeliver::sim
