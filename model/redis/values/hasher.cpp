#include "model/redis/values/hasher.h"

namespace redeliver::model::redis {
namespace {

/// Up to this length, XXH3 is a few multiplications and is inlined. The code for longer texts stays
/// out of line, because it would slow down every call.
constexpr std::size_t short_text = 16;

[[gnu::noinline, gnu::flatten]] std::uint64_t hash_long(std::string_view text, std::uint64_t seed) {
    return XXH3_64bits_withSeed(text.data(), text.size(), seed);
}

}  // namespace

[[gnu::flatten]] void Hasher::add(std::string_view text) {
    add(std::uint64_t{text.size()});
    if (text.size() > short_text) [[unlikely]]
        value_ = hash_long(text, value_);
    else
        value_ = XXH3_64bits_withSeed(text.data(), text.size(), value_);
}

[[gnu::flatten]] void Hasher::add_all(std::span<const std::string_view> texts) {
    // No text can alias a local copy, so the compiler keeps it in a register.
    Hasher hasher = *this;
    hasher.add(std::uint64_t{texts.size()});
    for (const std::string_view text : texts) hasher.add(text);
    *this = hasher;
}

}  // namespace redeliver::model::redis
