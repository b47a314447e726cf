#include "tester/verdict/endings/text_pattern.h"

#include <algorithm>
#include <span>

#include "tester/evidence/values/values.h"

namespace redeliver::tester {

TextPattern::Token TextPattern::token_of(const std::vector<std::string_view>& words,
                                         bool masks_numbers) {
    std::string_view start = words.front();
    const std::size_t digit = start.find_first_of("0123456789");
    if (std::ranges::count(words, start) == std::ssize(words) &&
        (!masks_numbers || digit == std::string_view::npos))
        return {std::string(start)};
    // Digits that agree today may belong to a counter or a time.
    start = start.substr(0, digit);
    for (const std::string_view word : words)
        start = {start.begin(), std::ranges::mismatch(start, word).in1};
    return {std::string(start.substr(0, start.find_last_of("-_:/=#") + 1)), true};
}

TextPattern::TextPattern(std::vector<std::string> samples, bool masks_numbers) {
    std::vector<std::vector<std::string_view>> texts;
    texts.reserve(samples.size());
    for (std::string& sample : samples) texts.push_back(tokens_of(sample = without_times(sample)));
    std::size_t shortest = texts.front().size();
    for (const auto& text : texts) {
        has_gap_ |= text.size() != texts.front().size();
        shortest = std::min(shortest, text.size());
    }
    const auto token_at = [&](std::size_t at, bool from_end) {
        std::vector<std::string_view> words;
        words.reserve(texts.size());
        for (const auto& text : texts) words.push_back(text[from_end ? text.size() - 1 - at : at]);
        return token_of(words, masks_numbers);
    };
    for (std::vector<Token>* const part : {&head_, &tail_})
        while (head_.size() + tail_.size() < shortest) {
            Token token = token_at(part->size(), part == &tail_);
            if (has_gap_ && token.varies) break;
            part->push_back(std::move(token));
        }
    std::ranges::reverse(tail_);
    // A random value may have a blank or a bracket the next time.
    if (!has_gap_ && head_.size() == 1 && head_.front().text.empty()) {
        head_.clear();
        has_gap_ = true;
    }
}

bool TextPattern::matches(std::string_view value) const {
    const std::string plain = without_times(value);
    const std::vector<std::string_view> words = tokens_of(plain);
    const auto fits = [](const Token& token, std::string_view word) {
        return token.varies ? word.starts_with(token.text) : word == token.text;
    };
    const std::size_t size = head_.size() + tail_.size();
    return (has_gap_ ? words.size() >= size : words.size() == size) &&
           std::ranges::equal(head_, std::span(words).first(head_.size()), fits) &&
           std::ranges::equal(tail_, std::span(words).last(tail_.size()), fits);
}

std::string TextPattern::text() const {
    std::string text;
    for (const Token& token : head_) text += token.varies ? token.text + "*" : token.text;
    if (has_gap_) text += '*';
    for (const Token& token : tail_) text += token.text;
    return text;
}

}  // namespace redeliver::tester
