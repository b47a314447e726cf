#pragma once

#include <bitset>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

/// Replaces known texts, however their punctuation is escaped: for JSON, HTML, Markdown, a URL or a
/// shell, also one inside another. It also finds a text that was cut short before an ellipsis.
class TextReplacer {
public:
    struct Rule {
        std::string text;
        std::string replacement;
        /// So many bytes at the start of `text` only identify the place, and stay.
        std::size_t kept = 0;
        /// No letter or digit may follow.
        bool ends_word = false;
        /// Otherwise an earlier rule for the same text wins.
        bool overrides = false;
    };

    void add(Rule rule);
    /// Where several rules fit, the longest match wins.
    std::string applied_to(std::string_view text) const;

private:
    /// By the letters and digits with which they start, up to four. Those are never escaped.
    std::map<std::string, std::vector<Rule>, std::less<>> rules_;
    std::bitset<256> first_bytes_;
};

}  // namespace redeliver::tester
