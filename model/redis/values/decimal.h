#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace redeliver::model::redis {

inline constexpr std::size_t longest_decimal = 20;

/// Returns the eight decimal digits of a number below 10^8, one per byte, with the first digit in
/// the lowest byte. It splits the number into halves, then pairs, then digits, and does each split
/// for all parts at once within one 64-bit word (SWAR).
constexpr std::uint64_t eight_digits_of(std::uint64_t number) {
    const std::uint64_t halves = (number / 10'000) | ((number % 10'000) << 32);
    const std::uint64_t hundreds = ((halves * 10'486) >> 20) & 0x0000'007f'0000'007f;
    const std::uint64_t pairs = hundreds | ((halves - hundreds * 100) << 16);
    const std::uint64_t tens = ((pairs * 103) >> 10) & 0x000f'000f'000f'000f;
    return tens | ((pairs - tens * 10) << 8);
}

/// Like std::to_chars, but twice as fast for the 13 digits of a timestamp or an entry id. Returns
/// the end of the number. `text` needs room for `longest_decimal` bytes, all of which may be
/// overwritten.
inline char* write_decimal(std::uint64_t number, char* text) {
    static_assert(std::endian::native == std::endian::little);
    constexpr std::uint64_t nine_digits = 100'000'000;
    const auto write = [&](std::uint64_t digits, int zeros) {
        const std::uint64_t characters = (digits | 0x3030'3030'3030'3030) >> (8 * zeros);
        std::memcpy(text, &characters, sizeof characters);
        text += 8 - zeros;
    };
    const auto write_head = [&](std::uint64_t head) {
        const std::uint64_t digits = eight_digits_of(head);
        write(digits, std::countr_zero(digits) / 8);
    };
    if (number < 10) {
        *text++ = static_cast<char>('0' + number);
    } else if (number < nine_digits) {
        write_head(number);
    } else {
        const std::uint64_t upper = number / nine_digits;
        write_head(upper < nine_digits ? upper : upper / nine_digits);
        if (upper >= nine_digits) write(eight_digits_of(upper % nine_digits), 0);
        write(eight_digits_of(number % nine_digits), 0);
    }
    return text;
}

}  // namespace redeliver::model::redis
