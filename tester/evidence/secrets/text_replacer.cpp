#include "tester/evidence/secrets/text_replacer.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <boost/locale/encoding_utf.hpp>

#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

/// A text that was cut short must keep this many bytes. Fewer could begin another word.
constexpr std::size_t shortest_start = 6;

bool starts_with_ellipsis(std::string_view text) {
    return text.starts_with("...") || text.starts_with("…");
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
    const std::string_view rest = text.substr(backslashes);
    // Most of a text is letters and digits, and only these few start an escape.
    if (rest.empty() || (sim::is_alphanumeric(rest.front()) &&
                         !std::string_view("unrtx").contains(sim::lower_letter(rest.front()))))
        return 0;
    thread_local std::map<std::string, std::vector<std::string>, std::less<>> escapes;
    auto own = escapes.find(character);
    if (own == escapes.end()) own = escapes.emplace(character, escapes_of(character)).first;
    std::size_t longest = 0;
    for (const std::string& escape : own->second)
        if (std::ranges::equal(rest.substr(0, escape.size()), escape, {}, sim::lower_letter))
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
    const bool is_cut =
        read >= rule.kept + shortest_start && starts_with_ellipsis(text.substr(span.end));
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

std::size_t TextReplacer::node_for(std::string_view text, std::size_t node) {
    while (true) {
        Node& parent = nodes_[node];
        const std::string_view rest = text.substr(parent.depth);
        // A run of backslashes may have any length, so no node follows one.
        if (!parent.is_split || rest.empty() || rest.front() == '\\') return node;
        const bool is_letter = sim::is_alphanumeric(rest.front());
        const std::string_view character = is_letter ? rest.substr(0, 1) : first_character(rest);
        node = is_letter ? parent.after_letter.emplace(rest.front(), nodes_.size()).first->second
                         : parent.after_other.emplace(character, nodes_.size()).first->second;
        if (node == nodes_.size()) nodes_.push_back({.depth = parent.depth + character.size()});
    }
}

void TextReplacer::split(std::size_t node) {
    nodes_[node].is_split = true;
    for (const std::size_t rule : std::exchange(nodes_[node].rules, {})) {
        const std::size_t own = node_for(rules_[rule].text, node);
        nodes_[own].rules.push_back(rule);
    }
}

void TextReplacer::add(Rule rule) {
    constexpr std::size_t most_rules_in_node = 4;
    // In JSON, a last backslash could be taken from the escape of a quote.
    while (rule.text.ends_with('\\')) rule.text.pop_back();
    if (rule.text.size() <= rule.kept) return;
    first_bytes_.set(static_cast<unsigned char>(rule.text.front()));
    if (!sim::is_alphanumeric(rule.text.front()))
        for (const char start : {'\\', '%', '&'})
            first_bytes_.set(static_cast<unsigned char>(start));
    const std::size_t node = node_for(rule.text, 0);
    for (const std::size_t earlier : nodes_[node].rules) {
        if (rules_[earlier].text != rule.text) continue;
        if (rule.overrides) rules_[earlier] = std::move(rule);
        return;
    }
    nodes_[node].rules.push_back(rules_.size());
    rules_.push_back(std::move(rule));
    if (!nodes_[node].is_split && nodes_[node].rules.size() > most_rules_in_node) split(node);
}

void TextReplacer::find_candidates(std::size_t node, std::string_view rest,
                                   std::vector<std::size_t>& candidates) const {
    const Node& own = nodes_[node];
    candidates.append_range(own.rules);
    if (rest.empty()) return;
    // A text that was cut short may go on in any way.
    const bool is_cut = own.depth >= shortest_start && starts_with_ellipsis(rest);
    if (is_cut)
        for (const std::size_t next : own.after_letter | std::views::values)
            find_candidates(next, rest, candidates);
    else if (const auto next = own.after_letter.find(rest.front()); next != own.after_letter.end())
        find_candidates(next->second, rest.substr(1), candidates);
    for (const auto& [character, next] : own.after_other) {
        const std::size_t size = is_cut ? 0 : spelling_size(character, rest);
        if (is_cut || size > 0) find_candidates(next, rest.substr(size), candidates);
        // The text itself may hold what looks like an escape.
        if (size > character.size() && rest.starts_with(character))
            find_candidates(next, rest.substr(character.size()), candidates);
    }
}

std::string TextReplacer::applied_to(std::string_view text) const {
    std::string result;
    std::size_t copied = 0;
    std::vector<std::size_t> candidates;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (!first_bytes_[static_cast<unsigned char>(text[at])]) continue;
        const std::string_view rest = text.substr(at);
        candidates.clear();
        find_candidates(0, rest, candidates);
        std::ranges::sort(candidates);
        const Rule* best = nullptr;
        Span longest;
        for (const std::size_t rule : candidates)
            if (const Span span = match(rules_[rule], rest); span.end > longest.end) {
                longest = span;
                best = &rules_[rule];
            }
        if (best == nullptr) continue;
        result.append(text.substr(copied, at + longest.begin - copied)).append(best->replacement);
        copied = at + longest.end;
        at = copied - 1;
    }
    return result.append(text.substr(copied));
}

}  // namespace redeliver::tester
