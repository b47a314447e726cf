#pragma once

#include <cstdint>
#include <string_view>
#include <type_traits>

#include "sim/operation.h"

namespace redeliver::sim {

/// A product of two 64-bit numbers.
__extension__ using Wide = unsigned __int128;

/// The halves of such a product.
struct Product {
    std::uint64_t low;
    std::uint64_t high;
};

constexpr Product multiply(std::uint64_t left, std::uint64_t right) {
#if defined(__x86_64__) && !defined(__clang__)
    // GCC moves the halves of a Wide through memory, and a step takes ten products.
    if (!std::is_constant_evaluated()) {
        Product product{};
        asm("mulq %3" : "=a"(product.low), "=d"(product.high) : "%0"(left), "rm"(right) : "cc");
        return product;
    }
#endif
    const Wide product = static_cast<Wide>(left) * right;
    return {static_cast<std::uint64_t>(product), static_cast<std::uint64_t>(product >> 64)};
}

constexpr std::uint64_t folded_product(std::uint64_t left, std::uint64_t right) {
    const auto [low, high] = multiply(left, right);
    return low ^ high;
}

inline constexpr std::uint64_t left_salt = 0x9e37'79b9'7f4a'7c15;
inline constexpr std::uint64_t right_salt = 0xd1b5'4a32'd192'ed03;

/// Two well-mixed 64-bit values become one.
constexpr std::uint64_t mix(std::uint64_t left, std::uint64_t right) {
    return folded_product(left ^ left_salt, right ^ right_salt);
}

/// FNV-1a: a fixed number for a text, the same on every machine.
constexpr std::uint64_t text_hash(std::string_view text) {
    std::uint64_t hash = 0xcbf2'9ce4'8422'2325;
    for (const char letter : text)
        hash = (hash ^ static_cast<unsigned char>(letter)) * 0x0000'0100'0000'01b3;
    return hash;
}

/// What a draw decides, such as the latency of a request. Hashed at compile time.
struct Label {
    std::uint64_t value;
    consteval explicit Label(std::string_view text) : value(text_hash(text)) {}
};

/// Whom a draw is about: equal in every plan that names the same thing, whatever else it holds.
enum class SubjectKey : std::uint64_t {};

/// Every nondeterministic decision of a trial.
///
/// A draw is a function of (seed, label, subject, operation, occurrence) and of nothing else, so
/// that a new draw somewhere leaves all others as they were, and removing a fault shifts at most
/// draws of the same subject. Integers only.
class Choices {
public:
    explicit Choices(std::uint64_t seed) : seed_(mix(seed, 0x5eed)) {}

    /// What all draws of one label and subject begin with, for who makes many.
    struct Source {
        std::uint64_t about = 0;  // Both with the salt that `mix` would add.
        std::uint64_t seeded = 0;

        std::uint64_t bits(OperationKind operation, std::uint32_t occurrence) const {
            const auto which = (std::uint64_t{operation} << 32) | occurrence;
            return folded_product(seeded, folded_product(which ^ left_salt, about) ^ right_salt);
        }
    };
    Source source(Label label, SubjectKey subject) const {
        const auto about = mix(static_cast<std::uint64_t>(subject), label.value);
        return {about ^ right_salt, mix(seed_, about) ^ left_salt};
    }

    /// 64 uniform bits.
    std::uint64_t bits(Label label, SubjectKey subject, OperationKind operation,
                       std::uint32_t occurrence) const {
        return source(label, subject).bits(operation, occurrence);
    }

    /// 64 uniform bits for a subject without an operation.
    std::uint64_t bits(Label label, SubjectKey subject, std::uint32_t occurrence = 0) const {
        return bits(label, subject, 0, occurrence);
    }

private:
    std::uint64_t seed_;
};

/// A number below `limit` out of uniform bits; 0 for a limit of 0. The bias is below 2^-32 for
/// limits up to 2^32.
constexpr std::uint64_t below(std::uint64_t limit, std::uint64_t bits) {
    return multiply(bits, limit).high;
}

/// True in `per_million` of a million cases.
constexpr bool chance(std::uint64_t per_million, std::uint64_t bits) {
    return below(1'000'000, bits) < per_million;
}

}  // namespace redeliver::sim
