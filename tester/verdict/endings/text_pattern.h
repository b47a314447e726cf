#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

/// What several texts have in common. A word in which they differ matches any word, and a passage
/// in which they differ matches any text. Times match any time.
class TextPattern {
public:
    TextPattern() = default;
    /// With `masks_numbers`, a word with a digit matches any word, even if all samples agree on it.
    TextPattern(std::vector<std::string> samples, bool masks_numbers);

    bool matches(std::string_view value) const;
    /// `Order * is paid`
    std::string text() const;

private:
    struct Token {
        /// If it varies, only how it starts.
        std::string text;
        bool varies = false;
    };

    static Token token_of(const std::vector<std::string_view>& words, bool masks_numbers);

    std::vector<Token> head_;
    bool has_gap_ = false;
    std::vector<Token> tail_;
};

}  // namespace redeliver::tester
