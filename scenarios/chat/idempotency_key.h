#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace redeliver::scenarios {

/// An idempotency key: `key-6` for message 6, or `key-6-2` if its second attempt gets a new key.
/// The text is stored inline, so that a request that holds a key can be copied as plain bytes.
class IdempotencyKey {
public:
    IdempotencyKey() = default;
    explicit IdempotencyKey(std::uint32_t message) { begin_with(message); }
    IdempotencyKey(std::uint32_t message, std::uint32_t attempt) {
        put_before(attempt);
        begin_with(message);
    }

    std::string_view text() const { return {letters_.data() + first_, letters_.size() - first_}; }

private:
    static constexpr std::string_view word = "key";
    static constexpr std::uint8_t longest = sizeof("key-4294967295-4294967295") - 1;

    void put_before(std::uint32_t number) {
        std::uint8_t first = first_;
        do letters_[--first] = static_cast<char>('0' + number % 10);
        while ((number /= 10) != 0);
        letters_[--first] = '-';
        first_ = first;
    }
    void begin_with(std::uint32_t message) {
        put_before(message);
        first_ = static_cast<std::uint8_t>(first_ - word.size());
        std::memcpy(&letters_[first_], word.data(), word.size());
    }

    std::array<char, longest> letters_{};  // Filled from the end.
    std::uint8_t first_ = longest;
};

}  // namespace redeliver::scenarios
