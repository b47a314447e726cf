#include "sim/heavy_tail.h"

#include <algorithm>
#include <array>
#include <bit>

#include "sim/choices.h"

namespace redeliver::sim {

namespace {

constexpr unsigned octaves = 24;
constexpr unsigned cells_per_octave = 8;

/// Quantiles of the normal distribution: the z-score above which a fraction q of the samples lies,
/// in units of 1/65536. q runs from 1/2 down to 2^-25. Each halving of q (an octave) has eight
/// evenly spaced entries.
// clang-format off
constexpr std::array<std::uint32_t, octaves * cells_per_octave + 1> deviations = {
    0, 5139, 10310, 15545, 20882, 26362, 32032, 37954, 44203, 47482, 50884, 54428, 58140, 62048,
    66191, 70616, 75389, 77933, 80600, 83408, 86377, 89536, 92917, 96565, 100540, 102675, 104924,
    107304, 109834, 112540, 115453, 118613, 122076, 123944, 125918, 128013, 130248, 132646,
    135235, 138055, 141156, 142834, 144610, 146500, 148519, 150691, 153042, 155608, 158437,
    159970, 161597, 163329, 165184, 167181, 169346, 171714, 174330, 175750, 177257, 178865,
    180588, 182445, 184462, 186670, 189113, 190440, 191851, 193356, 194971, 196714, 198608,
    200683, 202983, 204233, 205563, 206982, 208507, 210153, 211943, 213907, 216085, 217270,
    218531, 219878, 221325, 222888, 224590, 226458, 228531, 229660, 230861, 232145, 233525,
    235017, 236642, 238426, 240408, 241487, 242636, 243865, 245187, 246616, 248173, 249884,
    251785, 252821, 253924, 255104, 256374, 257747, 259244, 260890, 262719, 263716, 264779,
    265915, 267138, 268462, 269905, 271492, 273257, 274219, 275245, 276343, 277524, 278803,
    280197, 281732, 283438, 284369, 285361, 286423, 287567, 288805, 290155, 291642, 293295,
    294197, 295159, 296189, 297298, 298499, 299809, 301252, 302857, 303733, 304667, 305668,
    306745, 307912, 309185, 310587, 312148, 313000, 313909, 314882, 315930, 317065, 318305,
    319670, 321190, 322019, 322904, 323852, 324873, 325980, 327188, 328519, 330000, 330810,
    331673, 332597, 333593, 334673, 335852, 337151, 338597, 339387, 340230, 341133, 342105,
    343160, 344312, 345580, 346994, 347766, 348590, 349472, 350423, 351454, 352581, 353822,
    355204
};
/// 2 to the power of 1/2, 1/4, 1/8, …, in units of 2^-62.
constexpr std::array<std::uint64_t, 32> roots_of_two = {
    0x5a827999fcef3242, 0x4c1bf828c6dc54b8, 0x45cae0f1f545eb73, 0x42d561b3e6243d8a,
    0x4166c34c5615d0ec, 0x40b268f9de0183ba, 0x4058f6a7ecccd5b6, 0x402c6be96af2fb58,
    0x4016321b687027a8, 0x400b18178ba33b14, 0x40058bce410147e8, 0x4002c5d7bff71daf,
    0x400162e807ee7e5b, 0x4000b1730df6a524, 0x400058b9497b8152, 0x40002c5c955dd701,
    0x4000162e46d6f26c, 0x40000b1722757b1b, 0x4000058b90fd3e0c, 0x400002c5c86f3f26,
    0x40000162e433c79b, 0x400000b17218edd0, 0x40000058b90c3968, 0x4000002c5c860d54,
    0x400000162e4302d2, 0x4000000b17218073, 0x400000058b90bffc, 0x40000002c5c85fef,
    0x4000000162e42ff3, 0x40000000b17217f9, 0x4000000058b90bfc, 0x400000002c5c85fe
};
// clang-format on

constexpr std::int64_t deviations_of_99 = 152'460;  ///< The z-score of the 99th percentile.
constexpr std::uint64_t one = std::uint64_t{1} << 62;
constexpr Duration most = std::chrono::hours{24 * 365 * 100};

/// The z-score for the tail probability `share` / 2^64, which must be less than 1/2. Interpolates
/// between the entries of `deviations`.
std::int64_t deviations_at(std::uint64_t share) {
    const auto halvings = static_cast<unsigned>(std::countl_zero(share));
    if (halvings > octaves) return deviations.back();
    const std::uint64_t rest = share << (halvings + 1);
    const auto cell = static_cast<unsigned>(rest >> 61);
    const auto fraction = static_cast<std::int64_t>((rest >> 45) & 0xffff);
    const std::size_t at = (halvings - 1) * cells_per_octave + (cells_per_octave - cell);
    const std::int64_t far = deviations[at];
    const std::int64_t near = deviations[at - 1];
    return far - ((far - near) * fraction >> 16);
}

/// log2(dividend / divisor), in units of 2^-32. The quotient must be at least 1.
std::int64_t logarithm(Duration dividend, Duration divisor) {
    const Wide quotient = (static_cast<Wide>(static_cast<std::uint64_t>(dividend.count())) << 62) /
                          static_cast<std::uint64_t>(divisor.count());
    std::int64_t result = 0;
    Wide rest = quotient;
    for (; rest >= 2 * static_cast<Wide>(one); rest >>= 1) ++result;
    for (unsigned digit = 0; digit < 32; ++digit) {
        rest = rest * rest >> 62;
        result <<= 1;
        if (rest < 2 * static_cast<Wide>(one)) continue;
        rest >>= 1;
        ++result;
    }
    return result;
}

/// Multiplies a duration by 2^power, where `power` is in units of 2^-32.
Duration times_power_of_two(Duration duration, std::int64_t power) {
    const std::int64_t whole = power >> 32;  // Rounds down, also below zero.
    const auto fraction = static_cast<std::uint32_t>(power);
    std::uint64_t factor = one;
    for (unsigned digit = 0; digit < 32; ++digit)
        if ((fraction >> (31 - digit) & 1) != 0)
            factor =
                static_cast<std::uint64_t>(static_cast<Wide>(factor) * roots_of_two[digit] >> 62);
    const Wide product = static_cast<Wide>(static_cast<std::uint64_t>(duration.count())) * factor;
    if (whole < -60) return Duration{0};
    const Wide result = whole > 61 ? static_cast<Wide>(~std::uint64_t{0}) : product >> (62 - whole);
    const auto longest = static_cast<std::uint64_t>(most.count());
    return Duration{static_cast<std::int64_t>(
        static_cast<std::uint64_t>(std::min(result, static_cast<Wide>(longest))))};
}

}  // namespace

Duration heavy_tail(Duration median, Duration percentile_99, std::uint64_t bits) {
    const bool is_upper = bits >> 63 != 0;
    const std::int64_t power = logarithm(percentile_99, median) *
                               deviations_at(is_upper ? ~bits : bits) / deviations_of_99;
    return times_power_of_two(median, is_upper ? power : -power);
}

}  // namespace redeliver::sim
