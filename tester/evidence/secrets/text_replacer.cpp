#include "tester/evidence/secrets/text_replacer.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/locale/encoding_utf.hpp>

#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

constexpr std::size_t longest_index = 4;

std::string_view index_of_text(std::string_view text) {
    text = text.substr(0, longest_index);
    return {text.begin(), std::ranges::find_if_not(text, sim::is_alphanumeric)};
}

/// A character that is no ASCII letter or digit, with all its bytes.
std::string_view first_character(std::string_view text) {
    std::size_t size = 1;
    while (size < text.size() && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80U) ++size;
    return text.substr(0, size);
}

/// The escapes for such a character. Any number of backslashes may stand before each.
std::vector<std::string> escapes_of(std::string_view character) {
    std::vector<std::string> all(3);
    for (const char c : character) {
        all[0] += fmt::format("%{:02x}", static_cast<unsigned char>(c));
        all[1] += fmt::format("%25{:02x}", static_cast<unsigned char>(c));
    }
    for (const char16_t unit : boost::locale::conv::utf_to_utf<char16_t>(std::string(character)))
        all[2] += fmt::format("{}u{:04x}", all[2].empty() ? "" : "\\", static_cast<unsigned>(unit));
    switch (character.front()) {
    case '&': all.emplace_back("&amp;"); break;
    case '<': all.emplace_back("&lt;"); break;
    case '>': all.emplace_back("&gt;"); break;
    case '"': all.emplace_back("&quot;"); break;
    case '\'': all.insert(all.end(), {"&#39;", "&#x27;", "''", R"('\'')", R"('\\'')"}); break;
    case ' ': all.emplace_back("+"); break;
    case '\n': all.insert(all.end(), {"n", "x0a"}); break;
    case '\r': all.insert(all.end(), {"r", "x0d"}); break;
    case '\t': all.insert(all.end(), {"t", "x09"}); break;
    default: break;
    }
    all.emplace_back(character);
    return all;
}

/// How many bytes at the start of the text spell the character, or 0.
std::size_t spelling_size(std::string_view character, std::string_view text) {
    // A paragraph breaks at a blank, and indents its next line.
    if (character == " " && text.starts_with('\n'))
        return std::min(text.find_first_not_of(' ', 1), text.size());
    const std::size_t backslashes = std::min(text.find_first_not_of('\\'), text.size());
    if (character == "\\" && backslashes > 0) return backslashes;
    std::size_t longest = 0;
    for (const std::string& escape : escapes_of(character))
        if (boost::istarts_with(text.substr(backslashes), escape))
            longest = std::max(longest, escape.size());
    return longest == 0 ? 0 : backslashes + longest;
}

/// The part of a text that a rule replaces. It is empty if the rule does not fit.
struct Span {
    std::size_t begin = 0;
    std::size_t end = 0;
};

Span escaped_match(const TextReplacer::Rule& rule, std::string_view text) {
    Span span;
    std::size_t read = 0;
    while (read < rule.text.size() && span.end < text.size()) {
        const std::string_view character =
            first_character(std::string_view(rule.text).substr(read));
        const std::size_t size = sim::is_alphanumeric(character.front())
                                     ? (text[span.end] == character.front() ? 1 : 0)
                                     : spelling_size(character, text.substr(span.end));
        if (size == 0) break;
        span.end += size;
        read += sim::is_alphanumeric(character.front()) ? 1 : character.size();
        // All backslashes of a run were taken at once.
        while (character == "\\" && read < rule.text.size() && rule.text[read] == '\\') ++read;
        if (read <= rule.kept) span.begin = span.end;
    }
    // A shorter start tells little, and may be that of another word.
    constexpr std::size_t shortest_start = 6;
    const std::string_view rest = text.substr(span.end);
    const bool is_cut =
        read >= rule.kept + shortest_start && (rest.starts_with("...") || rest.starts_with("…"));
    return read == rule.text.size() || is_cut ? span : Span();
}

Span match(const TextReplacer::Rule& rule, std::string_view text) {
    Span span = escaped_match(rule, text);
    // The text itself may hold what looks like an escape.
    if (span.end == 0 && text.starts_with(rule.text)) span = {rule.kept, rule.text.size()};
    const bool goes_on = span.end < text.size() && sim::is_alphanumeric(text[span.end]);
    return rule.ends_word && goes_on ? Span() : span;
}

}  // namespace

void TextReplacer::add(Rule rule) {
    // In JSON, a last backslash could be taken from the escape of a quote.
    while (rule.text.ends_with('\\')) rule.text.pop_back();
    if (rule.text.size() <= rule.kept) return;
    const std::string index(index_of_text(rule.text));
    first_bytes_.set(static_cast<unsigned char>(rule.text.front()));
    if (index.empty())
        for (const char start : {'\\', '%', '&'})
            first_bytes_.set(static_cast<unsigned char>(start));
    std::vector<Rule>& rules = rules_[index];
    const auto earlier = std::ranges::find(rules, rule.text, &Rule::text);
    if (earlier == rules.end())
        rules.push_back(std::move(rule));
    else if (rule.overrides)
        *earlier = std::move(rule);
}

std::string TextReplacer::applied_to(std::string_view text) const {
    if (rules_.empty()) return std::string(text);
    std::string result;
    std::size_t copied = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (!first_bytes_[static_cast<unsigned char>(text[at])]) continue;
        const std::string_view rest = text.substr(at);
        const std::string_view index = index_of_text(rest);
        const Rule* best = nullptr;
        Span longest;
        for (std::size_t size = index.empty() ? 0 : 1; size <= index.size(); ++size) {
            const auto candidates = rules_.find(index.substr(0, size));
            if (candidates == rules_.end()) continue;
            for (const Rule& rule : candidates->second)
                if (const Span span = match(rule, rest); span.end > longest.end) {
                    longest = span;
                    best = &rule;
                }
        }
        if (best == nullptr) continue;
        result.append(text.substr(copied, at + longest.begin - copied)).append(best->replacement);
        copied = at + longest.end;
        at = copied - 1;
    }
    return result.append(text.substr(copied));
}

}  // namespace redeliver::tester
