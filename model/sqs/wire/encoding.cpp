#include "model/sqs/wire/encoding.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/beast/core/detail/base64.hpp>
#include <boost/uuid/detail/md5.hpp>

namespace redeliver::model::sqs::wire {
namespace {

namespace base64 = boost::beast::detail::base64;

void append_big_endian(std::string& bytes, std::uint64_t number, int size) {
    for (int shift = 8 * (size - 1); shift >= 0; shift -= 8)
        bytes += static_cast<char>(number >> shift);
}

/// Computes the constants of SHA-256: the first 32 fractional bits of the square root (degree 2) or
/// cube root (degree 3) of each of the first `count` primes.
std::vector<std::uint32_t> fractions_of_roots(std::size_t count, double degree) {
    std::vector<std::uint32_t> words;
    for (int number = 2; words.size() < count; ++number) {
        int divisor = 2;
        while (number % divisor != 0) ++divisor;
        if (divisor < number) continue;
        const double root = std::pow(number, 1 / degree);
        words.push_back(static_cast<std::uint32_t>(std::ldexp(root - std::floor(root), 32)));
    }
    return words;
}

}  // namespace

std::string md5(std::string_view bytes) {
    boost::uuids::detail::md5 hash;
    hash.process_bytes(bytes.data(), bytes.size());
    boost::uuids::detail::md5::digest_type digest;
    hash.get_digest(digest);
    // Boost's digest is four words, to be printed big-endian, or 16 bytes in newer versions.
    std::string text;
    for (const auto part : digest) text += fmt::format("{:0{}x}", part, 2 * sizeof(part));
    return text;
}

// SHA-256 as specified in FIPS 180-4, section 6.2.
std::string sha256(std::string_view bytes) {
    static const std::vector<std::uint32_t> constants = fractions_of_roots(64, 3);
    std::vector<std::uint32_t> hash = fractions_of_roots(8, 2);
    std::string padded = std::string(bytes) + '\x80';
    while (padded.size() % 64 != 56) padded += '\0';
    append_big_endian(padded, 8 * bytes.size(), 8);

    using std::rotr;
    for (std::size_t block = 0; block < padded.size(); block += 64) {
        std::array<std::uint32_t, 64> w{};
        for (std::size_t i = 0; i < 64; ++i)
            w[i / 4] = w[i / 4] << 8U | static_cast<unsigned char>(padded[block + i]);
        for (std::size_t i = 16; i < 64; ++i)
            w[i] = w[i - 16] + (rotr(w[i - 15], 7) ^ rotr(w[i - 15], 18) ^ w[i - 15] >> 3U) +
                   w[i - 7] + (rotr(w[i - 2], 17) ^ rotr(w[i - 2], 19) ^ w[i - 2] >> 10U);
        std::array<std::uint32_t, 8> state{};
        std::ranges::copy(hash, state.begin());
        for (std::size_t i = 0; i < 64; ++i) {
            const auto [a, b, c, d, e, f, g, h] = state;
            const std::uint32_t t1 = h + (rotr(e, 6) ^ rotr(e, 11) ^ rotr(e, 25)) +
                                     ((e & f) ^ (~e & g)) + constants[i] + w[i];
            const std::uint32_t t2 =
                (rotr(a, 2) ^ rotr(a, 13) ^ rotr(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
            state = {t1 + t2, a, b, c, d + t1, e, f, g};
        }
        for (std::size_t i = 0; i < 8; ++i) hash[i] += state[i];
    }
    return fmt::format("{:08x}", fmt::join(hash, ""));
}

std::string md5_of_attributes(const MessageAttributes& attributes) {
    std::string bytes;
    const auto append = [&](const std::string& text) {
        append_big_endian(bytes, text.size(), 4);
        bytes += text;
    };
    for (const auto& [name, attribute] : attributes) {
        append(name);
        append(attribute.type);
        bytes += attribute.type.starts_with("Binary") ? '\2' : '\1';
        append(attribute.value);
    }
    return md5(bytes);
}

std::string to_base64(std::string_view bytes) {
    std::string text(base64::encoded_size(bytes.size()), '\0');
    base64::encode(text.data(), bytes.data(), bytes.size());
    return text;
}

std::optional<std::string> from_base64(std::string_view text) {
    std::string bytes(text.size(), '\0');
    bytes.resize(base64::decode(bytes.data(), text.data(), text.size()).first);
    if (to_base64(bytes) != text) return {};
    return bytes;
}

std::string quote(std::string_view text) {
    constexpr std::size_t longest = 80;
    std::string shown(text.substr(0, longest));
    std::ranges::replace_if(
        shown, [](char c) { return c < ' ' || c > '~'; }, '?');
    return "'" + shown + (text.size() > longest ? "...'" : "'");
}

}  // namespace redeliver::model::sqs::wire
