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
    /// The rules whose texts have one start. A program may make new tokens in every trial, so a
    /// node with many rules passes them on by their next character.
    struct Node {
        /// The size of that start.
        std::size_t depth = 0;
        /// Indexes into `rules_`.
        std::vector<std::size_t> rules = {};
        /// Indexes into `nodes_`. Letters and digits are never escaped.
        std::map<char, std::size_t> after_letter = {};
        std::map<std::string, std::size_t, std::less<>> after_other = {};
        bool is_split = false;
    };

    /// The node that holds this text, or would. It must be `node` or lie below it.
    std::size_t node_for(std::string_view text, std::size_t node);
    void split(std::size_t node);
    /// Adds the rules that may fit, if `rest` is what follows the start that `node` has.
    void find_candidates(std::size_t node, std::string_view rest,
                         std::vector<std::size_t>& candidates) const;

    std::vector<Rule> rules_;
    std::vector<Node> nodes_ = std::vector<Node>(1);
    std::bitset<256> first_bytes_;
};

}  // namespace redeliver::tester
