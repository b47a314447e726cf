#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

/// Computes the sizes of listpacks, the encoding that Redis uses for stream nodes. The sizes decide
/// where a node ends, and approximate trimming (`MAXLEN ~`) removes only whole nodes.
/// Source: redis/src/listpack.c (7.0.15).
namespace redeliver::model::redis::listpack {

/// Header and terminator of an empty listpack.
inline constexpr std::size_t empty_bytes = 7;

/// The size of an element that holds this integer, including its trailing length field (backlen).
constexpr std::size_t bytes_of(std::int64_t number) {
    if (number >= 0 && number <= 127) return 2;
    if (number >= -4'096 && number <= 4'095) return 3;
    if (number >= -32'768 && number <= 32'767) return 4;
    if (number >= -8'388'608 && number <= 8'388'607) return 5;
    if (number >= -2'147'483'648 && number <= 2'147'483'647) return 6;
    return 10;
}

/// The size of an element that holds this text. Redis stores a canonical integer as a number.
std::size_t bytes_of_any(std::string_view text);
/// Like `bytes_of_any`, with a fast path for a short text that cannot be a number.
inline std::size_t bytes_of(std::string_view text) {
    const bool is_word = !text.empty() && text.size() < 64 && text.front() > '9';
    return is_word ? text.size() + 2 : bytes_of_any(text);
}

}  // namespace redeliver::model::redis::listpack
