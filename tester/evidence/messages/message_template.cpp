#include "tester/evidence/messages/message_template.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <boost/algorithm/string/replace.hpp>

#include "scenarios/json/as_saved.h"
#include "sim/ascii.h"

#include "tester/evidence/messages/decoding.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view shared_mark = "{k}";

/// Added to the shared number, so that it is never mistaken for a key that is a bare number.
constexpr std::uint64_t first_shared = 100'000;

bool is_blank(char c) { return c == ' ' || c == '\t'; }

bool belongs_to_key(char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' ||
           c == '-' || c == '.' || static_cast<unsigned char>(c) >= 0x80;
}

/// `{n}` or `{n:12}` in a text.
struct NumberMark {
    std::size_t begin = 0;
    std::size_t end = 0;
    std::size_t width = 0;
};

std::optional<NumberMark> find_number_mark(std::string_view text) {
    constexpr std::size_t widest = 32;
    for (auto at = text.find("{n"); at != std::string_view::npos; at = text.find("{n", at + 1)) {
        const char* end = text.data() + at + 2;
        const char* const last = text.data() + text.size();
        std::size_t width = 0;
        if (end != last && *end == ':') end = std::from_chars(end + 1, last, width).ptr;
        if (end != last && *end == '}' && width <= widest)
            return NumberMark{at, static_cast<std::size_t>(end - text.data()) + 1, width};
    }
    return {};
}

std::string with_number(std::string text, std::uint64_t number) {
    while (const auto mark = find_number_mark(text))
        text.replace(mark->begin, mark->end - mark->begin,
                     fmt::format("{:0{}}", number, std::max<std::size_t>(mark->width, 1)));
    return text;
}

/// Takes one `name=value` from the start of the text.
std::pair<std::string, std::string> take_field(std::string_view& text, std::string_view whole) {
    const auto equals = text.find('=');
    const auto blank = std::min(text.find(' '), text.find('\t'));
    if (equals == 0 || equals == std::string_view::npos || blank < equals)
        throw std::invalid_argument(
            fmt::format("found '{}', expected fields such as 'order=o-{{n}} cents=999'{}", whole,
                        text.size() < whole.size() && equals != 0
                            ? "; a value with a space needs quotes, as in name=\"Ann Lee\""
                            : ""));
    const std::string name(text.substr(0, equals));
    text.remove_prefix(equals + 1);
    const char quote = text.empty() ? '\0' : text.front();
    const bool is_quoted = quote == '\'' || quote == '"';
    if (is_quoted) text.remove_prefix(1);
    std::size_t end = is_quoted ? text.find(quote) : 0;
    if (end == std::string_view::npos)
        throw std::invalid_argument(fmt::format("the quote after '{}=' is not closed", name));
    if (!is_quoted)
        while (end < text.size() && !is_blank(text[end])) ++end;
    std::string value(text.substr(0, end));
    text.remove_prefix(std::min(end + (is_quoted ? 1 : 0), text.size()));
    return {name, std::move(value)};
}

}  // namespace

MessageTemplate::MessageTemplate(std::string_view text, const std::optional<std::string>& key)
    : text_(text) {
    if (text.starts_with('{') && text.ends_with('}') && text.find('"') < text.find('='))
        fields_.emplace_back("@value", std::exchange(text, {}));
    while (true) {
        while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
        if (text.empty()) break;
        auto& [name, value] = fields_.emplace_back(take_field(text, text_));
        if (name != "@hex") continue;
        name = "@value";
        value = hex_decoded(value);
    }
    for (const auto& field : fields_)
        for (std::string_view value = field.second; const auto mark = find_number_mark(value);) {
            auto [begin, end, width] = *mark;
            while (begin > 0 && belongs_to_key(value[begin - 1])) --begin;
            while (end < value.size() && belongs_to_key(value[end])) ++end;
            const std::string word(value.substr(begin, end - begin));
            const bool touches_shared = value.substr(0, begin).ends_with(shared_mark) ||
                                        value.substr(end).starts_with(shared_mark);
            value.remove_prefix(end);
            if (touches_shared && numbered_words_.empty())
                throw std::invalid_argument(
                    fmt::format("found '{}', expected {{k}} and {{n}} in different words, such as "
                                "'order=o-{{n}} account=a-{{k}}'",
                                text_));
            if (!touches_shared && std::ranges::count(numbered_words_, word) == 0)
                numbered_words_.push_back(word);
        }
    if (numbered_words_.empty())
        throw std::invalid_argument(fmt::format(
            "found '{}', expected a value with {{n}}, which tells the messages apart", text_));
    key_ = key.value_or(numbered_words_.front());
    if (std::ranges::count(numbered_words_, key_) == 0)
        throw std::invalid_argument(
            fmt::format("found '{}', expected a word of the message with {{n}}, such as '{}'", key_,
                        numbered_words_.back()));
    for (const auto& field : fields_) {
        const std::string value = boost::replace_all_copy(field.second, shared_mark, "{n}");
        for (std::string_view rest = value; const auto mark = find_number_mark(rest);) {
            auto [begin, end, width] = *mark;
            while (begin > 0 && belongs_to_key(rest[begin - 1])) --begin;
            while (end < rest.size() && belongs_to_key(rest[end])) ++end;
            if (rest.substr(begin, end - begin) != key_ || value != field.second)
                other_words_.emplace_back(rest.substr(begin, mark->begin - begin),
                                          rest.substr(mark->end, end - mark->end));
            rest.remove_prefix(end);
        }
    }
    std::ranges::stable_sort(other_words_, std::greater(), [](const auto& word) {
        return word.first.size() + word.second.size();
    });
}

std::string MessageTemplate::without_other_words(std::string name) const {
    constexpr std::string_view mark = "{id}";
    const auto is_inside_word = [&](std::size_t at) {
        return at < name.size() && sim::is_alphanumeric(name[at]);
    };
    for (const auto& [before, after] : other_words_)
        for (auto at = name.find(before); at < name.size(); at = name.find(before, at + 1)) {
            const std::size_t digits = at + before.size();
            const std::size_t end =
                std::min(name.find_first_not_of("0123456789", digits), name.size());
            if (end > digits && name.compare(end, after.size(), after) == 0 &&
                (at == 0 || !is_inside_word(at - 1)) && !is_inside_word(end + after.size()))
                name.replace(at, end + after.size() - at, mark);
        }
    return name;
}

MessageTemplate::Fields MessageTemplate::fields(std::uint64_t number) const {
    Fields fields = fields_;
    for (auto& [name, value] : fields) {
        value = with_number(std::move(value), number);
        for (auto at = value.find(shared_mark); at != std::string::npos;
             at = value.find(shared_mark))
            value.replace(at, shared_mark.size(), std::to_string(first_shared + first_number_));
    }
    return fields;
}

std::string MessageTemplate::key(std::uint64_t number) const { return with_number(key_, number); }

std::string MessageTemplate::partition_key(std::uint64_t number) const {
    for (const auto& [name, value] : fields_) {
        const auto mark = value.find(shared_mark);
        if (mark == std::string::npos) continue;
        auto begin = mark;
        while (begin > 0 && belongs_to_key(value[begin - 1])) --begin;
        return value.substr(begin, mark - begin) + std::to_string(first_shared + first_number_);
    }
    return key(number);
}

std::vector<std::uint64_t> MessageTemplate::numbers_in(std::string_view text) const {
    const NumberMark mark = *find_number_mark(key_);
    const std::string_view before = std::string_view(key_).substr(0, mark.begin);
    const std::string_view after = std::string_view(key_).substr(mark.end);
    std::vector<std::uint64_t> numbers;
    for (auto at = text.find(before); at < text.size();) {
        std::uint64_t number = 0;
        const char* const last = text.data() + text.size();
        const auto [end, error] = std::from_chars(text.data() + at + before.size(), last, number);
        const auto rest = static_cast<std::size_t>(end - text.data());
        if (error == std::errc{} && text.substr(rest).starts_with(after)) numbers.push_back(number);
        at = text.find(before, std::max(at + 1, rest));
    }
    return numbers;
}

bool MessageTemplate::is_ordered() const {
    return std::ranges::any_of(fields_, [](const auto& field) {
        return field.second.find(shared_mark) != std::string::npos;
    });
}

bool names_a_file(std::string_view text) {
    return text.starts_with("@file=") || (!text.starts_with('{') && text.contains(" @file="));
}

std::string with_file_content(std::string_view text,
                              const std::function<std::string(const std::string& path)>& read) {
    std::string result;
    bool has_number = false;
    std::string wide_file;
    for (std::string_view rest = text; !rest.empty();) {
        if (is_blank(rest.front())) {
            rest.remove_prefix(1);
            continue;
        }
        const std::string_view before = rest;
        auto [name, value] = take_field(rest, text);
        if (!result.empty()) result += ' ';
        if (name == "@file") {
            const std::string path = std::exchange(value, read(value));
            // A binary record may look like UTF-16, so this only explains a missing number.
            if (scenarios::json::is_utf16(value)) wide_file = path;
            result += "@hex=";
            for (const char byte : value)
                result += fmt::format("{:02x}", static_cast<unsigned char>(byte));
        } else {
            result += before.substr(0, before.size() - rest.size());
        }
        has_number |= find_number_mark(value).has_value();
    }
    if (!has_number && !wide_file.empty())
        throw std::invalid_argument(fmt::format(
            "{}:1: found UTF-16, in which {{n}} is not replaced; save the file with the encoding "
            "UTF-8",
            wide_file));
    if (!has_number)
        throw std::invalid_argument(fmt::format(
            "found '{}', expected {{n}} in the file or in a field such as @key=o-{{n}}", text));
    return result;
}

}  // namespace redeliver::tester
